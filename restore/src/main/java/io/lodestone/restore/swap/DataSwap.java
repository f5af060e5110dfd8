package io.lodestone.restore.swap;

import io.lodestone.etcdfile.member.MemberDataCheck;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.root.Draft;
import io.lodestone.restore.root.FileOwners;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The renames by which a {@link DataReplacement} exchanges the content of one directory. Every move
 * may be repeated, and none replaces any data. Immutable.
 *
 * @param folder for the old and new data; usually inside the directory, which may be a mount point
 * @param isData selects the entries of the directory that belong to the member's data
 * @param guarded whether the folder is inside a WAL directory, which etcd must never find without a
 *     log or a {@link MemberDataCheck#WAL_GUARD}
 */
public record DataSwap(Path directory, Path folder, Predicate<String> isData, boolean guarded) {
  public static final String PREFIX = "lodestone-recover-";

  /** What etcd, k3s and RKE2 keep of a member. Other files of the directory stay. */
  private static final Set<String> ETCD_DATA = Set.of("member", "proxy", "tombstone");

  /** The names in a directory of data or logs, by which it is told from its neighbours. */
  private static final Pattern MEMBER_FILES =
      Pattern.compile(
          "member|proxy|tombstone|name|member_id|new_member_envs|lost\\+found|lodestone[-.].*|.*\\.(wal|tmp|broken)");

  /** The names in the folder of a swap, before its data are installed. */
  private static final Pattern OWN_FILES =
      Pattern.compile("(new|old|undone|displaced|staged|lodestone)([-.].*)?");

  public static DataSwap ofEtcd(Path directory, String aside) {
    return new DataSwap(directory, directory.resolve(aside), ETCD_DATA::contains, false);
  }

  /** For a directory that has nothing but data. */
  public static DataSwap ofAll(Path directory, String aside) {
    return new DataSwap(directory, directory.resolve(aside), name -> true, false);
  }

  /** Returns that of a member's data directory, then that of its log's if it has its own. */
  public static List<DataSwap> of(Machine machine, Installation installation, String aside) {
    Path directory = machine.resolve(installation.dataDirectory());
    DataSwap data =
        Platforms.of(installation).usesStoreFormat()
            ? ofAll(directory, aside)
            : ofEtcd(directory, aside);
    return installation
        .walDirectory()
        .map(
            wal ->
                List.of(data, ofLog(machine.resolve(wal), aside, () -> canMoveOutOf(machine, wal))))
        .orElse(List.of(data));
  }

  /**
   * etcd deletes all of a WAL directory that has no log, so the copies lie beside it if they can.
   *
   * @param canMoveOut whether the place beside the directory is writable, and on its volume
   */
  public static DataSwap ofLog(Path directory, String aside, BooleanSupplier canMoveOut) {
    Path beside = directory.resolveSibling(directory.getFileName() + "." + aside);
    Path inside = directory.resolve(aside);
    boolean outside =
        Files.exists(beside) || (Files.notExists(inside) && canMoveOut.getAsBoolean());
    return new DataSwap(directory, outside ? beside : inside, name -> true, !outside);
  }

  /**
   * Returns where a file or folder of ours goes if a start script may erase the data directory:
   * beside that directory. One that an earlier run has made stays where it is.
   *
   * @param possible whether the place beside the directory is writable, and on its volume
   */
  public static Path besideOrIn(Path directory, String name, boolean possible) {
    Path beside = directory.resolveSibling(name);
    Path inside = directory.resolve(name);
    return possible && (Files.exists(beside) || Files.notExists(inside)) ? beside : inside;
  }

  public DataSwap withFolder(Path other) {
    return new DataSwap(directory, other, isData, guarded);
  }

  public static boolean canMoveOutOf(Machine machine, String path) {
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
  public static String unusedAside(Machine machine, Installation installation, Instant time) {
    return unusedAside(PREFIX, machine, installation, time);
  }

  public static String unusedAside(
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
  public List<Path> dataIn(Path folder) throws IOException {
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
  public Path staged() {
    return folder().resolve("new");
  }

  public Path old() {
    return folder().resolve("old");
  }

  /** Creates the directory if it is lost, and removes what an interrupted restore has written. */
  public void prepare(Optional<String> user) throws IOException {
    FileOwners.createDataDirectory(directory, user);
    giveDirectoryTo(user);
    RootFiles.deleteTree(staged());
    RootFiles.createDirectories(folder());
    updateGuard();
  }

  /** etcd must be able to write to its directory, which may be a fresh volume or another disk. */
  private void giveDirectoryTo(Optional<String> user) throws IOException {
    Optional<FileOwners.Owner> member = FileOwners.ofMember(directory, user);
    if (member.isPresent()
        && !Files.getPosixFilePermissions(directory).contains(PosixFilePermission.GROUP_WRITE)) {
      FileOwners.giveFolder(directory, member.get(), MEMBER_FILES.asMatchPredicate());
    }
  }

  /** Gives the new data to the member, and makes them the staged ones. */
  public void finishStaging(Draft written, Optional<String> user) throws IOException {
    Optional<FileOwners.Owner> owner = FileOwners.ofNewData(directory, dataIn(directory), user);
    if (owner.isPresent()) {
      FileOwners.giveTree(written.path(), owner.get());
    }
    written.publish();
    if (owner.isPresent()) {
      FileOwners.giveFolder(folder(), owner.get(), OWN_FILES.asMatchPredicate());
    }
    RootFiles.syncDirectory(folder());
    RootFiles.syncDirectory(DurableFiles.parent(folder()));
  }

  /** Deletes the restored data, and their folder unless it has any others. */
  public void discardStaged() throws IOException {
    Draft.discard(staged());
    RootFiles.deleteTree(staged());
    for (Path emptied : List.of(old(), folder())) {
      if (Files.isDirectory(emptied) && InPlaceDirectory.content(emptied).isEmpty()) {
        RootFiles.deleteTree(emptied);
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
      RootFiles.deleteIfExists(directory.resolve(MemberDataCheck.WAL_GUARD));
    }
  }

  private void placeGuard() throws IOException {
    if (guarded) {
      RootFiles.replace(directory.resolve(MemberDataCheck.WAL_GUARD), "");
    }
  }

  public void setOldAside() throws IOException {
    moveOut(old());
  }

  public void installStaged() throws IOException {
    moveIn(staged());
  }

  public void setNewAside() throws IOException {
    moveOut(folder().resolve("undone"));
  }

  public void bringOldBack() throws IOException {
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
      RootFiles.createDirectories(DurableFiles.parent(to));
      RootFiles.moveDurably(from, to);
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
    RootFiles.createDirectories(to);
    placeGuard();
    for (Path entry : InPlaceDirectory.content(from)) {
      String name = entry.getFileName().toString();
      if (!isMemberData(name)) {
        continue;
      }
      Path target = to.resolve(name);
      if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        Path displaced = RootFiles.createTempDirectory(folder(), "displaced-").resolve(name);
        RootFiles.move(intoUse ? target : entry, displaced);
      }
      if (Files.exists(entry, LinkOption.NOFOLLOW_LINKS)) {
        RootFiles.move(entry, target);
      }
    }
    for (Path changed : List.of(to, folder(), from)) {
      RootFiles.syncDirectory(changed);
    }
    updateGuard();
  }
}
