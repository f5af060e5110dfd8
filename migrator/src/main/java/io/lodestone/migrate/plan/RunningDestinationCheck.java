package io.lodestone.migrate.plan;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.fence.AlarmFence;
import io.lodestone.migrate.lockstep.HistorySynthesisCost;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.EtcdVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks whether a running cluster can be the destination of a migration. For example, it must
 * accept writes, and be empty before the migration begins to write to it. If the source is running,
 * also estimates how many transactions, and how much time, it takes to write the source's state to
 * the destination.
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

  public List<PreflightCheck> checks() throws InterruptedException {
    if (!everyMemberAnswers()) {
      return checks;
    }
    List<PreflightCheck> learners = Preflight.learners("destination", destination);
    if (!learners.isEmpty()) {
      return learners; // they would refuse the other checks
    }
    if (source.filter(from -> from.clusterId() == destination.clusterId()).isPresent()) {
      return List.of(
          PreflightCheck.problem(
              "destination",
              "its endpoints belong to the source itself",
              "use the endpoints of the new cluster"));
    }
    AlarmFence.alarms(destination)
        .forEach(
            alarm ->
                checks.add(
                    PreflightCheck.problem(
                        "destination",
                        "it has a " + alarm.getAlarm() + " alarm and refuses writes",
                        "find out why, then run: etcdctl alarm disarm")));
    boolean begun = synthesis.equals(Optional.of(Long.toHexString(destination.clusterId())));
    RangeResponse there = count(destination);
    if (!begun) {
      empty(there);
    }
    if (source.isPresent()) {
      long reached = there.getHeader().getRevision();
      long compacted = new CompactionProbe(source.get()).compactRevision();
      revision(reached, compacted);
      cost(reached, compacted, count(source.get()));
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

  private static RangeResponse count(EtcdConnection cluster) {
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

  /** Checks that the history that the source still has follows the destination's revision. */
  private void revision(long reached, long compacted) {
    checks.add(
        reached <= Math.max(1, compacted)
            ? PreflightCheck.fine(
                "destination",
                "it is at revision " + reached + ", the source " + horizon(compacted))
            : synthesis.isPresent()
                ? PreflightCheck.fine("destination", "it is at revision " + reached)
                : PreflightCheck.problem(
                    "destination",
                    "it has used up "
                        + reached
                        + " revisions, and the source "
                        + horizon(compacted),
                    "use a new cluster, or compact the source at a higher revision"));
  }

  private static String horizon(long compacted) {
    return compacted < 0 ? "was never compacted" : "is compacted at " + compacted;
  }

  /**
   * Estimates the cost. Revisions after the compact revision are replayed in order; earlier ones
   * are synthesized so that each key gets its version.
   */
  private void cost(long reached, long compacted, RangeResponse keys) {
    long head = keys.getHeader().getRevision();
    long transactions = Math.max(0, head - reached);
    long repeated = Math.max(0, head - Math.max(compacted, reached));
    long ordered = Math.min(transactions, repeated + 2 * keys.getCount());
    HistorySynthesisCost cost = new HistorySynthesisCost(ordered, transactions - ordered);
    checks.add(ReplayCostCheck.of(cost, synthesis.isPresent()));
    checks.add(
        PreflightCheck.warning(
                "cost",
                "users, roles, passwords and the remaining TTL of leases are not migrated",
                "set up users on the destination before the cutover, or let the migration write"
                    + " its data directories")
            .remediedBy(MigrationRemedy.WRITE_DATA));
  }
}
