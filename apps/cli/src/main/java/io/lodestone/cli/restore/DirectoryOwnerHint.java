package io.lodestone.cli.restore;

import io.lodestone.api.KeyText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Tells how to give data directories that root has written to the user who runs the server. They
 * are private, and that user is unknown unless the directory existed before.
 */
@NullMarked
public final class DirectoryOwnerHint {
  private DirectoryOwnerHint() {}

  /** Returns the lines to print; none unless one of the directories belongs to root. */
  public static List<String> of(Collection<Path> directories) throws IOException {
    List<Path> ofRoot = new ArrayList<>();
    for (Path directory : directories) {
      if (belongsToRoot(directory)) {
        ofRoot.add(directory);
      }
    }
    if (ofRoot.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "hint:  only root can read the data; if the server runs as another user, first run: "
            + chown(ofRoot));
    Set<Path> closed = new TreeSet<>();
    for (Path directory : ofRoot) {
      closed.addAll(closedFoldersAbove(directory));
    }
    if (!closed.isEmpty()) {
      lines.add(
          "hint:  that user cannot enter "
              + shown(closed)
              + " either; allow that, or move the data");
    }
    return lines;
  }

  /**
   * Returns the line for a job that will create these directories, and private folders above them.
   * Empty unless it runs as root.
   */
  public static Optional<String> beforeCreating(Collection<Path> directories) {
    List<Path> created =
        directories.stream()
            .filter(Files::notExists)
            .map(DirectoryOwnerHint::highestMissing)
            .distinct()
            .toList();
    return created.isEmpty() || !"root".equals(System.getProperty("user.name"))
        ? Optional.empty()
        : Optional.of(
            "hint:  only root will be able to read the data; if the server runs as another user, run this before it starts: "
                + chown(created));
  }

  private static Path highestMissing(Path path) {
    Path parent = path.toAbsolutePath().getParent();
    return parent != null && Files.notExists(parent) ? highestMissing(parent) : path;
  }

  private static String chown(List<Path> directories) {
    return "chown -R USER: " + shown(directories);
  }

  private static boolean belongsToRoot(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        && Files.getAttribute(path, "unix:uid").equals(0);
  }

  private static List<Path> closedFoldersAbove(Path directory) throws IOException {
    List<Path> closed = new ArrayList<>();
    for (Path folder = directory.toRealPath().getParent();
        folder != null;
        folder = folder.getParent()) {
      if (belongsToRoot(folder)
          && !Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_EXECUTE)) {
        closed.add(folder);
      }
    }
    return closed;
  }

  private static String shown(Collection<Path> paths) {
    return KeyText.visible(
        paths.stream().map(RestoreTargetOptions::quoted).collect(Collectors.joining(" ")));
  }
}
