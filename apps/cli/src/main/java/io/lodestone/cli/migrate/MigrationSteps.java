package io.lodestone.cli.migrate;

import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.journal.Phase;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Shows the steps of {@code migrate run} and {@code cutover} at a terminal, and the next command
 * when it pauses. Confined to the migration's thread.
 */
@NullMarked
final class MigrationSteps implements MigrationListener, AutoCloseable {
  private final PrintWriter err;
  private final Set<Phase> shown = EnumSet.noneOf(Phase.class);
  private Optional<ProgressDisplay> bar = Optional.empty();

  MigrationSteps(PrintWriter err) {
    this.err = err;
  }

  /** Without a terminal, returns a listener that only logs, and has no bar to close. */
  MigrationListener orLog() {
    return ProgressDisplay.isShown() ? this : new MigrationProgress();
  }

  @Override
  public void entered(Phase phase) {
    close();
    // Each new member catches up and is compared. After a pause, a repeated phase is a new attempt.
    if (phase == Phase.STEADY || phase == Phase.REVERSE_SYNC) {
      shown.clear();
    }
    if (shown.add(phase)) {
      describe(phase).ifPresent(this::print);
    }
  }

  /** Phases that take only milliseconds get no line. */
  private static Optional<String> describe(Phase phase) {
    return Optional.ofNullable(
        switch (phase) {
          case PREFLIGHT -> "checking both sides";
          case SEED -> "preparing the destination";
          case CATCH_UP -> "catching up with the source";
          case STEADY -> "the destination has caught up";
          case FENCE -> "stopping writes at the source";
          case LATE_SEED -> "completing the destination's data";
          case CONSISTENCY_CHECK -> "comparing both sides";
          case CUTOVER -> "cutting over";
          case REVERSE_SYNC -> "the cutover is complete, and can still be rolled back";
          case AWAIT_CLIENTS -> "waiting for clients to leave the source";
          case REMOVE_MEMBERS -> "removing the old members";
          case WATCH_SOURCE, DRAIN, ALIGN, HANDOVER, DONE -> null;
        });
  }

  @Override
  public void progress(MigrationStatus status) {
    if (status.phase() == Phase.CATCH_UP) {
      ProgressDisplay display = bar.orElseGet(() -> ProgressDisplay.of("migrate", " revisions", 1));
      bar = Optional.of(display);
      display.at(status.destinationRevision(), status.sourceRevision());
    }
  }

  @Override
  public void opened(Duration leaseGrace) {
    print("the destination takes writes, so clients can move");
  }

  @Override
  public void paused(Phase phase) {
    switch (phase) {
      case STEADY -> next("run 'lodestone migrate cutover', or 'lodestone migrate abort'");
      case REVERSE_SYNC ->
          next(
              "move the clients, then run 'lodestone migrate finish', or 'lodestone migrate rollback'");
      case AWAIT_CLIENTS -> next("move the clients that 'lodestone migrate status' lists");
      default -> { // The run goes on by itself, or has warned of a failure.
      }
    }
  }

  private void next(String advice) {
    print("next:  leave this running. In another terminal, with the same settings, " + advice);
  }

  private void print(String line) {
    err.println(line);
    err.flush();
  }

  /** Ends the progress bar. */
  @Override
  public void close() {
    bar.ifPresent(ProgressDisplay::close);
    bar = Optional.empty();
  }
}
