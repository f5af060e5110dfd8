package io.lodestone.migrate.cutover;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.run.MigrationStateTracker;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the destination's revision in the status up to date after the cutover, when clients write
 * there and nothing is replayed. Confined to the migration's thread.
 */
final class StatusAfterCutover {
  private static final Logger log = LoggerFactory.getLogger(StatusAfterCutover.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final EtcdConnection destination;
  private final MigrationStateTracker tracker;
  private int leases;
  private long dueNanos;

  StatusAfterCutover(EtcdConnection destination, MigrationStateTracker tracker) {
    this.destination = destination;
    this.tracker = tracker;
  }

  /** Must be called at the cutover, with the number of the destination's leases. */
  void begin(int leaseCount) {
    leases = leaseCount;
    dueNanos = System.nanoTime() + INTERVAL.toNanos();
  }

  void refreshIfDue() throws IOException {
    if (System.nanoTime() - dueNanos >= 0) {
      refresh(tracker.phase(), tracker.journal().state().finalRevision().orElseThrow());
    }
  }

  /** Leaves the status as it is, with its time, if the destination does not answer. */
  void refresh(Phase phase, long sourceRevision) throws IOException {
    try {
      long reached = destination.revision();
      tracker.store(
          new MigrationStatus(Instant.now(), phase, sourceRevision, reached, 0, 0, leases, false));
    } catch (LodestoneException e) {
      log.atDebug().addKeyValue("reason", FailureText.reason(e)).log("cannot refresh the status");
    }
    dueNanos = System.nanoTime() + INTERVAL.toNanos();
  }
}
