package io.lodestone.migrate;

import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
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

  private final RevisionReplaySink sink;
  private final ClientSwitch clients;
  private final MigrationOptions options;
  private final MigrationStateTracker tracker;
  private final StatusAfterCutover status;

  Cutover(
      RevisionReplaySink sink,
      ClientSwitch clients,
      MigrationOptions options,
      MigrationStateTracker tracker,
      StatusAfterCutover status) {
    this.status = status;
    this.sink = sink;
    this.clients = clients;
    this.options = options;
    this.tracker = tracker;
  }

  void run() throws IOException, InterruptedException {
    if (tracker.journal().state().phase().equals(Optional.of(Phase.REVERSE_SYNC))) {
      return; // an earlier run has done all of it
    }
    tracker.enter(Phase.CUTOVER);
    boolean switched =
        tracker.journal().entries().stream().anyMatch(entry -> entry.event() == Event.OPENED);
    if (!switched) {
      clients.toDestination();
      tracker.journal().record(Event.OPENED, Map.of());
    }
    tracker.opened(options.leaseGrace());
    await(System.nanoTime() + options.leaseGrace().toNanos());
    sink.releaseLeases();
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
