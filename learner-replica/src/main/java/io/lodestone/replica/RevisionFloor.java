package io.lodestone.replica;

import io.lodestone.api.CorruptDataException;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers the highest revision that a standby has seen in its repository, in any related lineage.
 * A promotion starts above it, even if the repository is unreachable by then. It is stored in the
 * file {@code revision-floor} of the data directory. Thread-safe.
 */
@NullMarked
final class RevisionFloor {
  private final Path file;

  RevisionFloor(Path dataDir) {
    this.file = dataDir.resolve("revision-floor");
  }

  /** Returns 0 if the standby has seen no revision beyond its own copy. */
  synchronized long read() throws IOException {
    if (Files.notExists(file)) {
      return 0;
    }
    try {
      return Long.parseLong(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
    } catch (NumberFormatException e) {
      throw new CorruptDataException(
          file + " does not hold a revision",
          "delete the file; a running standby writes it again",
          e);
    }
  }

  synchronized void raiseTo(long revision) throws IOException {
    if (revision > read()) {
      DurableFiles.replace(file, revision + "\n");
    }
  }
}
