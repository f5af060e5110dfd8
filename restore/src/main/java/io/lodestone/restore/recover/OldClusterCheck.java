package io.lodestone.restore.recover;

import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.peers.Peers;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.RecoveryHosts.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Looks for what is left of the cluster that a recovery replaces: when it is planned, and again
 * directly before each step that would harm a living cluster. Confined to one thread.
 */
final class OldClusterCheck {

  private final RecoveryHosts hosts;
  private final Map<Host, MachineSurvey> surveys;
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
      Map<Host, MachineSurvey> surveys,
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
    hosts.time().sleep(Peers.ELECTION);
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
    NavigableSet<Long> known = requireNoQuorum(old, overview, joiners);
    known.add(point.revision() + point.lostRevisions());
    return () -> {
      for (long revision : requireNoQuorum(probe(), overview, joiners).descendingSet()) {
        if (isNew(revision, known)) {
          throw new OldCluster.AliveException(
              "the cluster has reached revision "
                  + revision
                  + " since the plan was made, which knew of "
                  + known.floor(revision),
              "run the command again, for a plan that counts those writes");
        }
      }
    };
  }

  /**
   * After an undo, machines can hold clusters from before and after a recovery. Those are a stride
   * apart, and the revisions of the later one must not hide the writes of the earlier one.
   */
  private static boolean isNew(long revision, NavigableSet<Long> known) {
    Long below = known.floor(revision);
    Long above = known.ceiling(revision);
    return above == null
        || (below != null && isSameStride(below, revision) && !isSameStride(above, revision));
  }

  private static boolean isSameStride(long one, long other) {
    return one / RecoveryPlanner.STRIDE == other / RecoveryPlanner.STRIDE;
  }

  /** Returns the revisions that members of the old cluster are known to have. */
  private NavigableSet<Long> requireNoQuorum(
      OldCluster probed, RecoveryOverview overview, Joiners joiners) throws IOException {
    OldCluster old = probed.withoutRecovered(overview, joiners.exist());
    old.requireLost(overview.plan().point().revision());
    return Stream.concat(
            old.running().stream().map(PeerStatus::revision),
            hosts.all().stream()
                .filter(host -> !host.hasSwapped(overview.plan()))
                .map(host -> host.steps().storedRevision()))
        .filter(revision -> revision > 0)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
