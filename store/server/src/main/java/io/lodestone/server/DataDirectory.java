package io.lodestone.server;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The paths of the files and directories inside the data directory of a store. Immutable.
 *
 * <pre>{@code
 * <data dir>/store        the engine
 * <data dir>/raft         the Raft log, if the cluster has or had several members
 * <data dir>/members      the cluster's members, and which of them this one is
 * <data dir>/snapshots    snapshot files that are being sent
 * <data dir>/warm-up      a scratch store, for some seconds after a start
 * }</pre>
 */
record DataDirectory(Path path) {
  /** Fails with a hint if stock etcd keeps its data here: this store would begin an empty one. */
  void requireNotOfEtcd() {
    if (Files.isDirectory(path.resolve("member")) && !Files.exists(engine())) {
      throw new LodestoneException(
          path + " holds the data of a stock etcd member",
          "convert it: lodestone restore --from-member-dir "
              + path
              + " --store-dir NEW, then use NEW as the data directory");
    }
  }

  /**
   * Fails with a hint if a restore into this directory is incomplete or still runs: this store
   * would begin an empty one.
   */
  void requireNotHalfRestored() throws IOException {
    if (Files.isDirectory(path) && !Files.exists(engine()) && InPlaceDirectory.isUnfinished(path)) {
      throw new LodestoneException(
          "a restore into " + path + " is not complete",
          "run it again, or wait for it to finish; to start an empty store, delete the"
              + " directory's contents");
    }
  }

  Path engine() {
    return path.resolve("store");
  }

  Path raft() {
    return path.resolve("raft");
  }

  /** The Raft log that a member had begun before it remained alone. It is not used. */
  Path abandonedRaft() {
    return path.resolve("raft.abandoned");
  }

  Path members() {
    return path.resolve("members");
  }

  Path warmUp() {
    return path.resolve("warm-up");
  }

  Path snapshots() {
    return path.resolve("snapshots");
  }
}
