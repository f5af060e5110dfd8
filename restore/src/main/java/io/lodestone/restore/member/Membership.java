package io.lodestone.restore.member;

import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.swap.DataPlace;
import java.io.IOException;
import java.util.Optional;

/**
 * Changes the members of the cluster that a machine rejoins. Each call may be repeated, and waits
 * while the cluster is not ready for it. Confined to one thread.
 */
public interface Membership extends AutoCloseable {
  /** Fails with a hint unless the other voters have the same data. */
  void requireEqualVoters() throws IOException, InterruptedException;

  /** Fails with a hint if this machine's etcd is known to be too old or too new for the voters. */
  void requireJoinableRelease() throws IOException, InterruptedException;

  void remove(long id) throws IOException, InterruptedException;

  /** Adds this machine's member as a learner, and returns its id. */
  long addLearner() throws IOException, InterruptedException;

  /**
   * Adds this machine's member as a voter, and returns its id. In the place of a voter that was
   * down, it leaves the quorum as it was, and needs no promotion.
   */
  long addVoter() throws IOException, InterruptedException;

  /** Whether each serving voter, as the leader, would add a member while another voter is down. */
  boolean addsWhileVoterIsDown();

  /** Whether any member has a CORRUPT alarm, which is also how a migration fences a cluster. */
  boolean hasCorruptAlarm();

  /** Writes the empty log with which the learner asks the leader for its data. */
  void writeEmptyLog(DataPlace staged, long id) throws IOException;

  /** Starts the learner, compares it with a voter, and promotes it. Returns their HashKV. */
  long admit(long id, RecoveryListener listener) throws IOException, InterruptedException;

  @Override
  void close();

  /**
   * Says which quota the member needs, if the cluster's database does not fit this one. Fails with
   * a hint if its joining would stop the writes of a cluster that takes them now.
   */
  default Optional<String> checkQuota(BackendQuota quota) throws IOException, InterruptedException {
    return Optional.empty();
  }

  /** Reads the id of a member, as journals store it. */
  static long parseId(String hex) {
    return Long.parseUnsignedLong(hex, 16);
  }
}
