package io.lodestone.restore.recover;

import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.MemberList;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.recover.RecoveryHost.Survey;
import io.lodestone.restore.recover.RecoveryHosts.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Looks for what is left of the cluster that a recovery replaces: when it is planned, and again
 * directly before each step that would harm a living cluster. Confined to one thread.
 */
final class OldClusterCheck {
  /** Two elections, with etcd's default timeout. */
  static final Duration ELECTION = Duration.ofSeconds(4);

  private final RecoveryHosts hosts;
  private final Map<Host, Survey> surveys;
  private final RecordedMembers recorded;
  private final List<MemberList.Entry> more;

  /** Fails with a hint if the old cluster has come back to life since the plan was made. */
  interface Guard {
    Guard NONE = () -> {};

    void requireStillLost() throws IOException, InterruptedException;
  }

  /** Tells whether other machines may have started members of the new cluster. */
  interface Joiners {
    boolean exist() throws IOException;
  }

  /**
   * @param planned the members of the new cluster, if they are known already
   */
  OldClusterCheck(
      RecoveryHosts hosts,
      RecoverySource source,
      Map<Host, Survey> surveys,
      RecoveryPlan.Point point,
      List<MemberSpec> planned)
      throws IOException, InterruptedException {
    this.hosts = hosts;
    this.surveys = surveys;
    this.recorded = source.members(point);
    this.more = new ArrayList<>(source.laterMembers(point));
    planned.stream()
        .filter(
            member ->
                recorded.members().stream()
                    .allMatch(known -> Collections.disjoint(known.peerUrls(), member.peerUrls())))
        .map(OldCluster::entryOf)
        .forEach(more::add);
  }

  /** Waits for an election if a majority runs without a leader. */
  OldCluster probe() throws IOException, InterruptedException {
    OldCluster old = OldCluster.probe(hosts, surveys, recorded, more);
    if (!old.mayBeElecting()) {
      return old;
    }
    hosts.time().sleep(ELECTION);
    return OldCluster.probe(hosts, surveys, recorded, more);
  }

  /**
   * Fails unless the old cluster is lost now, and returns the guard that repeats this check. That
   * also fails for a cluster that has taken writes and has lost its quorum again.
   *
   * @param old the result of the last {@link #probe}
   */
  Guard requireLost(OldCluster old, RecoveryOverview overview, Joiners joiners) throws IOException {
    RecoveryPlan.Point point = overview.plan().point();
    // The backup itself is no evidence later on: it also grows while a copy of its cluster is made.
    long backedUp = point.revision() + point.lostRevisions();
    long seen = requireNoQuorum(old, overview, joiners);
    return () -> {
      long highest = requireNoQuorum(probe(), overview, joiners);
      long planned = predatesBackup(seen, highest, backedUp) ? seen : Math.max(seen, backedUp);
      if (highest > planned) {
        throw new OldCluster.AliveException(
            "the cluster has reached revision "
                + highest
                + " since the plan was made, which knew of "
                + planned,
            "run the command again, for a plan that counts those writes");
      }
    };
  }

  /**
   * Whether the machines hold a cluster from before the recovery that the backup continues, as
   * after an undo. The backup's revision would hide every write of that cluster.
   */
  private static boolean predatesBackup(long seen, long highest, long backedUp) {
    return seen > 0 && highest / RecoveryPlanner.STRIDE < backedUp / RecoveryPlanner.STRIDE;
  }

  /** Returns the highest revision that the old cluster is known to have. */
  private long requireNoQuorum(OldCluster probed, RecoveryOverview overview, Joiners joiners)
      throws IOException {
    OldCluster old = probed.withoutRecovered(overview, joiners.exist());
    old.requireLost(overview.plan().point().revision());
    return hosts.all().stream()
        .filter(host -> !host.hasSwapped(overview.plan()))
        .mapToLong(host -> host.steps().storedRevision())
        .reduce(old.highestRevision(), Math::max);
  }
}
