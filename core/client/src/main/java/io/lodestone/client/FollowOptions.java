package io.lodestone.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Settings of an {@code EtcdClusterSource}, which follows the changes of a running cluster.
 * Immutable.
 *
 * @param spoolDirectory for snapshots and for changes that were not read yet; each stream makes a
 *     directory of its own in it, and removes it when closed
 * @param memoryBytes how many bytes of changes wait in memory before they go to disk
 * @param diskBytes how many bytes of changes may wait on disk; beyond that the stream fails
 * @param heartbeatInterval how often the cluster is asked for its revision while nothing changes;
 *     also how often leases and the compact revision are polled
 * @param authInterval how often users and roles are polled; each poll costs the cluster a consensus
 *     round
 * @param leaseRefreshInterval how old the reported remaining TTL of a lease may get before it is
 *     polled again
 * @param stallTimeout how long a watch may stay behind the cluster before another member is watched
 * @param ownAuthChanges tells whether this program itself is changing users and roles at the
 *     moment, so that such changes are expected; called from another thread
 * @param maxRevisionsBehind how many revisions a watch may have to catch up with. If there are
 *     more, a new base is taken instead, since a long way is expensive for a member of etcd: for
 *     every thousand events that it sends, it reads all remaining events again
 */
public record FollowOptions(
    Path spoolDirectory,
    long memoryBytes,
    long diskBytes,
    Duration heartbeatInterval,
    Duration authInterval,
    Duration leaseRefreshInterval,
    Duration stallTimeout,
    SnapshotProgress progress,
    BooleanSupplier ownAuthChanges,
    long maxRevisionsBehind) {

  private static final long DEFAULT_MEMORY_BYTES = 16L << 20;
  private static final long DEFAULT_DISK_BYTES = 8L << 30;

  /** The default options: 16 MiB in memory, 8 GiB on disk, a poll every second. */
  public static FollowOptions in(Path spoolDirectory) {
    return new FollowOptions(
        spoolDirectory,
        DEFAULT_MEMORY_BYTES,
        DEFAULT_DISK_BYTES,
        Duration.ofSeconds(1),
        Duration.ofSeconds(10),
        Duration.ofMinutes(1),
        Duration.ofSeconds(10),
        SnapshotProgress.SILENT,
        () -> false,
        Long.MAX_VALUE);
  }

  /** The same options with another spool directory. */
  public FollowOptions withSpoolDirectory(Path directory) {
    return new FollowOptions(
        directory,
        memoryBytes,
        diskBytes,
        heartbeatInterval,
        authInterval,
        leaseRefreshInterval,
        stallTimeout,
        progress,
        ownAuthChanges,
        maxRevisionsBehind);
  }

  public FollowOptions withSpool(long memory, long disk) {
    return new FollowOptions(
        spoolDirectory,
        memory,
        disk,
        heartbeatInterval,
        authInterval,
        leaseRefreshInterval,
        stallTimeout,
        progress,
        ownAuthChanges,
        maxRevisionsBehind);
  }

  /**
   * Sets the intervals of heartbeats, of polls for users and roles, and of polls for remaining
   * TTLs.
   */
  public FollowOptions withIntervals(Duration heartbeat, Duration auth, Duration leaseRefresh) {
    return new FollowOptions(
        spoolDirectory,
        memoryBytes,
        diskBytes,
        heartbeat,
        auth,
        leaseRefresh,
        stallTimeout,
        progress,
        ownAuthChanges,
        maxRevisionsBehind);
  }

  public FollowOptions withProgress(SnapshotProgress listener) {
    return new FollowOptions(
        spoolDirectory,
        memoryBytes,
        diskBytes,
        heartbeatInterval,
        authInterval,
        leaseRefreshInterval,
        stallTimeout,
        listener,
        ownAuthChanges,
        maxRevisionsBehind);
  }

  public FollowOptions withOwnAuthChanges(BooleanSupplier now) {
    return new FollowOptions(
        spoolDirectory,
        memoryBytes,
        diskBytes,
        heartbeatInterval,
        authInterval,
        leaseRefreshInterval,
        stallTimeout,
        progress,
        now,
        maxRevisionsBehind);
  }

  /** Takes a new base whenever the cluster is more than {@code revisions} ahead. */
  public FollowOptions withMaxRevisionsBehind(long revisions) {
    return new FollowOptions(
        spoolDirectory,
        memoryBytes,
        diskBytes,
        heartbeatInterval,
        authInterval,
        leaseRefreshInterval,
        stallTimeout,
        progress,
        ownAuthChanges,
        revisions);
  }
}
