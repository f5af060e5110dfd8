package io.lodestone.backup.files;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.kept.FileReferences;
import io.lodestone.restore.machine.kept.KnownFiles;
import io.lodestone.restore.machine.os.NamedPaths;
import io.lodestone.restore.machine.os.SmallFolders;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.root.FileContent;
import io.lodestone.restore.root.ForeignLinkException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Base64;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * Reads the selected files of a machine once. Follows symbolic links, and records them. Root
 * records only its own links, and keeps behind another user's only what that user could read.
 * Confined to one thread.
 */
final class MachineFiles {
  private static final int MOST_LEVELS = 16;
  private static final int MOST_ROUNDS = 5;

  private final Path root;
  private final NavigableMap<String, KeptFile> files = new TreeMap<>();
  private final NavigableMap<String, FileSetNotes.Link> links = new TreeMap<>();
  private final Set<String> wanted = new TreeSet<>();
  private UsedFilesNote used = UsedFilesNote.NONE;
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

  /** Returns what the cluster uses on the machine; nothing if the known files were not read. */
  UsedFilesNote used() {
    return used;
  }

  boolean hasMember() {
    return known.filter(KnownFiles::hasMember).isPresent();
  }

  /** Reads the files of the cluster with these client URLs. */
  static MachineFiles read(Machine source, FileSelection selection, List<String> endpoints)
      throws IOException {
    MachineFiles machine = new MachineFiles(source.root());
    if (selection.known()) {
      machine.addKnown(KnownFiles.on(source, endpoints));
    }
    for (Path path : selection.paths()) {
      machine.addTree(path, 0, any -> false);
    }
    return machine;
  }

  private void addKnown(KnownFiles found) throws IOException {
    known = Optional.of(found);
    for (Path path : found.paths()) {
      addTree(path, 0, found::isOfOtherCluster);
    }
    for (Path path : found.emptyDirectories()) {
      addDirectory(path);
    }
    // A unit names its environment file, and that names the certificates.
    int before = -1;
    for (int round = 0; round < MOST_ROUNDS && files.size() > before; round++) {
      before = files.size();
      for (NamedPaths.Reference named : FileReferences.among(files.values())) {
        addNamed(Path.of(named.path()), found.folders());
      }
    }
    wanted.addAll(found.runtimeFiles());
    used =
        new UsedFilesNote(
            wanted.stream().filter(path -> !InstallationRecord.includes(path)).toList(),
            found.folders().tooLarge());
  }

  private void addNamed(Path path, SmallFolders folders) throws IOException {
    if (Files.isRegularFile(below(root, path))) {
      addTree(path, 0, any -> false);
    } else {
      addDirectory(path);
      for (Path file : folders.filesIn(SmallFolders.Folder.of(path.toString()))) {
        addTree(file, 0, any -> false);
      }
    }
  }

  /** Adds a directory without its content, if it exists. */
  private void addDirectory(Path path) throws IOException {
    if (Files.isDirectory(below(root, path))) {
      addWithParents(path, false);
    }
  }

  static Path below(Path root, Path absolute) {
    return root.resolve(absolute.toString().substring(1));
  }

  private void addTree(Path path, int level, Predicate<Path> skipped) throws IOException {
    Path place = below(root, path);
    if (Files.isRegularFile(place) && !files.containsKey(path.toString())) {
      addWithParents(path, true);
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
    Optional<Path> link = FileContent.linkTarget(place);
    if (link.isPresent() && level < MOST_LEVELS) {
      Path target = path.resolveSibling(link.get()).normalize();
      // A package's own files come back with the package.
      if (!target.startsWith("/lib")
          && !target.startsWith("/usr/lib")
          && !files.containsKey(target.toString())) {
        addTree(target, level + 1, skipped);
      }
    }
  }

  private void addWithParents(Path file, boolean isFile) throws IOException {
    wanted.add(file.toString());
    try {
      for (Path path = file; path != null; path = path.getParent()) {
        add(path, isFile && path.equals(file));
      }
    } catch (ForeignLinkException e) {
      LoggerFactory.getLogger(MachineFiles.class)
          .atWarn()
          .addKeyValue("path", file)
          .addKeyValue("reason", e.getMessage())
          .addKeyValue("hint", e.hint())
          .log("not keeping a file behind another user's link");
    }
  }

  private String content(Path file, FileContent opened) throws IOException {
    byte[] content = opened.read(Math.toIntExact(FileSets.MAX_BYTES + 1L));
    bytes += content.length;
    if (bytes > FileSets.MAX_BYTES) {
      throw new LodestoneException(
          "with " + file + ", the files to back up exceed " + (FileSets.MAX_BYTES >> 20) + " MiB",
          "keep only certificates, keys and settings");
    }
    return Base64.getEncoder().encodeToString(content);
  }

  private void add(Path path, boolean isFile) throws IOException {
    Path place = below(root, path);
    try (FileContent opened = FileContent.open(place)) {
      PosixFileAttributes attributes = opened.attributes();
      files.put(
          path.toString(),
          new KeptFile(
              path.toString(),
              attributes.owner().getName(),
              attributes.group().getName(),
              opened.mode(),
              isFile ? Optional.of(content(place, opened)) : Optional.empty()));
    }
    FileContent.linkTarget(place)
        .ifPresent(
            target ->
                links.put(
                    path.toString(), new FileSetNotes.Link(path.toString(), target.toString())));
  }
}
