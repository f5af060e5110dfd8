package io.lodestone.restore.repair;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.recover.OldCluster;
import io.lodestone.restore.rejoin.RemainingCluster;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.repair.StartHistory.Observation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Notices that etcd does not start on files that pass the check. They count as damaged only if the
 * leader proves that they have lost entries. Any other cause may lie outside of the data, so it
 * leads to advice, and etcd may try again. Used for one start.
 */
@NullMarked
record ProgressCheck(
    RepairSite site, StartingMember starting, MemberOpener opener, RepairListener listener) {
  /** The quorum is unknown before the first start that stalls, so this is reached by the third. */
  private static final int UNEXPLAINED_UNTIL_FAILURE = 2;

  private static final int STALLED_UNTIL_WARNING = 2;
  private static final int STALLED_UNTIL_REPORT = 5;

  /** Gives access to the other members. The caller closes the result. */
  interface MemberOpener {
    LocalMember open() throws IOException, InterruptedException;
  }

  private record ClusterView(boolean quorum, long acknowledgedIndex) {
    static final ClusterView UNKNOWN = new ClusterView(false, 0);
  }

  /**
   * Counts this start, and returns the data as damaged if they have lost entries. Fails once with a
   * hint when nothing explains a series of failed starts.
   */
  DataCondition run(DataCondition data) throws InterruptedException {
    Optional<StartHistory> earlier = site.starts().read().filter(one -> !one.isOutdatedBy(data));
    if (site.journal().attempt().isPresent()
        && earlier.filter(one -> one.provesLossIn(data)).isPresent()) {
      // An interrupted rejoin may have removed the member, and with it the leader's record.
      return withProvenLoss(data);
    }
    StartHistory history;
    try {
      history = next(earlier, data);
      site.starts().write(history);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning("cannot count etcd's starts: " + FailureText.of(e));
      return data;
    }
    if (history.provesLossIn(data)) {
      return withProvenLoss(data);
    }
    if (history.stalled() >= STALLED_UNTIL_WARNING) {
      advise(earlier.orElseThrow(), history, data);
    }
    return data;
  }

  /** Applies what the leader has said at the last {@link #run}. */
  DataCondition withProvenLoss(DataCondition data) {
    return site.starts()
        .read()
        .filter(history -> data.state() == DataCondition.State.SOUND && history.provesLossIn(data))
        .map(
            history ->
                data.asDamaged(
                    "the Raft log ends at entry "
                        + data.lastLogIndex()
                        + ", but the member has acknowledged entry "
                        + history.acknowledgedIndex()))
        .orElse(data);
  }

  private StartHistory next(Optional<StartHistory> earlier, DataCondition data)
      throws IOException, InterruptedException {
    Observation now =
        new Observation(
            data.clusterId().value(),
            data.memberId(),
            data.appliedIndex(),
            data.lastLogIndex(),
            starting.openedStamp(),
            starting.settingsHash());
    boolean suspect =
        data.appliedIndex() > data.lastLogIndex()
            || earlier.filter(one -> one.wasOpened(now)).isPresent();
    ClusterView cluster = suspect ? askCluster(data) : ClusterView.UNKNOWN;
    return earlier
        .map(one -> one.stalledAgain(now, cluster.quorum()))
        .orElseGet(() -> StartHistory.startingAt(now))
        .withAcknowledgedIndex(cluster.acknowledgedIndex());
  }

  private ClusterView askCluster(DataCondition data) throws InterruptedException {
    if (isOnlyVoter(data)) {
      return new ClusterView(true, 0);
    }
    try (LocalMember member = opener.open()) {
      List<PeerStatus> led =
          member.peers().probe(otherMembers(data)).stream()
              .filter(status -> status.state() == PeerStatus.State.HAS_LEADER)
              .filter(status -> status.clusterId().equals(data.clusterId()))
              .toList();
      return new ClusterView(
          !led.isEmpty(),
          led.stream()
              .mapToLong(status -> member.acknowledgedIndex(status.endpoint(), data.memberId()))
              .max()
              .orElse(0));
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning("cannot ask the other members: " + FailureText.of(e));
      return ClusterView.UNKNOWN;
    }
  }

  private List<MemberList.Entry> otherMembers(DataCondition data) {
    return Stream.concat(
            site.membersOf(data).stream(),
            starting.initialCluster().stream().map(OldCluster::entryOf))
        .filter(entry -> !RemainingCluster.isAt(starting.installation(), entry))
        .distinct()
        .toList();
  }

  private boolean isOnlyVoter(DataCondition data) {
    List<MemberList.Entry> voters = RepairFindings.possibleVoters(site.membersOf(data));
    return voters.size() == 1 && voters.get(0).id().equals(Long.toHexString(data.memberId()));
  }

  private void advise(StartHistory earlier, StartHistory history, DataCondition data) {
    String problem =
        "etcd has made no progress in " + history.stalled() + " starts, although " + data.detail();
    String hint = "read etcd's log with " + site.logCommand() + "; " + advice(history, data);
    List<RecoveryRemedy> remedies = history.opened() ? List.of(remedy(history, data)) : List.of();
    boolean hasFailed = earlier.unexplained() >= UNEXPLAINED_UNTIL_FAILURE;
    boolean fails = !hasFailed && history.unexplained() >= UNEXPLAINED_UNTIL_FAILURE;
    if (fails || (!hasFailed && history.stalled() == STALLED_UNTIL_REPORT)) {
      listener.startFailing(site.note("does not start: " + problem + "; " + hint), remedies);
    }
    if (fails) {
      listener.startBlocked();
      throw new LodestoneException(problem + "; the next start tries again", hint)
          .remediedBy(remedy(history, data));
    }
    listener.advice(problem + "; " + hint, remedies);
  }

  private String advice(StartHistory history, DataCondition data) {
    if (!history.opened()) {
      return "it has not opened its data, so check its flags, its ports and the files' owner";
    }
    if (!history.quorum()) {
      return "no other member was found with a leader, so start or reconnect them; if most of them cannot start, recover the cluster";
    }
    return isOnlyVoter(data)
        ? "if it fails on its data, recover the cluster"
        : "if it fails on its data, rejoin the member, since the others have a quorum";
  }

  private RecoveryRemedy remedy(StartHistory history, DataCondition data) {
    return history.quorum() && !isOnlyVoter(data)
        ? site.rejoinRemedy()
        : RecoveryRemedy.RECOVER_BY_HAND;
  }
}
