package io.lodestone.backup.files;

import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Says which files of a machine are kept. Immutable.
 *
 * @param known whether those are kept that the known distributions need, as far as they exist
 * @param paths further files, and directories with all that is in them
 */
public record FileSelection(boolean known, List<Path> paths) {
  public static final FileSelection NONE = new FileSelection(false, List.of());

  /** The files of whatever distribution runs on the machine. */
  public static final FileSelection KNOWN = new FileSelection(true, List.of());

  private static final String AUTO = "auto";

  public FileSelection {
    paths = List.copyOf(paths);
  }

  /** Reads one entry of a list: {@code auto}, or an absolute path. */
  public static FileSelection parse(String entry) {
    if (entry.strip().equalsIgnoreCase(AUTO)) {
      return KNOWN;
    }
    Path path = FilePaths.parse(entry.strip());
    if (!path.isAbsolute()) {
      throw new InvalidConfigException(
          "'" + entry + "' is neither auto nor an absolute path",
          "use the path to which a recovery should restore it");
    }
    return new FileSelection(false, List.of(path.normalize()));
  }

  /** Returns the files of both. */
  public FileSelection and(FileSelection other) {
    return new FileSelection(
        known || other.known, Stream.concat(paths.stream(), other.paths.stream()).toList());
  }

  public boolean isEmpty() {
    return equals(NONE);
  }
}
