package io.lodestone.restore.recover;

import io.lodestone.etcdfile.member.MemberDataCheck;
import io.lodestone.restore.machine.BitnamiScripts;
import io.lodestone.restore.machine.FileOwners;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.repair.Volumes;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The renames by which a {@link DataReplacement} exchanges the content of one directory. Every move
 * may be repeated, and none replaces any data. Immutable.
 *
 * @param folder for the old and new data; usually inside the directory, which may be a mount point
 * @param isData selects the entries of the directory that belong to the member's data
 * @param guarded whether the folder is inside a WAL directory, which etcd must never find without a
 *     log or a {@link MemberDataCheck#WAL_GUARD}
 */
record DataSwap(Path directory, Path folder, Predicate<String> isData, boolean guarded) {
  static final String PREFIX = "lodestone-recover-";

  /** What etcd, k3s and RKE2 keep of a member. Other files of the directory stay. */
  private static final Set<String> ETCD_DATA = Set.of("member", "proxy", "tombstone");

  static DataSwap ofEtcd(Path directory, String aside) {
    return new DataSwap(directory, directory.resolve(aside), ETCD_DATA::contains, false);
  }

  /** For a directory that has nothing but data. */
  static DataSwap ofAll(Path directory, String aside) {
    return new DataSwap(directory, directory.resolve(aside), name -> true, false);
  }

  /** Returns that of a member's data directory, then that of its log's if it has its own. */
  static List<DataSwap> of(Machine machine, Installation installation, String aside) {
    Path directory = machine.resolve(installation.dataDirectory());
    DataSwap data =
        installation.platform().usesStoreFormat()
            ? ofAll(directory, aside)
            : ofEtcd(directory, aside);
    return installation
        .walDirectory()
        .map(wal -> List.of(data, ofLog(machine, wal, aside)))
        .orElse(List.of(data));
  }

  /**
   * etcd deletes all of a WAL directory that has no log, so the copies lie beside it if they can.
   */
  private static DataSwap ofLog(Machine machine, String wal, String aside) {
    Path directory = machine.resolve(wal);
    Path beside = directory.resolveSibling(directory.getFileName() + "." + aside);
    Path inside = directory.resolve(aside);
    boolean outside =
        Files.exists(beside) || (Files.notExists(inside) && canMoveOutOf(machine, wal));
    return new DataSwap(directory, outside ? beside : inside, name -> true, !outside);
  }

  /**
   * Returns where a file or folder of ours goes if a start script may erase the data directory:
   * beside that directory. One that an earlier run has made stays where it is.
   *
   * @param possible whether the place beside the directory is writable, and on its volume
   */
  static Path besideOrIn(Path directory, String name, boolean possible) {
    Path beside = directory.resolveSibling(name);
    Path inside = directory.resolve(name);
    return possible && (Files.exists(beside) || Files.notExists(inside)) ? beside : inside;
  }

  DataSwap withFolder(Path other) {
    return new DataSwap(directory, other, isData, guarded);
  }

  static boolean canMoveOutOf(Machine machine, String path) {
    Path directory = machine.resolve(path);
    Path parent = DurableFiles.parent(directory);
    if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
      return true;
    }
    Volumes volumes = new Volumes(machine);
    try {
      return !Files.isSymbolicLink(directory)
          && Files.isWritable(parent)
          && volumes
              .mountPointOf(path)
              .equals(volumes.mountPointOf(DurableFiles.parent(Path.of(path)).toString()))
          && Files.getAttribute(directory, "unix:dev")
              .equals(Files.getAttribute(parent, "unix:dev"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Names the directory for the old and new data of a run that begins at this time. A clock that
   * was set back must not lead to the directory of an earlier run.
   */
  static String unusedAside(Machine machine, Installation installation, Instant time) {
    return unusedAside(PREFIX, machine, installation, time);
  }

  static String unusedAside(
      String prefix, Machine machine, Installation installation, Instant time) {
    DateTimeFormatter format =
        DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    Path directory = machine.resolve(installation.dataDirectory());
    Instant named = time;
    while (Files.exists(besideOrIn(directory, prefix + format.format(named), true))) {
      named = named.plusMillis(1);
    }
    return prefix + format.format(named);
  }

  /** Returns the member's entries in the directory, or in one of the folders with a copy. */
  List<Path> dataIn(Path folder) throws IOException {
    return Files.isDirectory(folder)
        ? InPlaceDirectory.content(folder).stream()
            .filter(entry -> isMemberData(entry.getFileName().toString()))
            .toList()
        : List.of();
  }

  private boolean isMemberData(String name) {
    return !name.startsWith(PREFIX) && isData.test(name);
  }

  /** Where the restored data wait. */
  Path staged() {
    return folder().resolve("new");
  }

  Path old() {
    return folder().resolve("old");
  }

  /** Creates the directory if it is lost, and removes what an interrupted restore has written. */
  void prepare(Optional<String> user) throws IOException {
    FileOwners.createDataDirectory(directory, user);
    DurableFiles.deleteTree(staged());
    PrivateFiles.createDirectories(folder());
    updateGuard();
  }

  void finishStaging(Optional<String> user) throws IOException {
    // After a kill, the folder may have its owner already, while the data were written again.
    for (Path tree : List.of(staged(), folder())) {
      if (Files.exists(tree)) {
        FileOwners.giveToMember(tree, directory, dataIn(directory), user);
      }
    }
    DurableFiles.syncDirectory(folder());
    DurableFiles.syncDirectory(DurableFiles.parent(folder()));
  }

  /** Deletes the restored data, and their folder unless it has any others. */
  void discardStaged() throws IOException {
    DurableFiles.deleteTree(staged());
    for (Path emptied : List.of(old(), folder())) {
      if (Files.isDirectory(emptied) && InPlaceDirectory.content(emptied).isEmpty()) {
        DurableFiles.deleteTree(emptied);
      }
    }
    updateGuard();
  }

  /** Leaves a guard exactly if the directory has the folder of a swap, and no log. */
  private void updateGuard() throws IOException {
    if (!guarded || !Files.isDirectory(directory)) {
      return;
    }
    List<String> names =
        InPlaceDirectory.content(directory).stream()
            .map(entry -> entry.getFileName().toString())
            .filter(name -> !name.equals(MemberDataCheck.WAL_GUARD))
            .toList();
    if (names.stream().anyMatch(name -> name.startsWith(PREFIX))
        && names.stream().noneMatch(name -> name.endsWith(".wal"))) {
      placeGuard();
    } else {
      Files.deleteIfExists(directory.resolve(MemberDataCheck.WAL_GUARD));
    }
  }

  private void placeGuard() throws IOException {
    if (guarded) {
      DurableFiles.replace(directory.resolve(MemberDataCheck.WAL_GUARD), "");
    }
  }

  void setOldAside() throws IOException {
    moveOut(old());
  }

  void installStaged() throws IOException {
    moveIn(staged());
  }

  void setNewAside() throws IOException {
    moveOut(folder().resolve("undone"));
  }

  void bringOldBack() throws IOException {
    moveIn(old());
  }

  /** Markers leave after the data and arrive before them, so data in use always have their own. */
  private void moveOut(Path copy) throws IOException {
    moveAll(directory, copy, false);
    for (Path marker : BitnamiScripts.markers(directory)) {
      moveMarker(marker, copy.resolve(marker.getFileName()));
    }
  }

  private void moveIn(Path copy) throws IOException {
    for (Path marker : BitnamiScripts.markers(directory)) {
      moveMarker(copy.resolve(marker.getFileName()), marker);
    }
    moveAll(copy, directory, true);
  }

  private static void moveMarker(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      PrivateFiles.createDirectories(DurableFiles.parent(to));
      Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
      DurableFiles.syncDirectory(DurableFiles.parent(to));
      DurableFiles.syncDirectory(DurableFiles.parent(from));
    }
  }

  /**
   * A name is taken only if the member was started on an empty directory in between, as after a
   * reboot. What it made then is moved out of the way.
   */
  private void moveAll(Path from, Path to, boolean intoUse) throws IOException {
    if (!Files.isDirectory(from)) {
      return;
    }
    PrivateFiles.createDirectories(to);
    placeGuard();
    for (Path entry : InPlaceDirectory.content(from)) {
      String name = entry.getFileName().toString();
      if (!isMemberData(name)) {
        continue;
      }
      Path target = to.resolve(name);
      if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        Path displaced = Files.createTempDirectory(folder(), "displaced-").resolve(name);
        Files.move(intoUse ? target : entry, displaced, StandardCopyOption.ATOMIC_MOVE);
      }
      if (Files.exists(entry, LinkOption.NOFOLLOW_LINKS)) {
        Files.move(entry, target, StandardCopyOption.ATOMIC_MOVE);
      }
    }
    for (Path changed : List.of(to, folder(), from)) {
      DurableFiles.syncDirectory(changed);
    }
    updateGuard();
  }
}
