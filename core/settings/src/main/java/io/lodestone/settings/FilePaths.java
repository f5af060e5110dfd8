package io.lodestone.settings;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Parses paths of files and directories in options and settings files. Refuses a path with a {@code
 * ~} or a variable that no shell has expanded, unless a file of that name exists. Stateless.
 */
public final class FilePaths {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}]*}|^\\$[A-Z_]{2,}$");

  private FilePaths() {}

  /** Parses a path. One that the file system cannot have is refused with a hint. */
  public static Path parse(String text) {
    if (text.isBlank()) {
      throw new InvalidConfigException(
          "'" + text + "' is not a path", "specify a file or a directory");
    }
    try {
      Path path = Path.of(text);
      requireExpanded(path);
      return path;
    } catch (InvalidPathException e) {
      throw new InvalidConfigException(
          "'" + text + "' is not a valid path: " + e.getReason(),
          "correct it; non-ASCII characters need a locale such as LC_ALL=C.UTF-8",
          e);
    }
  }

  /**
   * Refuses {@code ~} and variables that were not expanded. Shells expand them only at the
   * beginning of a word, and settings files not at all. A folder of that name would be created in
   * the working directory.
   */
  private static void requireExpanded(Path path) {
    for (int i = 1; i <= path.getNameCount(); i++) {
      String name = path.getName(i - 1).toString();
      boolean home = i == 1 && !path.isAbsolute() && name.equals("~");
      if ((home || VARIABLE.matcher(name).find()) && !Files.exists(upTo(path, i))) {
        throw new InvalidConfigException(
            "'" + path + "' contains " + name + ", which is not expanded here",
            "write the full path");
      }
    }
  }

  private static Path upTo(Path path, int names) {
    Path begin = path.subpath(0, names);
    return path.isAbsolute() ? path.getRoot().resolve(begin) : begin;
  }
}
