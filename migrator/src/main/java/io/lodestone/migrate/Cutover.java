package io.lodestone.migrate;

import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Switches the clients to the destination. Once the cutover has begun, the source refuses writes
 * whatever happens, since some clients may have moved. If a run dies, the next one can repeat the
 * cutover.
 */
final class Cutover {
  private static final long TICK_MILLIS = 100;

  private final MigrationContext migration;
  private final RunningDestination destination;
  private final MigrationOptions options;
  private final MigrationStateTracker tracker;
  private final StatusAfterCutover status;

  Cutover(MigrationContext migration, RunningDestination destination) {
    this.migration = migration;
    this.destination = destination;
    this.options = migration.options();
    this.tracker = migration.tracker();
    this.status = new StatusAfterCutover(migration.destination(), tracker);
  }

  StatusAfterCutover status() {
    return status;
  }

  /** Whether an earlier run has done all of it. */
  private boolean isOver() {
    return tracker.journal().state().phase().equals(Optional.of(Phase.REVERSE_SYNC));
  }

  /** When this returns, writers wait no longer. */
  void switchClients() throws IOException, InterruptedException {
    status.begin(destination.leases());
    if (isOver()) {
      return;
    }
    tracker.enter(Phase.CUTOVER);
    if (tracker.journal().last(Event.OPENED).isEmpty()) {
      migration.clients().toDestination();
      tracker.journal().record(Event.OPENED, Map.of());
    }
    tracker.opened(options.leaseGrace());
  }

  /** Waits for the leases' grace period and the last comparison, after the clients have moved. */
  void complete() throws IOException, InterruptedException {
    if (isOver()) {
      return;
    }
    long graceEnd = System.nanoTime() + options.leaseGrace().toNanos();
    awaitTick(); // The clients' first requests should not compete with the comparison's snapshots.
    try (LateComparison comparison = LateComparison.start(migration)) {
      await(graceEnd);
      destination.releaseLeases();
      while (!comparison.isDone()) {
        awaitTick();
      }
      comparison.finish();
    }
  }

  private void awaitTick() throws IOException, InterruptedException {
    await(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS));
  }

  private void await(long end) throws IOException, InterruptedException {
    while (System.nanoTime() - end < 0) {
      tracker.checkStopRequest();
      status.refreshIfDue();
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      TimeUnit.MILLISECONDS.sleep(Math.max(1, Math.min(TICK_MILLIS, leftMillis)));
    }
  }
}
