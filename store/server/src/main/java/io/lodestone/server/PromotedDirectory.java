package io.lodestone.server;

import io.lodestone.api.LodestoneException;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.rocks.DirectoryLock;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.server.cluster.MembersFile;
import io.lodestone.server.cluster.MembersFile.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Turns the data directory of a running replica into that of a store, without copying. Immutable.
 *
 * <p>The file {@code members} decides: with it the directory is a store's, without it a replica's.
 * Before that file, {@link #commit} writes {@code promotion}, a {@link PromotionRecord}, and makes
 * {@code store} a link to the replica's engine, since RocksDB cannot be moved while it is open. The
 * next start puts the engine in the link's place, and deletes the replica's files. Each of its
 * steps can be repeated after a crash.
 */
@NullMarked
public final class PromotedDirectory {
  private static final String BASES = "bases";
  private static final List<String> OF_REPLICA =
      List.of(BASES, "spool", "source", "standby", "revision-floor");

  private final DataDirectory dataDir;
  private final Path record;
  private final Path formerLink;

  public PromotedDirectory(Path root) {
    this.dataDir = new DataDirectory(root);
    this.record = root.resolve("promotion");
    this.formerLink = root.resolve("promotion.link");
  }

  /** Returns whether the directory is a store's. */
  public boolean isStore() {
    return Files.exists(dataDir.members());
  }

  /** Fails with a hint if the directory is a replica's: a store would begin empty beside it. */
  void requireNotOfReplica() {
    if (!isStore() && Files.isDirectory(dataDir.path().resolve(BASES))) {
      throw new LodestoneException(
          dataDir.path() + " holds a replica that has not been promoted",
          "start it with 'lodestone replica', then run 'lodestone replica promote'");
    }
  }

  /** Makes the directory a store's. When this returns, that is on disk. */
  void commit(Path engine, Stored self, PromotionRecord promotion) throws IOException {
    promotion.write(record);
    Files.deleteIfExists(dataDir.engine());
    Files.createSymbolicLink(dataDir.engine(), dataDir.path().relativize(engine));
    DurableFiles.syncDirectory(dataDir.path());
    new MembersFile(dataDir.members()).write(self);
  }

  /** Finishes a promotion, if the last process has made one. Fails if that process still runs. */
  void finish() throws IOException {
    if (!isStore() || !Files.exists(record)) {
      return;
    }
    DirectoryLock lock = DirectoryLock.take(dataDir.path().resolve(BASES));
    try (lock) {
      moveEngine();
      promoteEngine();
    }
    for (String name : OF_REPLICA) {
      DurableFiles.deleteTree(dataDir.path().resolve(name));
    }
    Files.delete(record);
    DurableFiles.syncDirectory(dataDir.path());
  }

  private void moveEngine() throws IOException {
    if (Files.isSymbolicLink(dataDir.engine())) {
      DurableFiles.publish(dataDir.engine(), formerLink);
    }
    if (Files.isSymbolicLink(formerLink)) {
      if (!Files.exists(dataDir.engine())) {
        DurableFiles.publish(
            dataDir.path().resolve(Files.readSymbolicLink(formerLink)), dataDir.engine());
      }
      Files.delete(formerLink);
    }
  }

  /** A member that has got a Raft log has taken writes, so its engine is promoted already. */
  private void promoteEngine() throws IOException {
    if (Files.exists(dataDir.raft())) {
      return;
    }
    try (Engine engine = Engine.open(dataDir.engine(), EngineOptions.DEFAULT)) {
      PromotionRecord.read(record).applyTo(engine);
    }
  }
}
