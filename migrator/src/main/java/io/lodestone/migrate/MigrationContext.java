package io.lodestone.migrate;

import io.lodestone.client.ClusterSnapshotSource;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.revisions.RevisionSource;
import java.io.IOException;
import java.time.Clock;
import org.jspecify.annotations.NullMarked;

/**
 * What all steps of one run work with. The connections are closed by whoever has made it.
 *
 * @param cutoverAtOnce whether the cutover follows without a request
 */
@NullMarked
record MigrationContext(
    MigrationOptions options,
    MigrationDirectory directory,
    EtcdConnection source,
    EtcdConnection destination,
    Fence fence,
    HookRunner hooks,
    ClientSwitch clients,
    boolean cutoverAtOnce,
    MigrationStateTracker tracker) {

  /** A comparison of both sides. It empties the folder of the one before. */
  ClusterComparison comparison() throws IOException {
    return new ClusterComparison(source, destination, directory.fresh("work"));
  }

  /** Single snapshots of the source, beside the stream that is followed. */
  RevisionSource snapshots() throws IOException {
    return new ClusterSnapshotSource(
        source,
        SnapshotFileSource::new,
        FollowOptions.in(directory.fresh("snapshot")),
        Clock.systemUTC());
  }

  /** Whether HashKV is compared while writers wait. */
  boolean hashesInFence() {
    return options
        .strategy()
        .hashTiming()
        .isInFence(source.status(source.endpoints().get(0)).getDbSizeInUse());
  }
}
