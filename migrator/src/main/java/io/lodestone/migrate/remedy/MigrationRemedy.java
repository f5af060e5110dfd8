package io.lodestone.migrate.remedy;

import io.lodestone.api.Remedy;

/** What the hints of a migration or a copy advise. */
public enum MigrationRemedy implements Remedy {
  /** Begin or continue the migration. */
  RUN,
  /** Look at the migration's state. */
  STATUS,
  /** Ask for the cutover. */
  CUTOVER,
  /** Give the migration up. */
  ABORT,
  /** Take the cutover back. */
  ROLLBACK,
  /** Take the cutover back key by key. */
  MERGE,
  /** End the migration. */
  FINISH,
  /** End the migration although clients remain. */
  FORCE_FINISH,
  /** Compare source and destination. */
  VERIFY,
  /** Copy keys instead of migrating. */
  COPY,
  /** Choose the migration's directory. */
  DIRECTORY,
  /** Stop the writers by a command. */
  FENCE_COMMAND,
  /** Fence the source with an alarm. */
  ALARM_FENCE,
  /** Let the migration write the destination's data. */
  WRITE_DATA,
  /** Complete the destination's data after the fence. */
  LATE_SEED,
  /** Ship the source's revisions as log entries. */
  BY_LOG,
  /** Replace the members of the cluster one by one. */
  BY_MEMBERS,
  /** Give a certificate for the destination's peer ports. */
  PEER_CERTIFICATE,
  /** Give a command that starts the destination. */
  START_COMMAND,
  /** Give a command that stops the destination. */
  STOP_COMMAND,
  /** Remove a member that is gone from the source. */
  REMOVE_LOST_MEMBER,
  /** Choose the destination's cluster token. */
  CLUSTER_TOKEN,
  /** Run the JVM with a larger heap. */
  LARGER_HEAP,
  /** Choose the key for a copy's checkpoint. */
  CHECKPOINT_KEY,
  /** Set the size of a copy's transactions. */
  MAX_TXN_OPS,
  /** Let a copy delete or overwrite the destination's keys. */
  DELETE_EXTRA,
  /** Choose the prefix at the destination. */
  DESTINATION_PREFIX,
  /** Copy the keys of the v2 API. */
  V2,

  /** Take the v2 keys over again, replacing those of an earlier run. */
  V2_AGAIN
}
