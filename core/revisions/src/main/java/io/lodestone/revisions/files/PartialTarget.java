package io.lodestone.revisions.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * A file or directory that is built next to its final place, and appears there in one step. It is
 * built in a {@link ScratchDirectory} named {@code <name>.partial-...}, so the next run deletes
 * what a killed one has left. Confined to one thread.
 */
@NullMarked
public final class PartialTarget implements Closeable {
  private final Path target;
  private final ScratchDirectory scratch;

  private PartialTarget(Path target, ScratchDirectory scratch) {
    this.target = target;
    this.scratch = scratch;
  }

  /** Prepares to build {@code target}, whose parent must exist. */
  public static PartialTarget of(Path target) throws IOException {
    Path parent = DurableFiles.parent(target);
    if (Files.notExists(parent)) {
      throw new NoSuchFileException(parent.toString());
    }
    return new PartialTarget(target, ScratchDirectory.create(parent, purpose(target)));
  }

  /** Returns the first part of the scratch directory's name. */
  public static String purpose(Path target) {
    return target.getFileName() + ".partial";
  }

  /** Returns where the caller has to create the file or directory. */
  public Path path() {
    return scratch.path().resolve("new");
  }

  /** Moves the result, which must be on disk, to its place. Fails if that place is taken. */
  public void publish() throws IOException {
    DurableFiles.publish(path(), target);
  }

  /** Deletes everything that was not published. */
  @Override
  public void close() throws IOException {
    scratch.close();
  }
}
