package io.lodestone.restore.repair;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.systemd.RepairUnit;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.FileOwners;
import io.lodestone.restore.root.Workspace;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.swap.DataSwap;
import io.lodestone.restore.swap.Volumes;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A member's directories with its {@link RepairJournal}. A machine keeps the journal apart from the
 * data, so that it outlives them. A container has only the data's volume. Confined to one thread.
 */
final class RepairSite {
  private static final String ASIDE = DataSwap.PREFIX + "auto-";

  private final Machine machine;
  private final Installation installation;
  private final Scheduler time;
  private RepairJournal journal = RepairJournal.EMPTY;

  /** Whether a start script may erase the data directory, and takes any file in it for data. */
  private final boolean scripted;

  RepairSite(Machine machine, Installation installation, Scheduler time, boolean scripted) {
    this.scripted = scripted;
    this.machine = machine;
    this.installation = installation;
    this.time = time;
  }

  boolean isContainer() {
    return Platforms.of(installation).hasOnlyDataVolume();
  }

  DataPlace place() {
    return DataPlace.inUse(machine, installation);
  }

  Path emptyMarker() {
    return place().data().resolve(RepairDecision.EMPTY_MARKER);
  }

  Scheduler time() {
    return time;
  }

  Instant now() {
    return time.now();
  }

  /** Returns where a file or folder of the repair lies on the data's volume. */
  private Path onVolume(String name) {
    return DataSwap.besideOrIn(
        place().data(),
        name,
        scripted && DataSwap.canMoveOutOf(machine, installation.dataDirectory()));
  }

  private Path journalFile() {
    return isContainer()
        ? onVolume(DataSwap.PREFIX + "journal.json")
        : machine.resolve(
            StateDirectory.PATH + "/repair-" + installation.member().name() + ".json");
  }

  AdvisoryFile<StartHistory> starts() {
    String name =
        isContainer() ? DataSwap.PREFIX + "starts" : "starts-" + installation.member().name();
    return new AdvisoryFile<>(journalFile().resolveSibling(name + ".json"), StartHistory.class);
  }

  /** They are kept off the data's volume, which may be full or not mounted. */
  AdvisoryFile<Refusals> refusals() {
    String path =
        isContainer()
            ? System.getProperty("java.io.tmpdir")
                + "/lodestone-repair-"
                + Integer.toHexString(installation.dataDirectory().hashCode())
            : RepairUnit.RUNTIME_DIRECTORY + installation.member().name();
    return new AdvisoryFile<>(machine.resolve(path + ".json"), Refusals.class);
  }

  /** Returns the quoted command that shows why etcd has ended. */
  String logCommand() {
    return isContainer()
        ? "'kubectl logs --previous " + machine.hostName() + "' or 'docker logs'"
        : "'" + installation.member().logCommand() + "'";
  }

  RecoveryRemedy rejoinRemedy() {
    return isContainer() ? RecoveryRemedy.REJOIN_POD : RecoveryRemedy.REJOIN;
  }

  /** Returns a note whose subject is this member. */
  RepairNote note(String predicate) {
    return new RepairNote(
        now(),
        "member "
            + installation.name().orElseThrow()
            + " on "
            + machine.hostName()
            + " "
            + predicate);
  }

  void load() throws IOException {
    journal = RepairJournal.read(journalFile());
  }

  RepairJournal journal() {
    return journal;
  }

  void save(RepairJournal next) throws IOException {
    next.write(journalFile());
    journal = next;
  }

  /**
   * Records a start on these data. A rejoined member has no database yet, so the known members
   * stay.
   */
  void recordStart(DataCondition data) throws IOException {
    if (!Platforms.of(installation).checksEveryStart()) {
      // A recovery by hand may change the cluster before the next check, so these facts would
      // mislead it.
      recordRunning();
      return;
    }
    List<MemberList.Entry> members = membersOf(data);
    recordStart(
        Optional.of(
            new RepairJournal.Seen(
                now(), data.clusterId().value(), data.appliedIndex(), data.revision(), members)));
  }

  private void recordStart(Optional<RepairJournal.Seen> seen) throws IOException {
    Map<String, String> volumes = new HashMap<>();
    for (String directory : directories()) {
      volumes.put(directory, new Volumes(machine).mountPointOf(directory));
    }
    save(journal.started(volumes, seen));
  }

  /** Records that a running member has data, which cannot be read safely. */
  void recordRunning() throws IOException {
    if (journal.seen().isEmpty() || !Platforms.of(installation).checksEveryStart()) {
      recordStart(Optional.of(new RepairJournal.Seen(now(), 0, 0, 0, List.of())));
    }
  }

  /** Leaves a container's volume empty, as a restore into it expects. */
  void recordEmptyStart() throws IOException {
    if (!isContainer()) {
      recordStart(Optional.empty());
    }
  }

  /** Returns the members in the data, or else those at the last start. */
  List<MemberList.Entry> membersOf(DataCondition data) {
    return data.members().isEmpty()
        ? journal.seen().map(RepairJournal.Seen::members).orElse(List.of())
        : data.members().stream().map(MemberList.Entry::of).toList();
  }

  private List<String> directories() {
    String member = Path.of(installation.dataDirectory(), "member").normalize().toString();
    return List.of(member + "/snap", installation.walDirectory().orElse(member + "/wal"));
  }

  /** Fails with a hint if the member's data may be intact somewhere else. */
  void requireVolumes() throws IOException {
    Map<String, String> recorded = journal.mountPoints();
    if (journal.seen().isPresent()
        && !recorded.isEmpty()
        && !recorded.keySet().containsAll(directories())) {
      throw new LodestoneException(
          "at the last start, the member's data were in " + String.join(" and ", recorded.keySet()),
          "correct etcd's settings, or move the data");
    }
    Volumes volumes = new Volumes(machine);
    for (String directory : directories()) {
      volumes.requireMounted(directory, Optional.ofNullable(recorded.get(directory)));
    }
    if (isContainer()) {
      volumes.requireOnlyPlaceOnVolume(installation.dataDirectory());
    }
  }

  /** Fails with a hint if a swap that is not ours, such as the operator's, has moved the data. */
  void requireNoOtherSwap() throws IOException {
    for (Path aside : asides(DataSwap.PREFIX, isContainer())) {
      // The folders of earlier releases record no progress.
      if (!aside.getFileName().toString().startsWith(ASIDE)
          && swap(aside).progress() != DataReplacement.Progress.NONE
          && swap(aside).isHalfDone()) {
        throw new LodestoneException(
            "an unfinished recovery has moved the data to " + place().data().relativize(aside),
            "finish or undo that recovery");
      }
    }
  }

  long keptCopies() throws IOException {
    long copies = 0;
    for (Path aside : asides(ASIDE, scripted)) {
      copies += swap(aside).hasMovedData() ? 1 : 0;
    }
    return copies;
  }

  private List<Path> asides(String prefix, boolean alsoBeside) throws IOException {
    Path data = place().data();
    List<Path> entries = new ArrayList<>();
    if (!Files.notExists(data)) {
      entries.addAll(InPlaceDirectory.content(data));
    }
    if (alsoBeside && Files.isReadable(DurableFiles.parent(data))) {
      entries.addAll(InPlaceDirectory.content(DurableFiles.parent(data)));
    }
    return entries.stream()
        .filter(entry -> entry.getFileName().toString().startsWith(prefix))
        .filter(Files::isDirectory)
        .toList();
  }

  /** Makes a directory on the data's volume, the only large one that a container has. */
  Workspace createScratch() throws IOException {
    FileOwners.createDataDirectory(place().data(), installation.user());
    return Workspace.temporary(place().data(), DataSwap.PREFIX + "scratch");
  }

  /**
   * Records an attempt before it changes anything, and returns its swap.
   *
   * @param outcome what will have been done and lost, as a sentence
   */
  DataReplacement begin(DataCondition data, ClusterId clusterId, String outcome)
      throws IOException {
    FileOwners.createDataDirectory(place().data(), installation.user());
    String aside = DataSwap.unusedAside(ASIDE, machine, installation, now());
    DataReplacement swap = swap(onVolume(aside));
    Path old =
        Path.of(installation.dataDirectory())
            .resolve(place().data().relativize(swap.oldData()).toString())
            .normalize();
    String text =
        "was repaired, because "
            + data.detail()
            + ". "
            + outcome
            + (data.state() == DataCondition.State.MISSING ? "" : ". Its old data are in " + old);
    save(journal.attempting(aside, clusterId.value(), note(text)));
    return swap;
  }

  /** Adds a warning to the report of the attempt that has begun. */
  void addToReport(ClusterId clusterId, String warning) throws IOException {
    RepairJournal.Attempt attempt = journal.attempt().orElseThrow();
    RepairNote note =
        new RepairNote(attempt.note().at(), attempt.note().text() + ". Warning: " + warning);
    save(journal.attempting(attempt.aside(), clusterId.value(), note));
  }

  /** Returns the swap of the attempt that has not been reported. */
  Optional<DataReplacement> attemptedSwap() {
    return journal.attempt().map(attempt -> swap(onVolume(attempt.aside())));
  }

  private DataReplacement swap(Path folder) {
    return DataReplacement.of(
            machine, installation, folder.getFileName().toString(), Optional.empty())
        .in(folder);
  }
}
