package io.lodestone.restore.repair;

import io.lodestone.etcdfile.member.DataCondition;
import java.util.Objects;

/**
 * Counts a member's starts since it last made progress. Every start that reaches a quorum appends
 * to the Raft log. Immutable.
 *
 * @param last what the last check saw
 * @param stalled the starts without progress, whatever their cause
 * @param opened whether etcd opened its data in any of them
 * @param unexplained those in which it opened its data, with the same settings, and with a quorum
 *     both before and after
 * @param quorum whether the last check found a quorum that the member could join
 * @param acknowledgedIndex the last entry that the leader knew the member to have; 0 if unknown
 */
record StartHistory(
    Observation last,
    long stalled,
    boolean opened,
    long unexplained,
    boolean quorum,
    long acknowledgedIndex) {
  public StartHistory {
    Objects.requireNonNull(last);
  }

  /**
   * A member before a start.
   *
   * @param openedStamp changes whenever etcd opens the data
   */
  record Observation(
      long clusterId,
      long memberId,
      long appliedIndex,
      long lastLogIndex,
      long openedStamp,
      int settingsHash) {
    /** Whether the data have advanced since, or were replaced by those of another member. */
    boolean isOutdatedBy(DataCondition data) {
      return data.clusterId().value() != clusterId
          || data.memberId() != memberId
          || data.appliedIndex() > appliedIndex
          || data.lastLogIndex() > lastLogIndex;
    }
  }

  static StartHistory startingAt(Observation now) {
    return new StartHistory(now, 0, false, 0, false, 0);
  }

  boolean isOutdatedBy(DataCondition data) {
    return last.isOutdatedBy(data);
  }

  /** Whether etcd has opened the data since it last made progress. */
  boolean wasOpened(Observation now) {
    return opened || now.openedStamp() != last.openedStamp();
  }

  /** Returns the history after one more start without progress. */
  StartHistory stalledAgain(Observation now, boolean hasQuorum) {
    boolean explained = !quorum || !hasQuorum || now.settingsHash() != last.settingsHash();
    long tried = now.openedStamp() == last.openedStamp() ? 0 : 1;
    return new StartHistory(
        now, stalled + 1, wasOpened(now), explained ? 0 : unexplained + tried, hasQuorum, 0);
  }

  StartHistory withAcknowledgedIndex(long index) {
    return new StartHistory(last, stalled, opened, unexplained, quorum, index);
  }

  /** Whether these data lack entries that the member has acknowledged. */
  boolean provesLossIn(DataCondition data) {
    return !isOutdatedBy(data) && acknowledgedIndex > data.lastLogIndex();
  }
}
