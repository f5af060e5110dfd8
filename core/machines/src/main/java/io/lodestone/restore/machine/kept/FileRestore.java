package io.lodestone.restore.machine.kept;

import com.google.protobuf.ByteString;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.certificates.Credentials;
import io.lodestone.restore.machine.controlplane.ControlPlane;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.os.SelinuxLabels;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Puts a machine's kept files back. Missing files are always restored. A file that differs is
 * replaced only if it is selected, and a copy of it is saved first. Every step may be repeated.
 * Immutable.
 */
public final class FileRestore {
  private static final FileTime LONG_AGO = FileTime.from(Instant.parse("2000-01-01T00:00:00Z"));

  private final Machine machine;
  private final List<KeptFile> kept;
  private final FileSetNotes notes;
  private final Predicate<String> replaces;

  /** Describes a restore that replaces the differing files whose paths match {@code replaces}. */
  public FileRestore(Machine machine, List<KeptFile> kept, Predicate<String> replaces) {
    this(machine, FileSetNotes.without(kept), FileSetNotes.in(kept), replaces);
  }

  private FileRestore(
      Machine machine, List<KeptFile> kept, FileSetNotes notes, Predicate<String> replaces) {
    this.machine = machine;
    this.kept = kept;
    this.notes = notes;
    this.replaces = replaces;
  }

  /** Returns a restore that also writes this file, in place of any other of its path. */
  public FileRestore replacing(KeptFile file) {
    List<KeptFile> files = new ArrayList<>(kept);
    files.removeIf(other -> other.path().equals(file.path()));
    files.add(file);
    return new FileRestore(machine, files, notes, replaces.or(file.path()::equals));
  }

  /**
   * The paths of the files that are not as they were kept.
   *
   * @param replaced those that differ, and are replaced
   * @param differing those that differ, and stay as they are
   * @param rewritten those that are adapted to new names and addresses
   * @param renewed those among {@code differing} that a renewal of certificates has changed
   * @param addedKeys describes the keys that are added to the API server's encryption configuration
   */
  public record Changes(
      List<String> missing,
      List<String> replaced,
      List<String> differing,
      List<String> rewritten,
      List<String> renewed,
      List<String> addedKeys) {
    public Changes(
        List<String> missing,
        List<String> replaced,
        List<String> differing,
        List<String> rewritten) {
      this(missing, replaced, differing, rewritten, List.of(), List.of());
    }

    public Changes(List<String> missing, List<String> replaced, List<String> differing) {
      this(missing, replaced, differing, List.of());
    }
  }

  public Changes changes() throws IOException {
    List<String> missing = new ArrayList<>();
    List<String> replaced = new ArrayList<>();
    List<String> differing = new ArrayList<>();
    List<String> renewed = new ArrayList<>();
    for (KeptFile file : kept) {
      if (InstallationRecord.includes(file.path())) {
        continue;
      }
      Path place = StaticPod.currentPlace(machine, file.path());
      if (file.contentBase64().isPresent() && isAbsent(place)) {
        missing.add(file.path());
      } else if (differs(file, place)) {
        (replaces.test(file.path()) ? replaced : differing).add(file.path());
        if (!replaces.test(file.path()) && Credentials.isRenewed(file, place, kept)) {
          renewed.add(file.path());
        }
      }
    }
    return new Changes(missing, replaced, differing, List.of(), renewed, List.of());
  }

  private static boolean isAbsent(Path place) {
    return Files.notExists(place, LinkOption.NOFOLLOW_LINKS);
  }

  private static boolean differs(KeptFile file, Path place) throws IOException {
    Optional<ByteString> content = file.content();
    return content.isPresent()
        && Files.isRegularFile(place)
        && (Files.size(place) != content.get().size()
            || !content.get().equals(ByteString.copyFrom(Files.readAllBytes(place))));
  }

  private boolean needsWriting(KeptFile file, Path place) throws IOException {
    return isAbsent(place) || (replaces.test(file.path()) && differs(file, place));
  }

  /** Writes them into a private tree, and returns the machine as it will be with them. */
  public Machine previewIn(Path tree) throws IOException {
    for (KeptFile file : kept) {
      Optional<ByteString> content = file.content();
      Path own = StaticPod.currentPlace(machine, file.path());
      if (content.isPresent()
          && (Files.notExists(own) || needsWriting(file, own))
          && !KeptUnits.isAlias(file, notes)) {
        Path place = Machine.below(tree, file.path());
        RootFiles.createDirectories(DurableFiles.parent(place));
        RootFiles.deleteIfExists(place);
        RootFiles.append(place, content.get().toByteArray());
      }
    }
    return machine.withPreview(tree);
  }

  /** Returns the files and directories that {@link #putBack} will write. */
  List<KeptFile> pending() throws IOException {
    List<KeptFile> pending = new ArrayList<>();
    for (KeptFile file : kept) {
      if (needsWriting(file, StaticPod.currentPlace(machine, file.path()))) {
        pending.add(file);
      }
    }
    return pending;
  }

  /** Fails with a hint if {@link #putBack} would meet another user's link. Changes nothing. */
  void requireNoForeignLink() throws IOException {
    for (KeptFile file : pending()) {
      RootFiles.requireNoForeignLink(DurableFiles.parent(machine.resolve(file.path())));
    }
  }

  /** Makes the restored files below these paths older than any copy of them in the data. */
  public void backdate(List<Path> paths) throws IOException {
    for (KeptFile file : kept) {
      Path place = machine.resolve(file.path());
      if (paths.stream().anyMatch(Path.of(file.path())::startsWith) && Files.isRegularFile(place)) {
        RootFiles.setLastModifiedTime(place, LONG_AGO);
      }
    }
  }

  /**
   * Puts them back with their owners and modes. Each appears complete, and is then on disk.
   *
   * @param saved the tree that receives the files that are replaced
   */
  public void putBack(Installation installation, Path saved)
      throws IOException, InterruptedException {
    List<KeptFile> pending = new ArrayList<>(kept);
    // Links come last, since one may name its target by another path, such as /lib for /usr/lib.
    pending.sort(Comparator.comparing(file -> notes.linkTarget(file.path()).isPresent()));
    while (!pending.isEmpty()) {
      KeptFile file =
          pending.stream().filter(one -> isReady(one, pending)).findFirst().orElse(pending.get(0));
      pending.remove(file);
      String path = ControlPlane.placeWhileStopped(installation, file.path());
      Path place = machine.resolve(path);
      if (needsWriting(file, place)) {
        if (!isAbsent(place) && isAbsent(Machine.below(saved, path))) {
          copy(place, Machine.below(saved, path));
        }
        write(file, place);
        SelinuxLabels.relabel(machine, place);
      }
    }
  }

  /** An entry comes after its directories, and a link after its target. */
  private boolean isReady(KeptFile file, List<KeptFile> pending) {
    Path path = Path.of(file.path());
    Path target = notes.linkTarget(file.path()).map(path::resolveSibling).orElse(path).normalize();
    return pending.stream()
        .map(KeptFile::path)
        .noneMatch(
            other ->
                !other.equals(file.path()) && (path.startsWith(other) || target.startsWith(other)));
  }

  /** A link whose target is missing becomes a plain file or directory. */
  private void write(KeptFile file, Path place) throws IOException {
    RootFiles.createOpenDirectories(DurableFiles.parent(place));
    Optional<Path> target = linkTarget(file, place);
    if (target.isPresent()
        && Files.exists(place.resolveSibling(target.get()))
        && (isAbsent(place) || !differs(file, place.resolveSibling(target.get())))) {
      RootFiles.installLink(place, target.get());
    } else {
      RootFiles.install(
          place,
          file.content().map(ByteString::toByteArray),
          file.owner(),
          file.group(),
          file.mode());
    }
  }

  /** On a machine in a folder, no link may lead out of that folder, to the real machine's files. */
  private Optional<Path> linkTarget(KeptFile file, Path place) throws IOException {
    Optional<String> target = notes.linkTarget(file.path());
    if (target.isEmpty() || machine.root().getParent() == null) {
      return target.map(Path::of);
    }
    Path inside =
        Machine.below(
            machine.root().toRealPath(),
            Path.of(file.path()).resolveSibling(target.get()).toString());
    return Optional.of(DurableFiles.parent(place).toRealPath().relativize(inside))
        .map(relative -> relative.toString().isEmpty() ? Path.of(".") : relative);
  }

  /** Brings back the files that {@link #putBack} has saved. The services must be stopped. */
  public static void undo(Machine machine, Path saved) throws IOException {
    if (Files.isDirectory(saved)) {
      try (Stream<Path> tree = Files.walk(saved)) {
        for (Path file :
            tree.filter(path -> !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)).toList()) {
          copy(file, machine.resolve(saved.relativize(file).toString()));
        }
      }
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    RootFiles.createDirectories(DurableFiles.parent(to));
    RootFiles.copy(from, to);
  }
}
