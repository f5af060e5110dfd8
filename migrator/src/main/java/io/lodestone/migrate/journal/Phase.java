package io.lodestone.migrate.journal;

/** The phases of a migration, in order. */
public enum Phase {
  /** Checks whether the migration can succeed, and changes nothing. */
  PREFLIGHT,
  /**
   * Opens the watch on the source, so that no change is lost between the watch and the snapshot.
   */
  WATCH_SOURCE,
  /** Writes the destination from the source's snapshot, and waits until it is started. */
  SEED,
  /** Repeats the changes that the source has made meanwhile. */
  CATCH_UP,
  /** Follows the source closely, until the cutover is requested. */
  STEADY,
  /** Stops writes on the source. */
  FENCE,
  /** Repeats the last writes. */
  DRAIN,
  /**
   * Completes the destination's data if that was delayed until now, and waits until it is started.
   */
  LATE_SEED,
  /** Gives the destination the source's compact revision and leases. */
  ALIGN,
  /** Proves that both sides are equal, or stops. */
  CONSISTENCY_CHECK,
  /** Lets a destination that has followed a shipped log elect a leader of its own. */
  HANDOVER,
  /** Runs the hook that sends the clients to the destination, which accepts writes from then on. */
  CUTOVER,
  /** Keeps the way back open, if that was requested. */
  REVERSE_SYNC,
  /** Waits for clients that still renew leases at the source. */
  AWAIT_CLIENTS,
  /** Removes the old members, if the members of one cluster are replaced. */
  REMOVE_MEMBERS,
  /** The source stays fenced until it is switched off, or until a rollback. */
  DONE
}
