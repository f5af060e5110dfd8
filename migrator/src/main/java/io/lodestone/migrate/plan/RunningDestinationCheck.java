package io.lodestone.migrate.plan;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.EtcdVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks whether a running cluster can be the destination of a migration. For example, it must
 * accept writes, and be empty before the migration begins to write to it.
 */
public final class RunningDestinationCheck {
  /** A backup agent holds such a short lease without keys in a cluster that is empty otherwise. */
  private static final long AGENT_LEASE_SECONDS = 5;

  private final Optional<EtcdConnection> source;
  private final EtcdConnection destination;
  private final Optional<String> synthesis;
  private final List<PreflightCheck> checks = new ArrayList<>();

  /**
   * @param source empty if it is not running
   * @param synthesis the cluster that this migration has begun to write to
   */
  public RunningDestinationCheck(
      Optional<EtcdConnection> source, EtcdConnection destination, Optional<String> synthesis) {
    this.source = source;
    this.destination = destination;
    this.synthesis = synthesis;
  }

  public List<PreflightCheck> checks() {
    if (!everyMemberAnswers()) {
      return checks;
    }
    List<PreflightCheck> learners = Preflight.learners("destination", destination);
    if (!learners.isEmpty()) {
      return learners; // they would refuse the other checks
    }
    if (source.filter(from -> from.clusterId().equals(destination.clusterId())).isPresent()) {
      return List.of(
          PreflightCheck.problem(
              "destination",
              "its endpoints belong to the source itself",
              "use the endpoints of the new cluster"));
    }
    destination
        .alarms()
        .forEach(
            alarm ->
                checks.add(
                    PreflightCheck.problem(
                        "destination",
                        "it has a " + alarm.getAlarm() + " alarm and refuses writes",
                        "find out why, then run: etcdctl alarm disarm")));
    boolean begun = synthesis.equals(Optional.of(destination.clusterId().toString()));
    if (!begun) {
      empty(count(destination));
    }
    return checks;
  }

  private boolean everyMemberAnswers() {
    boolean all = true;
    for (Endpoint endpoint : destination.endpoints()) {
      try {
        StatusResponse status = destination.status(endpoint);
        String what = endpoint + " is etcd " + status.getVersion();
        checks.add(
            EtcdVersion.of(status).canBeMovedTo()
                ? PreflightCheck.fine("destination", what)
                : PreflightCheck.problem(
                    "destination", what, "use a cluster that runs 3.4 or later"));
      } catch (UnavailableException e) {
        all = false;
        checks.add(
            TlsChecks.isTlsFailure(e)
                ? PreflightCheck.problem("destination", e)
                : PreflightCheck.problem(
                    "destination", endpoint + " does not answer", "start it empty, then resume"));
      }
    }
    return all;
  }

  static RangeResponse count(EtcdConnection cluster) {
    ByteString all = KeyRange.all().start();
    RangeRequest request =
        RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setCountOnly(true).build();
    return cluster.read(KVGrpc.getRangeMethod(), request);
  }

  private void empty(RangeResponse there) {
    long leases =
        destination.leases().stream()
            .filter(
                lease ->
                    there.getCount() > 0
                        || destination.grantedTtlSeconds(lease).orElse(0) > AGENT_LEASE_SECONDS)
            .count();
    checks.add(
        there.getCount() == 0 && leases == 0
            ? PreflightCheck.fine("destination", "it is empty")
            : PreflightCheck.problem(
                    "destination",
                    "it has "
                        + Quantities.count(there.getCount(), "key")
                        + " and "
                        + Quantities.count(leases, "lease"),
                    "use a new cluster; to combine the keys of several clusters, copy them instead")
                .remediedBy(MigrationRemedy.COPY));
  }
}
