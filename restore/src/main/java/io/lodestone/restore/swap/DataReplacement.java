package io.lodestone.restore.swap;

import com.google.common.io.Closer;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.root.Draft;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Replaces the data of a member that is stopped, and keeps the old data in a folder in or beside
 * its data directory. Recoveries, rejoins and the operator all swap data by this class. It records
 * its progress in that folder, so after a kill at any step, another one with the same name
 * continues.
 *
 * <p>It holds the member's file locks while it moves data. So it fails if the member runs, also in
 * another container, and a member that starts meanwhile finds its log locked. Immutable.
 */
public final class DataReplacement {
  /** What is done for certain, in order. Each but the first is recorded by an empty file. */
  public enum Progress {
    NONE(""),
    /** The new data are complete. Old data may have been moved. */
    STAGED("staged"),
    SET_ASIDE("set-aside"),
    INSTALLED("installed"),
    /** The place is free for the old data. */
    NEW_SET_ASIDE("new-set-aside"),
    REVERTED("reverted");

    private final String marker;

    Progress(String marker) {
      this.marker = marker;
    }

    public boolean isBefore(Progress other) {
      return compareTo(other) < 0;
    }
  }

  /** That of the data directory, then that of the log's if it has its own. */
  private final List<DataSwap> swaps;

  private final Progress recordedElsewhere;

  private DataReplacement(List<DataSwap> swaps, Progress recordedElsewhere) {
    this.swaps = swaps;
    this.recordedElsewhere = recordedElsewhere;
  }

  /** Writes the new data. */
  @FunctionalInterface
  public interface Writer {
    /**
     * The directories do not exist yet. If they stay so, the member is left without data. Their
     * paths may be valid only in this process.
     */
    void writeTo(DataPlace staged) throws IOException, InterruptedException;
  }

  /**
   * Describes the replacement of a member of etcd.
   *
   * @param name tells this replacement from all others of the directory
   */
  public static DataReplacement ofEtcd(Path dataDirectory, String name) {
    return new DataReplacement(
        List.of(DataSwap.ofEtcd(dataDirectory, folder(name))), Progress.NONE);
  }

  /** The same for a Lodestone store. */
  public static DataReplacement ofStore(Path dataDirectory, String name) {
    return new DataReplacement(List.of(DataSwap.ofAll(dataDirectory, folder(name))), Progress.NONE);
  }

  /**
   * Returns the replacement that a journal describes.
   *
   * @param recordedElsewhere how far the swap had come according to a journal of version 1
   */
  public static DataReplacement of(
      Machine machine,
      Installation installation,
      String aside,
      Optional<Progress> recordedElsewhere) {
    return new DataReplacement(
        DataSwap.of(machine, installation, aside), recordedElsewhere.orElse(Progress.NONE));
  }

  /**
   * Keeps the old data beside the data directory, where no start script erases them, if that place
   * is writable and in this volume.
   */
  public DataReplacement keepingOldDataOn(Path volume) {
    DataSwap data = swaps.get(0);
    return in(
        DataSwap.besideOrIn(data.directory(), folderName(), canMoveOut(data.directory(), volume)));
  }

  /** Also replaces the log of a member that has this {@code --wal-dir}, in that volume. */
  public DataReplacement withLogIn(Path walDirectory, Path volume) {
    DataSwap log =
        DataSwap.ofLog(walDirectory, folderName(), () -> canMoveOut(walDirectory, volume));
    return new DataReplacement(List.of(swaps.get(0), log), recordedElsewhere);
  }

  private String folderName() {
    return swaps.get(0).folder().getFileName().toString();
  }

  private static boolean canMoveOut(Path directory, Path volume) {
    Path parent = DurableFiles.parent(directory);
    return parent.startsWith(volume)
        && !Files.isSymbolicLink(directory)
        && (Files.notExists(parent) || Files.isWritable(parent));
  }

  /** Uses this folder for the old and new content of the data directory. */
  public DataReplacement in(Path folder) {
    List<DataSwap> moved = new ArrayList<>(swaps);
    moved.set(0, swaps.get(0).withFolder(folder));
    return new DataReplacement(moved, recordedElsewhere);
  }

  /** Returns where this replacement puts the old data. */
  public Path oldData() {
    return swaps.get(0).old();
  }

  /** Returns where the old data will be by default, relative to the data directory. */
  public static Path oldData(String name) {
    return DataSwap.ofAll(Path.of(""), folder(name)).old();
  }

  private static String folder(String name) {
    return DataSwap.PREFIX + name;
  }

  /** Moves nothing before the new data are complete. Fails with a hint if the member runs. */
  public void run(Writer writer) throws IOException, InterruptedException {
    stage(writer);
    install();
  }

  /** Deletes staged data, so that others can be staged. Fails once the swap has begun. */
  public void unstage() throws IOException {
    if (Progress.STAGED.isBefore(progress()) || hasMovedData()) {
      throw new LodestoneException(
          "the old data were already moved to " + oldData(), "complete the replacement");
    }
    discardStaged();
  }

  /** Has the new data written, unless they are staged already. They outlast a crash. */
  public void stage(Writer writer) throws IOException, InterruptedException {
    stage(Optional.empty(), writer);
  }

  /**
   * Has the new data written beside the present ones, which stay in use.
   *
   * @param user who gets the new data, and the directory if it is lost
   */
  public void stage(Optional<String> user, Writer writer) throws IOException, InterruptedException {
    if (progress().isBefore(Progress.STAGED)) {
      for (DataSwap swap : swaps) {
        swap.prepare(user);
      }
      try (Closer closer = Closer.create()) {
        List<Draft> drafts = new ArrayList<>();
        for (DataSwap swap : swaps) {
          drafts.add(closer.register(Draft.of(swap.staged())));
        }
        write(writer, drafts);
        for (int index = 0; index < swaps.size(); index++) {
          swaps.get(index).finishStaging(drafts.get(index), user);
        }
      }
      record(Progress.STAGED);
    }
  }

  private static void write(Writer writer, List<Draft> drafts)
      throws IOException, InterruptedException {
    try {
      writer.writeTo(DataPlace.of(drafts.stream().map(Draft::path).toList()));
    } catch (IOException e) {
      IOException explained = e;
      for (Draft draft : drafts) {
        explained = draft.explain(explained);
      }
      throw explained;
    }
  }

  /** Puts the old data aside, and the staged ones in their place. */
  public void install() throws IOException {
    Progress progress = recordedProgress();
    if (progress.isBefore(Progress.STAGED)) {
      throw new LodestoneException(
          "the restored data in " + swaps.get(0).staged() + " are gone", "run the command again");
    }
    if (!progress.isBefore(Progress.INSTALLED)) {
      return;
    }
    try (DataLocks locks = new DataLocks()) {
      hold(locks, DataSwap::staged);
      if (progress.isBefore(Progress.SET_ASIDE)) {
        move(locks, DataSwap::setOldAside);
        record(Progress.SET_ASIDE);
      }
      move(locks, DataSwap::installStaged);
      record(Progress.INSTALLED);
    }
  }

  /** Puts the new data aside and the old ones back, however far the replacement has come. */
  public void revert() throws IOException {
    Progress progress = progress();
    if (progress == Progress.REVERTED) {
      return;
    }
    if (progress.isBefore(Progress.SET_ASIDE) && !hasMovedData()) {
      discardStaged();
      return;
    }
    try (DataLocks locks = new DataLocks()) {
      hold(locks, DataSwap::old);
      // Until the old data are all aside, what is in place is old too.
      if (progress == Progress.SET_ASIDE || progress == Progress.INSTALLED) {
        move(locks, DataSwap::setNewAside);
        record(Progress.NEW_SET_ASIDE);
      }
      move(locks, DataSwap::bringOldBack);
      record(Progress.REVERTED);
    }
  }

  /**
   * Takes back a replacement that is not installed, and deletes its new data. Does nothing if
   * somebody has put other data in the place of the old ones.
   */
  public void abandon() throws IOException {
    if (!isHalfDone() || hasEmptyPlace()) {
      revert();
      discardStaged();
    }
  }

  /** Whether the data directory, or that of the log, has no data in use. */
  public boolean hasEmptyPlace() throws IOException {
    for (DataSwap swap : swaps) {
      if (swap.dataIn(swap.directory()).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private void discardStaged() throws IOException {
    RootFiles.deleteIfExists(marker(Progress.STAGED));
    for (DataSwap swap : swaps) {
      swap.discardStaged();
    }
  }

  private interface Move {
    void on(DataSwap swap) throws IOException;
  }

  /** Locks what is in place now, since a member may have been started on the emptied directory. */
  private void move(DataLocks locks, Move move) throws IOException {
    hold(locks, DataSwap::directory);
    for (DataSwap swap : swaps) {
      move.on(swap);
    }
  }

  private void hold(DataLocks locks, Function<DataSwap, Path> folder) throws IOException {
    for (DataSwap swap : swaps) {
      locks.hold(swap.dataIn(folder.apply(swap)));
    }
  }

  /** Whether a kill has left the member with neither all of its old data nor all of the new. */
  public boolean isHalfDone() throws IOException {
    return switch (progress()) {
      case NONE, STAGED -> hasMovedData();
      case SET_ASIDE, NEW_SET_ASIDE -> true;
      case INSTALLED, REVERTED -> false;
    };
  }

  public boolean hasMovedData() throws IOException {
    for (DataSwap swap : swaps) {
      if (!swap.dataIn(swap.old()).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Returns where the data from before this replacement are now. */
  public DataPlace oldPlace() throws IOException {
    Progress progress = progress();
    List<Path> folders = new ArrayList<>();
    for (DataSwap swap : swaps) {
      boolean aside =
          progress == Progress.SET_ASIDE
              || progress == Progress.INSTALLED
              || !swap.dataIn(swap.old()).isEmpty();
      folders.add(aside ? swap.old() : swap.directory());
    }
    return DataPlace.of(folders);
  }

  /** A kill can come between the last move and its record, and a reboot then starts the member. */
  public Progress progress() throws IOException {
    Progress recorded = recordedProgress();
    return recorded == Progress.SET_ASIDE && isAllStagedInPlace() ? Progress.INSTALLED : recorded;
  }

  private boolean isAllStagedInPlace() throws IOException {
    for (DataSwap swap : swaps) {
      if (!swap.dataIn(swap.staged()).isEmpty() || swap.dataIn(swap.directory()).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Makes an installation durable that a kill has left without its record. Moves nothing. */
  public void confirmInstalled() throws IOException {
    if (recordedProgress() == Progress.SET_ASIDE) {
      for (DataSwap swap : swaps) {
        swap.installStaged(); // Nothing is left to move, so this only syncs the directories.
      }
      record(Progress.INSTALLED);
    }
  }

  private Progress recordedProgress() throws IOException {
    Progress reached = recordedElsewhere;
    for (Progress step : Progress.values()) {
      if (reached.isBefore(step) && isRecorded(step)) {
        reached = step;
      }
    }
    return reached;
  }

  private boolean isRecorded(Progress step) throws IOException {
    try {
      // Files.exists would take a folder that may not be read for one that is missing.
      return Files.readAttributes(marker(step), BasicFileAttributes.class).isRegularFile();
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  private void record(Progress step) throws IOException {
    RootFiles.createDirectories(swaps.get(0).folder());
    RootFiles.replace(marker(step), "");
  }

  private Path marker(Progress step) {
    return swaps.get(0).folder().resolve(step.marker);
  }
}
