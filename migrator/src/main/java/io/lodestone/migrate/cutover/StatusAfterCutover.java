package io.lodestone.migrate.cutover;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Deadline;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.leases.LeaseGuard;
import io.lodestone.migrate.run.RunContext;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the destination's revision in the status up to date after the cutover, when clients write
 * there and nothing is replayed. Confined to the migration's thread.
 */
final class StatusAfterCutover {
  private static final Logger log = LoggerFactory.getLogger(StatusAfterCutover.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final RunContext run;
  private final LeaseGuard guard;
  private Deadline due;

  StatusAfterCutover(RunContext run, LeaseGuard guard) {
    this.run = run;
    this.guard = guard;
    this.due = run.scheduler().deadlineAfter(INTERVAL);
  }

  /** Leaves the destination to the clients' first requests. */
  void postpone() {
    due = run.scheduler().deadlineAfter(INTERVAL);
  }

  void refreshIfDue() {
    if (due.hasPassed()) {
      refresh(run.tracker().phase());
    }
  }

  /** Leaves the status as it is, with its time, if the destination does not answer. */
  void refresh(Phase phase) {
    try {
      long reached = run.destination().revision();
      long ofSource = run.tracker().stage().awaitsReturn() ? reached : run.cutoverRevision();
      run.tracker()
          .store(
              new MigrationStatus(
                  run.scheduler().now(),
                  phase,
                  ofSource,
                  reached,
                  0,
                  0,
                  guard.activeLeases(),
                  false));
    } catch (LodestoneException e) {
      log.atDebug().addKeyValue("reason", FailureText.reason(e)).log("cannot refresh the status");
    }
    postpone();
  }
}
