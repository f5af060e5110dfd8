package io.lodestone.restore.member;

import com.google.common.collect.Comparators;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.state.StepJournal;
import io.lodestone.restore.swap.DataReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The steps by which a recovery or a rejoin replaces this machine's data, with their journal.
 *
 * <p>A stage is recorded after its work is on disk. A run that follows a kill skips the stages that
 * are recorded, and repeats the work of the next one from its beginning. So all work must be safe
 * to repeat, as the shared steps here are. Confined to one thread.
 */
public final class JournaledSteps<S extends Enum<S>, J extends StepJournal<S, J>> {
  /** Longer than the longest delay of the kubelet before it restarts a container. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(6);

  private final LockedMachine locked;
  private J journal;

  /** The work that leads to a stage. */
  public interface Work {
    void run() throws IOException, InterruptedException;
  }

  /** Continues a stored journal, or begins one that still needs a {@link #save}. */
  public JournaledSteps(LockedMachine locked, J journal) {
    this.locked = locked;
    this.journal = journal;
  }

  public J journal() {
    return journal;
  }

  /** Does the work and records its stage, unless the journal has reached that stage. */
  public void complete(S stage, Work work) throws IOException, InterruptedException {
    if (!journal.reached(stage)) {
      work.run();
      record(stage);
    }
  }

  /** Keeps a result of the current work. It is stored together with the stage of that work. */
  public void amend(J withResult) {
    journal = withResult;
  }

  /** Records a stage whose work is done, or one that only says what may happen next. */
  public void record(S stage) throws IOException {
    save(journal.at(stage, locked.time().now()));
  }

  /** When this returns, the journal is on disk. */
  public void save(J next) throws IOException {
    locked.state().write(next);
    journal = next;
  }

  /** Creates what the machine lacks to run the member. Fails with a hint if it would not start. */
  public void prepare() throws IOException, InterruptedException {
    locked.member().prepare(enabledUnits());
  }

  /** Stops the member and its dependents, before files and data are replaced. */
  public void stop() throws IOException, InterruptedException {
    if (locked.member().replacesAllFiles()) {
      locked.state().recordReplacingFiles(journal.aside());
    }
    locked.member().stop(journal.installation());
  }

  public void putFilesBack() throws IOException, InterruptedException {
    locked.member().putFilesBack(replacedFiles());
  }

  /** Has the new data written beside the present ones, unless they are there already. */
  public void stage(DataReplacement.Writer writer) throws IOException, InterruptedException {
    swap().stage(journal.installation().user(), writer);
  }

  /**
   * Enables the member's units, starts what depends on it, and waits for the API server.
   *
   * @param undoneAside in an undo, names the run whose replaced files have come back
   */
  public void startDependents(
      Optional<String> undoneAside,
      DeletedNodes deleted,
      Duration timeout,
      Consumer<Remark> remarks)
      throws IOException, InterruptedException {
    List<Path> changedFiles =
        Stream.concat(Stream.of(journal.aside()), undoneAside.stream())
            .map(locked.state()::replacedFiles)
            .toList();
    LocalMember member = locked.member();
    member.enableUnits(enabledUnits()).forEach(remarks);
    member
        .startDependents(changedFiles, deleted, Comparators.min(timeout, START_TIMEOUT))
        .forEach(remarks);
  }

  /** Takes back the units, data and files of this run, however far it has come. Starts nothing. */
  public void revert() throws IOException, InterruptedException {
    locked.member().disableUnits(journal.installation(), enabledUnits());
    // A member that still has its old data and files may run again, and be needed for a quorum.
    if (swap().isHalfDone()
        || swap().progress() == DataReplacement.Progress.INSTALLED
        || Files.exists(replacedFiles())) {
      locked.member().stop(journal.installation());
    }
    swap().revert();
    FileRestore.undo(locked.machine(), replacedFiles());
  }

  public DataReplacement swap() {
    return journal.swapOn(locked.machine());
  }

  private Path enabledUnits() {
    return locked.state().enabledUnits(journal.aside());
  }

  private Path replacedFiles() {
    return locked.state().replacedFiles(journal.aside());
  }
}
