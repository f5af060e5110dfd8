package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.mvcc.stream.StoreSource;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.server.PromotedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads the data directory of a stopped replica. The replica's copy comes as one base (a full
 * snapshot) without any changes after it. Changes nothing in the directory. Fails with a hint if
 * the directory holds no copy, or if a replica runs on it. Thread-safe.
 */
public final class ReplicaDirectorySource implements RevisionSource {
  private final Path root;

  public ReplicaDirectorySource(Path dataDir) {
    this.root = dataDir;
  }

  /** Returns the highest revision that a standby has seen beyond its copy; 0 if none. */
  @Override
  public long highestSeenRevision() throws IOException {
    return new RevisionFloor(root).read();
  }

  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    if (new PromotedDirectory(root).isStore()) {
      throw new LodestoneException(
          root + " holds a store, as after a promotion",
          "read it as the data directory of a store");
    }
    if (!Files.isDirectory(root.resolve("bases"))) {
      throw new LodestoneException(
              "there is no replica in " + root, "name the data directory of a replica")
          .remediedBy(ReplicaRemedy.DATA_DIR);
    }
    ReplicaDirectory directory = ReplicaDirectory.open(root);
    try {
      Path newest =
          directory
              .newest()
              .orElseThrow(
                  () ->
                      new LodestoneException(
                          "the replica in " + root + " has not finished its first base",
                          "restore from a backup instead"));
      return new Held(new StoreSource(newest).openAtBase(reason), directory);
    } catch (IOException | RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /** Begins with a base again, since a directory at rest has no history of changes. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    return openAtBase(Reason.INITIAL);
  }

  /** A stream that keeps the directory locked until it is closed. */
  private record Held(RevisionStream stream, ReplicaDirectory directory) implements RevisionStream {
    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
      return stream.poll(maxWait);
    }

    @Override
    public void close() throws IOException {
      try {
        stream.close();
      } finally {
        directory.close();
      }
    }
  }
}
