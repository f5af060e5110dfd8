package io.lodestone.backup.files;

import com.google.common.collect.Comparators;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.client.Endpoint;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.files.EnabledUnitsNote;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.kept.AgentFiles;
import io.lodestone.restore.machine.kept.KeptUnits;
import io.lodestone.restore.machine.kept.LostFiles;
import io.lodestone.restore.state.StateDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a machine's files whenever they have changed. A file that is gone stays in the set if it
 * is one of the {@link LostFiles}. Thread-safe.
 */
public final class FileKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(FileKeeper.class);

  /** How often the files are looked at. */
  public static final Duration INTERVAL = Duration.ofMinutes(1);

  private static final Duration RECORD_INTERVAL = Duration.ofHours(6);

  private final Machine machine;
  private final FileSelection selection;
  private final List<String> endpoints;
  private final String host;
  private final Clock clock;
  private volatile Instant lastRecorded = Instant.EPOCH;

  /**
   * @param root where the machine's {@code /} is seen
   * @param cluster the endpoints that tell the backed-up cluster from others on the machine
   */
  public FileKeeper(
      Path root, FileSelection selection, List<Endpoint> cluster, String host, Clock clock) {
    this.endpoints = cluster.stream().map(Endpoint::toString).toList();
    this.machine = new Machine(root, host, Optional.empty());
    this.selection = selection;
    this.host = host;
    this.clock = clock;
  }

  /** Compares the files with the newest set, and stores them if they differ. */
  public void keep(FileSets sets) throws IOException {
    sets.requireKeyset();

    boolean wasRecovering = isRecovering();
    MachineFiles present = MachineFiles.read(machine, selection, endpoints);
    if (wasRecovering || isRecovering()) {
      LOG.atWarn().addKeyValue("host", host).log("keeping no files until the recovery has ended");
      return;
    }
    NavigableMap<String, KeptFile> files = present.files();
    NavigableMap<String, FileSetNotes.Link> links = present.links();
    Optional<FileSet> newest = newest(sets);
    List<KeptFile> before = newest.map(FileSet::files).orElse(List.of());
    Set<String> lost =
        lostFiles(
            machine,
            FileSetNotes.without(before).stream()
                .filter(file -> !present.isOfOtherCluster(file))
                .toList(),
            files.values());
    FileSetNotes earlier = FileSetNotes.in(before);
    for (KeptFile file : FileSetNotes.without(before)) {
      if (lost.stream().anyMatch(path -> Path.of(path).startsWith(file.path()))
          || selection.paths().stream().anyMatch(path -> path.startsWith(file.path()))) {
        if (files.putIfAbsent(file.path(), file) == null) {
          earlier
              .linkTarget(file.path())
              .ifPresent(
                  target -> links.put(file.path(), new FileSetNotes.Link(file.path(), target)));
        }
      }
    }
    requireFound(files);
    EnabledUnitsNote enabled =
        KeptUnits.noteEnabled(machine, files.keySet(), EnabledUnitsNote.in(before));
    if (!enabled.units().isEmpty()) {
      files.put(EnabledUnitsNote.PATH, enabled.toFile());
    }
    FileSetNotes notes = new FileSetNotes(List.copyOf(links.values()));
    if (!notes.equals(FileSetNotes.NONE)) {
      files.put(FileSetNotes.PATH, notes.toFile());
    }
    usedFiles(present).forEach(note -> files.put(note.path(), note));
    if (!List.copyOf(files.values()).equals(before)) {
      // A clock that went back must not hide the new set behind an older one.
      Instant least = newest.map(set -> set.at().plusMillis(1)).orElse(Instant.EPOCH);
      sets.add(
          host, new FileSet(Comparators.max(clock.instant(), least), List.copyOf(files.values())));
      LOG.atInfo().addKeyValue("host", host).addKeyValue("files", files.size()).log("kept files");
    }
    recordCheckIfDue(sets);
  }

  /** Records what the machine uses, so that a reader can name what the set lacks. */
  private List<KeptFile> usedFiles(MachineFiles present) throws IOException {
    UsedFilesNote used = UsedFilesNote.NONE;
    Set<String> ofAgent = new TreeSet<>();
    try {
      MachineFiles known =
          selection.known() ? present : MachineFiles.read(machine, FileSelection.KNOWN, endpoints);
      if (selection.known() || known.hasMember()) {
        used = known.used();
        ofAgent.addAll(AgentFiles.usedOn(machine, endpoints));
      }
    } catch (FileSystemException | LodestoneException e) {
      // The files that were selected must still be stored.
      LOG.atDebug().setCause(e).log("cannot tell all that this machine uses");
    }
    used.files().stream().filter(AgentFiles::includes).forEach(ofAgent::add);
    List<String> ofMember =
        used.files().stream().filter(path -> !AgentFiles.includes(path)).toList();
    ofMember.forEach(ofAgent::remove);
    // Whoever lists a part of a large folder has chosen what is needed of it.
    List<String> tooLarge =
        used.tooLarge().stream()
            .filter(
                large ->
                    selection.paths().stream()
                        .noneMatch(
                            path -> path.startsWith(large) || Path.of(large).startsWith(path)))
            .toList();
    return Map.of(
            UsedFilesNote.PATH, new UsedFilesNote(ofMember, tooLarge),
            UsedFilesNote.AGENT_PATH, new UsedFilesNote(List.copyOf(ofAgent), List.of()))
        .entrySet()
        .stream()
        .filter(note -> !note.getValue().equals(UsedFilesNote.NONE))
        .map(note -> note.getValue().toFile(note.getKey()))
        .toList();
  }

  /** Lets a reader tell unchanged files from an agent that has stopped, or cannot read them. */
  private void recordCheckIfDue(FileSets sets) {
    Instant now = clock.instant();
    if (Duration.between(lastRecorded, now).abs().compareTo(RECORD_INTERVAL) >= 0) {
      OptionalWrites.tryWrite(
          "the check of the kept files",
          LOG::warn,
          () -> {
            sets.recordCheck(host, now);
            lastRecorded = now;
          });
    }
  }

  /** Returns whether the newest set has the machine's files as they are now. */
  public boolean isUpToDate(FileSets sets) throws IOException {
    Optional<FileSet> newest = newest(sets);
    return newest.isPresent()
        && MachineFiles.read(machine, selection, endpoints).files().values().stream()
            .filter(file -> file.contentBase64().isPresent())
            .allMatch(newest.get().files()::contains);
  }

  /** A recovery moves manifests away, and a set without them could not bring the machine back. */
  private boolean isRecovering() throws IOException {
    try {
      return StateDirectory.isChanging(machine);
    } catch (CorruptDataException | UnsupportedFormatException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("ignoring a recovery's journal");
      return false;
    }
  }

  private Optional<FileSet> newest(FileSets sets) throws IOException {
    try {
      return sets.at(host, Instant.MAX);
    } catch (CorruptDataException | TruncatedDataException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("the backed-up files are damaged; backing them up again");
      return Optional.empty();
    }
  }

  private static Set<String> lostFiles(
      Machine machine, List<KeptFile> earlier, Collection<KeptFile> present) throws IOException {
    try {
      return LostFiles.among(machine, earlier, present);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while looking for lost files", e);
    }
  }

  private void requireFound(Map<String, KeptFile> files) {
    for (Path path : selection.paths()) {
      if (!files.containsKey(path.toString())) {
        throw new LodestoneException(
            "there is no file to back up at " + path,
            "check the path, and that this user can read it");
      }
    }
    if (files.isEmpty()) {
      throw new LodestoneException(
          "this machine has no files of a known distribution",
          "run the backup on a member's machine, or list the files");
    }
  }

  /**
   * Runs {@code task} on a thread of its own after {@code delay}, and then every {@link #INTERVAL}.
   * The caller shuts the result down.
   */
  public static ScheduledExecutorService repeat(Duration delay, Runnable task) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Threads.daemons("file-keeper"));
    PeriodicTasks.withFixedDelay(timer, delay, INTERVAL, task);
    return timer;
  }

  /** Like {@link #keep}, but logs a failure, since the backup of the data must go on. */
  public void tryToKeep(FileSets sets) {
    try {
      keep(sets);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      LOG.atError()
          .addKeyValue("reason", FailureText.of(e))
          .log("cannot back up the machine's files; retrying in a minute");
    }
  }
}
