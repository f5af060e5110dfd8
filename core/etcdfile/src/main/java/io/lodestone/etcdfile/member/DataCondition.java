package io.lodestone.etcdfile.member;

import io.lodestone.api.ClusterId;
import io.lodestone.api.etcdserverpb.Member;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a {@link MemberDataCheck} has found. A number that could not be read is 0. Immutable.
 *
 * @param detail the state in words, as a clause
 * @param appliedIndex the last Raft entry in the database
 * @param revision that of the database, which the log may exceed
 * @param corruptAlarm whether the database records a CORRUPT alarm, which is also a migration's
 *     fence
 * @param lastLogIndex the last Raft entry in the log
 */
@NullMarked
public record DataCondition(
    State state,
    String detail,
    ClusterId clusterId,
    long appliedIndex,
    long revision,
    List<Member> members,
    boolean corruptAlarm,
    long memberId,
    long lastLogIndex) {
  public DataCondition {
    members = List.copyOf(members);
  }

  /** For an unknown member whose log ends where its database does. */
  public DataCondition(
      State state,
      String detail,
      ClusterId clusterId,
      long appliedIndex,
      long revision,
      List<Member> members,
      boolean corruptAlarm) {
    this(state, detail, clusterId, appliedIndex, revision, members, corruptAlarm, 0, appliedIndex);
  }

  /** Whether etcd can start on the files. */
  public enum State {
    SOUND,
    /** There is a log, but a newer etcd may have written the files. Only etcd can judge them. */
    UNKNOWN_FORMAT,
    /** etcd would start as a new member. */
    MISSING,
    DAMAGED
  }

  public boolean needsRepair() {
    return state == State.MISSING || state == State.DAMAGED;
  }

  /** Returns the same data with damage that the files alone do not show. */
  public DataCondition asDamaged(String reason) {
    return new DataCondition(
        State.DAMAGED,
        reason,
        clusterId,
        appliedIndex,
        revision,
        members,
        corruptAlarm,
        memberId,
        lastLogIndex);
  }
}
