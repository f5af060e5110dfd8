package io.lodestone.migrate.cluster;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.peer.ProposalSender;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to a cluster behind its CORRUPT alarm, while clients still cannot. Each batch is one Raft
 * proposal that clears the alarm, makes the changes, and raises it again. The leader appends a
 * proposal's entries together, so no client's write comes between them. Confined to one thread.
 */
public final class FencedLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FencedLog.class);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(30);

  private final EtcdConnection cluster;
  private final CheckpointProposer.Route route;
  private final ProposalSender.Batches batches;
  private final long alarmedMember;

  private FencedLog(EtcdConnection cluster, CheckpointProposer.Route route, long alarmedMember) {
    this.cluster = cluster;
    this.route = route;
    this.alarmedMember = alarmedMember;
    this.batches = route.port().sender().openBatches();
  }

  /**
   * Empty if the cluster's peer port cannot be used, or if it has another alarm than one fence.
   *
   * @param peerTls the files to try in turn for https peer URLs
   */
  public static Optional<FencedLog> open(EtcdConnection cluster, List<TlsOptions> peerTls)
      throws InterruptedException {
    List<AlarmMember> alarms = cluster.alarms();
    if (alarms.size() != 1 || alarms.get(0).getAlarm() != AlarmType.CORRUPT) {
      return Optional.empty();
    }
    try {
      CheckpointProposer.Route route =
          new CheckpointProposer(cluster, new LeaderSearch(cluster), peerTls).findRoute();
      return Optional.of(new FencedLog(cluster, route, alarms.get(0).getMemberID()));
    } catch (LodestoneException e) {
      LOG.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the source's fence must be lifted for the replay, so no client may write there");
      return Optional.empty();
    }
  }

  /**
   * Proposes the entries, and returns the cluster's revision after them. Raft may drop a proposal,
   * which only that revision shows. After a failure they may be applied all the same.
   */
  public long append(List<Entry> changes) throws InterruptedException {
    List<Entry> entries = new ArrayList<>();
    entries.add(LogRequests.corruptAlarm(AlarmAction.DEACTIVATE, alarmedMember));
    entries.addAll(changes);
    entries.add(LogRequests.corruptAlarm(AlarmAction.ACTIVATE, alarmedMember));
    ProposalSender.Target target = route.port().target();
    try {
      batches.propose(target, entries);
    } catch (IOException e) {
      throw new LodestoneException(
          "cannot use the peer port " + target.peerUrl() + ": " + FailureText.reason(e),
          "check that member, then roll back again",
          e);
    }
    // This request follows the entries in the log. It also repairs a proposal that was cut short.
    AlarmRequest fence =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .setMemberID(alarmedMember)
            .build();
    long reached =
        cluster
            .ask(route.member(), MaintenanceGrpc.getAlarmMethod(), fence, APPLY_TIMEOUT)
            .getHeader()
            .getRevision();
    return reached > 0 ? reached : cluster.revision(); // Old releases send no header.
  }

  @Override
  public void close() {
    batches.close();
  }
}
