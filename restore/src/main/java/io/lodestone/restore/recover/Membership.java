package io.lodestone.restore.recover;

import java.io.IOException;

/**
 * Changes the members of the cluster that a machine rejoins. Each call may be repeated, and waits
 * while the cluster is not ready for it. Confined to one thread.
 */
interface Membership extends AutoCloseable {
  /** Fails with a hint unless the other voters have the same data. */
  void requireEqualVoters() throws IOException, InterruptedException;

  void remove(long id) throws IOException, InterruptedException;

  /** Adds this machine's member as a learner, and returns its id. */
  long addLearner() throws IOException, InterruptedException;

  /** Writes the empty log with which the learner asks the leader for its data. */
  void writeEmptyLog(DataPlace staged, long id) throws IOException;

  /** Starts the learner, compares it with a voter, and promotes it. Returns their HashKV. */
  long admit(long id, RecoveryListener listener) throws IOException, InterruptedException;

  @Override
  void close();
}
