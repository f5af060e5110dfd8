package io.lodestone.migrate;

/** How the source's data reach the new members. */
public enum MigrationMethod {
  /** Each revision is repeated as a transaction. Any destination takes that. */
  BY_API,
  /**
   * Each revision is shipped as an entry of the destination's Raft log. That is as fast as etcd's
   * own replication, and needs the peer URLs of stock members whose data the migration writes.
   */
  BY_LOG,
  /** The new members join the source's own cluster, and the old ones leave. Writers never wait. */
  BY_MEMBERS
}
