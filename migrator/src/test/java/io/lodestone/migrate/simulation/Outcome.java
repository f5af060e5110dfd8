package io.lodestone.migrate.simulation;

/** How a request to a {@link SimulatedEtcd} has ended. Only {@link #OK} has had an effect. */
enum Outcome {
  OK,
  /** The cluster is stopped, stalled or without a leader, or the request hangs. */
  UNANSWERED,
  /** The CORRUPT alarm is raised. */
  FENCED,
  KEY_EXISTS,
  LEASE_EXISTS,
  LEASE_NOT_FOUND,
  /** A replayed revision is not the next one, or a compaction is out of range. */
  WRONG_REVISION;

  boolean isOk() {
    return this == OK;
  }
}
