package io.lodestone.restore.recover;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is left of the cluster that a recovery replaces. Immutable.
 *
 * @param running the members that responded to a probe
 * @param healthy whether the members on the machines all have a leader, and no second cluster runs
 */
public record OldCluster(RecordedMembers recorded, List<PeerStatus> running, boolean healthy) {
  /** Refuses a recovery because the old cluster is, or may be, in use. */
  static final class AliveException extends LodestoneException {
    private static final long serialVersionUID = 1L;

    AliveException(String message, String hint) {
      super(message, hint);
    }
  }

  /**
   * Probes the members on the recovery's machines, and every other one that is known.
   *
   * @param more members that are known from elsewhere than the point's own lineage
   */
  static OldCluster probe(
      RecoveryHosts hosts,
      Map<RecoveryHosts.Host, MachineSurvey> surveys,
      RecordedMembers recorded,
      List<MemberList.Entry> more)
      throws IOException, InterruptedException {
    Map<String, PeerStatus> running = new LinkedHashMap<>();
    List<MemberList.Entry> others =
        Stream.concat(recorded.members().stream(), more.stream())
            .filter(
                member ->
                    surveys.values().stream()
                        .allMatch(
                            own ->
                                Collections.disjoint(
                                    own.installation().peerUrls(), member.peerUrls())))
            .distinct()
            .toList();
    RecoveryHosts.Host first = surveys.keySet().iterator().next();
    Map<RecoveryHosts.Host, List<PeerStatus>> answers =
        hosts.inParallel(
            surveys.keySet(),
            host -> host.steps().findRunning(host.equals(first) ? others : List.of()));
    boolean ownHaveLeader = true;
    for (Map.Entry<RecoveryHosts.Host, MachineSurvey> survey : surveys.entrySet()) {
      RecoveryHosts.Host host = survey.getKey();
      answers
          .getOrDefault(host, List.of())
          .forEach(status -> running.put(host.name() + " " + status.endpoint(), status));
      Installation installation = survey.getValue().installation();
      String ownKey = host.name() + " " + installation.access().endpoint();
      PeerStatus own = running.get(ownKey);
      if (own != null
          && own.state() == PeerStatus.State.RUNNING
          && installation.peerUrls().isEmpty()
          && !recorded.members().isEmpty()) {
        running.remove(ownKey); // It is also probed as one of the others, and must count once.
      }
      ownHaveLeader &= own != null && own.state() == PeerStatus.State.HAS_LEADER;
    }
    long clusters =
        running.values().stream()
            .map(PeerStatus::clusterId)
            .filter(ClusterId::known)
            .distinct()
            .count();
    // A founding member that has restarted empty has the cluster's id, but lists only itself.
    long memberCounts =
        running.values().stream()
            .map(status -> status.members().size())
            .filter(count -> count > 0)
            .distinct()
            .count();
    return new OldCluster(
        recorded,
        List.copyOf(running.values()),
        ownHaveLeader && clusters <= 1 && memberCounts <= 1);
  }

  /**
   * Returns the recorded members. If their rows may be stale, a running member completes them: on
   * every release, its list lacks only the names of members that it has not seen start.
   */
  RecordedMembers members() {
    return recorded.reliable()
        ? recorded
        : running.stream()
            .map(PeerStatus::members)
            .filter(recorded::hasSameIds)
            .map(live -> new RecordedMembers(live, true))
            .max(Comparator.comparing(live -> live.namedVoters().size()))
            .orElse(recorded);
  }

  long highestRevision() {
    return running.stream().mapToLong(PeerStatus::revision).max().orElse(0);
  }

  public static MemberList.Entry entryOf(MemberSpec member) {
    return new MemberList.Entry("", member.name(), member.peerUrls(), List.of(), false);
  }

  /**
   * Leaves out the members that have already been recovered by this plan.
   *
   * @param othersFollow whether other machines follow the plan, whose members may not tell their
   *     ids
   */
  OldCluster withoutRecovered(RecoveryOverview overview, boolean othersFollow) {
    return new OldCluster(
        recorded,
        running.stream().filter(status -> !isRecovered(status, overview, othersFollow)).toList(),
        healthy);
  }

  private static boolean isRecovered(
      PeerStatus status, RecoveryOverview overview, boolean othersFollow) {
    ClusterSpec cluster = overview.plan().cluster();
    if (status.clusterId().known()) {
      // A store chooses its cluster id at its first start.
      return overview.recoversStores()
          ? status.revision() >= overview.plan().newRevision()
          : status.clusterId().equals(cluster.clusterId());
    }
    if (status.members().isEmpty()) {
      // Each of those machines has checked the old cluster.
      return othersFollow;
    }
    String newId = Long.toHexString(cluster.memberId(cluster.members().get(0)));
    return status.members().stream().anyMatch(member -> member.id().equals(newId));
  }

  /** Returns whether a majority runs without a leader, as it does briefly during an election. */
  boolean mayBeElecting() {
    return running.size() > Math.max(1, members().namedVoters().size() / 2)
        && running.stream().allMatch(status -> status.state() != PeerStatus.State.HAS_LEADER)
        && running.stream().anyMatch(status -> status.state() == PeerStatus.State.NO_LEADER);
  }

  /**
   * Fails if a member has a leader, or if those that cannot be asked are enough to elect one.
   *
   * @param backedUp the revision that the recovery would restore
   */
  void requireLost(long backedUp) {
    Optional<PeerStatus> newest =
        running.stream()
            .filter(status -> status.state() == PeerStatus.State.HAS_LEADER)
            .max(Comparator.comparing(PeerStatus::revision));
    if (newest.isPresent()) {
      throw refusal(newest.get(), backedUp);
    }
    List<String> unasked =
        running.stream()
            .filter(status -> status.state() == PeerStatus.State.RUNNING)
            .map(PeerStatus::endpoint)
            .toList();
    // Without a reliable list, any nameless member may be a voter.
    int voters = members().reliable() ? members().namedVoters().size() : recorded.members().size();
    if (unasked.size() > voters / 2) {
      throw new AliveException(
              "the cluster may still have a quorum: members are running at "
                  + String.join(", ", unasked)
                  + ", and do not answer this machine's requests",
              "go on only if you are sure that they take no writes")
          .remediedBy(RecoveryRemedy.REPLACE_RUNNING);
    }
  }

  /** Returns a refusal for a recovery that has stopped members and cannot start them again. */
  static LodestoneException cameBack(LodestoneException refusal) {
    return new LodestoneException(
            refusal.getMessage() + "; this recovery has already stopped members of it",
            "take the recovery back, or go on and lose the cluster's writes",
            refusal)
        .remediedBy(RecoveryRemedy.UNDO, RecoveryRemedy.REPLACE_RUNNING);
  }

  private LodestoneException refusal(PeerStatus newest, long backedUp) {
    String message =
        "the cluster still has a quorum: "
            + newest.endpoint()
            + " has a leader"
            + (newest.revision() == 0 ? "" : ", at revision " + newest.revision());
    if (newest.revision() > 0
        && highestRevision() < backedUp
        && running.stream().allMatch(status -> status.revision() > 0)) {
      return new AliveException(
              message,
              "the backup has revision "
                  + backedUp
                  + ", so the cluster has lost its data: replace it")
          .remediedBy(RecoveryRemedy.REPLACE_RUNNING);
    }
    return healthy
        ? new AliveException(message, "restore only what was deleted, which loses no later write")
            .remediedBy(RecoveryRemedy.RESTORE_DELETED)
        : new AliveException(
                message, "replace only the lost member, on its machine, which loses no write")
            .remediedBy(RecoveryRemedy.REJOIN);
  }
}
