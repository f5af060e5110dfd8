package io.lodestone.server;

import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PartialTarget;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes a revision stream as the data directory of a store. The store becomes the only member of a
 * new cluster. Its first start determines the ids of the member and the cluster. Members and alarms
 * of the source are left out.
 *
 * <p>The directory is built next to its destination and appears there atomically at {@link
 * #commit}, which can be called only once. If the destination exists already, such as the root of a
 * volume, it is kept. Then the new content is built inside it and appears there atomically.
 * Confined to one thread.
 */
public final class DataDirectorySink implements RevisionSink {
  private final Path target;
  private final boolean inPlace;
  private final ScratchDirectory scratch;
  private final Path temporary;
  private final EngineSink engine;

  /** Fails with a hint if {@code target} is not empty. Its parent directory must exist. */
  public DataDirectorySink(Path target, StoreImportOptions rules) throws IOException {
    InPlaceDirectory.requireFree(target);
    this.target = target;
    this.inPlace = Files.isDirectory(target);
    this.scratch =
        inPlace
            ? InPlaceDirectory.begin(target)
            : ScratchDirectory.create(DurableFiles.parent(target), PartialTarget.purpose(target));
    try {
      this.temporary = PrivateFiles.createDirectory(scratch.path().resolve("new"));
      this.engine = new EngineSink(new DataDirectory(temporary).engine(), rules);
    } catch (IOException | RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  @Override
  public void accept(StreamItem item) throws IOException {
    if (!(item instanceof MemberState || item instanceof AlarmState)) {
      engine.accept(item);
    }
  }

  @Override
  public long commit() throws IOException {
    long complete = engine.commit();
    if (inPlace) {
      Path built = new DataDirectory(temporary).engine();
      InPlaceDirectory.giveToOwner(target, built);
      InPlaceDirectory.publish(built, new DataDirectory(target).engine());
    } else {
      DurableFiles.publish(temporary, target);
    }
    return complete;
  }

  @Override
  public void close() throws IOException {
    try (scratch) {
      engine.close();
    }
  }
}
