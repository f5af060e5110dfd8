package io.lodestone.migrate.control;

import io.lodestone.api.Consent;
import io.lodestone.api.FailureText;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.LiveSide;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.clients.ClientSwitches;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.directory.Shortfalls;
import io.lodestone.migrate.journal.Lifecycle;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Carries out the operator's commands: by a request to the process that runs the migration, or in
 * this process if there is none. {@code Migration} documents them. {@link #stop} may be called from
 * any thread.
 */
public final class MigrationControl {
  private final MigrationOptions options;
  private final ClientSwitches clients;
  private final Supplier<Backend> backends;
  private final MigrationDirectory directory;
  private final Scheduler scheduler;
  private final LocalControl local;
  private final RemoteControl remote;
  private volatile boolean stopped;
  private volatile Consent consent = Consent.NONE;

  /**
   * @param clients has the migration's options
   * @param backends opens the connections of one command
   */
  public MigrationControl(
      ClientSwitches clients,
      MigrationListener listener,
      Supplier<Backend> backends,
      Scheduler scheduler) {
    this.options = clients.options();
    this.clients = clients;
    this.backends = backends;
    this.directory = new MigrationDirectory(options.directory(), scheduler);
    this.scheduler = scheduler;
    this.local = new LocalControl(clients, listener, backends, scheduler);
    this.remote =
        new RemoteControl(directory, listener, options.settings().leaseGrace(), scheduler);
  }

  public List<PreflightCheck> plan() throws IOException, InterruptedException {
    try (Backend backend = backends.get()) {
      Optional<PreflightCheck> problem =
          new StartChecks(options, directory, backend, scheduler).findProblem();
      // After such a problem, the hints of the method's checks could destroy data.
      return problem.isPresent() ? List.of(problem.get()) : backend.plan(options);
    }
  }

  public void run() throws IOException, InterruptedException {
    local.run(options.settings().cutoverWhenSteady());
  }

  /** Sets the harms that the following commands accept. */
  public void accept(Consent given) {
    consent = given;
    local.accept(given);
  }

  public void stop() {
    stopped = true;
    local.stop();
  }

  public void cutOver() throws IOException, InterruptedException {
    if (!tryRequest(MigrationRequest.CUTOVER)) {
      local.run(true);
    }
  }

  /** Asks another process. Returns false if none runs the migration. */
  public boolean tryRequest(MigrationRequest request) throws IOException, InterruptedException {
    return remote.tryRequest(request, consent, () -> stopped);
  }

  public void abort() throws IOException, InterruptedException {
    if (!StateChecks.checkAborted(stage())) {
      boolean unused = tryRequest(MigrationRequest.ABORT);
    }
    if (!StateChecks.checkAborted(stage())) {
      local.abort();
    }
  }

  /**
   * Takes the cutover back.
   *
   * @param request {@code ROLLBACK} or {@code MERGE}
   */
  public void rollBack(MigrationRequest request) throws IOException, InterruptedException {
    if (!hasRollbackCommandFailed()) {
      if (!LostJournal.isBlank(directory.entriesIfBegun())) {
        StateChecks.requirePossible(request, stage());
      }
      if (stage().isBeforeCutover() || !tryRequest(request)) {
        local.carryOut(request);
      }
    }
    // The other process may have no rollback command, or its command may have failed.
    if (directory.entries().stream()
        .noneMatch(entry -> clients.fingerprint().equals(entry.facts().get("switch")))) {
      sendClientsBack();
    }
  }

  private void sendClientsBack() throws IOException, InterruptedException {
    try {
      clients.toSource();
    } catch (IOException | RuntimeException e) {
      try {
        directory.recordRollbackCommand(Optional.of(FailureText.reason(e)));
      } catch (IOException notRecorded) {
        e.addSuppressed(notRecorded);
      }
      throw e;
    }
    if (directory.failedRollbackCommand().isPresent()) {
      directory.recordRollbackCommand(Optional.empty());
    }
  }

  private boolean hasRollbackCommandFailed() throws IOException {
    return Shortfalls.failedRollbackCommand(directory.entriesIfBegun()).isPresent()
        || directory.failedRollbackCommand().isPresent();
  }

  /**
   * Ends the migration.
   *
   * @param request {@code FINISH} or {@code FORCE_FINISH}
   */
  public void finish(MigrationRequest request) throws IOException, InterruptedException {
    if (!tryRequest(request)) {
      boolean meantToKeepDestination = Lifecycle.allows(stage(), Lifecycle.Step.CUT_OVER);
      local.carryOut(request);
      if (meantToKeepDestination && stage() == Stage.ROLLED_BACK) {
        throw StateChecks.outdatedFinish();
      }
    }
    Position ended = Position.of(directory.entries());
    if (options.retiresSource() && !ended.retired() && ended.stage() == Stage.DONE) {
      clients.retireSource(); // The other process was started without these options.
    }
  }

  public LiveSide findLiveSide() throws InterruptedException {
    try (Backend backend = backends.get()) {
      return LostJournal.findLiveSide(options, backend).side();
    }
  }

  private Stage stage() throws IOException {
    return Position.of(directory.entriesIfBegun()).stage();
  }
}
