package io.lodestone.backup.files;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.restore.machine.FileReferences;
import io.lodestone.restore.machine.KnownFiles;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Base64;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the selected files of a machine once. Follows symbolic links, and records them. Confined to
 * one thread.
 */
final class MachineFiles {
  private static final int MOST_LEVELS = 16;
  private static final int PERMISSION_BITS = 07777;

  private final Path root;
  private final NavigableMap<String, KeptFile> files = new TreeMap<>();
  private final NavigableMap<String, FileSetNotes.Link> links = new TreeMap<>();
  private long bytes;

  private MachineFiles(Path root) {
    this.root = root;
  }

  /** Returns the files and their directories, by their absolute paths. */
  NavigableMap<String, KeptFile> files() {
    return new TreeMap<>(files);
  }

  /** Returns those of them that are symbolic links. */
  NavigableMap<String, FileSetNotes.Link> links() {
    return new TreeMap<>(links);
  }

  static MachineFiles read(Path root, FileSelection selection) throws IOException {
    MachineFiles machine = new MachineFiles(root);
    for (Path path :
        selection.known()
            ? KnownFiles.on(new Machine(root, ThisHost.name(), Optional.empty()))
            : List.<Path>of()) {
      machine.addTree(path, 0);
    }
    // A unit names its environment file, and that names the certificates.
    for (int round = 0; round < 2; round++) {
      for (Path named :
          machine.files.values().stream()
              .flatMap(file -> FileReferences.in(file).stream())
              .map(reference -> Path.of(reference.path()))
              .toList()) {
        if (Files.isRegularFile(below(root, named))) {
          machine.addTree(named, 0);
        }
      }
    }
    for (Path path : selection.paths()) {
      machine.addTree(path, 0);
    }
    return machine;
  }

  static Path below(Path root, Path absolute) {
    return root.resolve(absolute.toString().substring(1));
  }

  private void addTree(Path path, int level) throws IOException {
    Path place = below(root, path);
    if (Files.isRegularFile(place) && !files.containsKey(path.toString())) {
      add(path, Optional.of(content(place)));
      for (Path parent = path.getParent(); parent != null; parent = parent.getParent()) {
        add(parent, Optional.empty());
      }
    } else if (Files.isDirectory(place) && level < MOST_LEVELS) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(place)) {
        for (Path entry : entries) {
          addTree(path.resolve(entry.getFileName().toString()), level + 1);
        }
      }
    }
    if (Files.isSymbolicLink(place) && level < MOST_LEVELS) {
      Path target = path.resolveSibling(Files.readSymbolicLink(place)).normalize();
      // A package's own files come back with the package.
      if (!target.startsWith("/lib")
          && !target.startsWith("/usr/lib")
          && !files.containsKey(target.toString())) {
        addTree(target, level + 1);
      }
    }
  }

  private String content(Path file) throws IOException {
    bytes += Files.size(file);
    if (bytes > FileSets.MAX_BYTES) {
      throw new LodestoneException(
          "with " + file + ", the files to back up exceed " + (FileSets.MAX_BYTES >> 20) + " MiB",
          "keep only certificates, keys and settings");
    }
    return Base64.getEncoder().encodeToString(Files.readAllBytes(file));
  }

  private void add(Path path, Optional<String> content) throws IOException {
    Path place = below(root, path);
    if (Files.isSymbolicLink(place)) {
      links.put(
          path.toString(),
          new FileSetNotes.Link(path.toString(), Files.readSymbolicLink(place).toString()));
    }
    PosixFileAttributes attributes = Files.readAttributes(place, PosixFileAttributes.class);
    int mode = (int) Files.getAttribute(place, "unix:mode") & PERMISSION_BITS;
    files.put(
        path.toString(),
        new KeptFile(
            path.toString(),
            attributes.owner().getName(),
            attributes.group().getName(),
            mode,
            content));
  }
}
