package io.lodestone.restore.plan;

/** Where the plan of a recovery or a rejoin comes from. */
public enum Origin {
  NEW,
  /** Another machine of the cluster has begun it. */
  JOINED,
  /** An interrupted run has begun it here. */
  CONTINUED,
  /** It was finished a moment ago, and nothing is left to do. */
  FINISHED
}
