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
import java.util.function.Predicate;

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
  private Optional<KnownFiles> known = Optional.empty();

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

  /** Whether a file of an earlier set certainly belongs only to another cluster. */
  boolean isOfOtherCluster(KeptFile earlier) {
    return known
        .filter(found -> found.hasMember() && found.isOfOtherCluster(Path.of(earlier.path())))
        .isPresent();
  }

  /** Reads the files of the cluster with these client URLs. */
  static MachineFiles read(Path root, FileSelection selection, List<String> endpoints)
      throws IOException {
    MachineFiles machine = new MachineFiles(root);
    if (selection.known()) {
      KnownFiles known =
          KnownFiles.on(new Machine(root, ThisHost.name(), Optional.empty()), endpoints);
      machine.known = Optional.of(known);
      for (Path path : known.paths()) {
        machine.addTree(path, 0, known::isOfOtherCluster);
      }
    }
    // A unit names its environment file, and that names the certificates.
    for (int round = 0; round < 2; round++) {
      for (Path named :
          machine.files.values().stream()
              .flatMap(file -> FileReferences.in(file).stream())
              .map(reference -> Path.of(reference.path()))
              .toList()) {
        if (Files.isRegularFile(below(root, named))) {
          machine.addTree(named, 0, any -> false);
        }
      }
    }
    for (Path path : selection.paths()) {
      machine.addTree(path, 0, any -> false);
    }
    return machine;
  }

  static Path below(Path root, Path absolute) {
    return root.resolve(absolute.toString().substring(1));
  }

  private void addTree(Path path, int level, Predicate<Path> skipped) throws IOException {
    Path place = below(root, path);
    if (Files.isRegularFile(place) && !files.containsKey(path.toString())) {
      add(path, Optional.of(content(place)));
      for (Path parent = path.getParent(); parent != null; parent = parent.getParent()) {
        add(parent, Optional.empty());
      }
    } else if (Files.isDirectory(place) && level < MOST_LEVELS) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(place)) {
        for (Path entry : entries) {
          Path child = path.resolve(entry.getFileName().toString());
          if (!skipped.test(child)) {
            addTree(child, level + 1, skipped);
          }
        }
      }
    }
    if (Files.isSymbolicLink(place) && level < MOST_LEVELS) {
      Path target = path.resolveSibling(Files.readSymbolicLink(place)).normalize();
      // A package's own files come back with the package.
      if (!target.startsWith("/lib")
          && !target.startsWith("/usr/lib")
          && !files.containsKey(target.toString())) {
        addTree(target, level + 1, skipped);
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
