package io.lodestone.migrate.follow;

import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.lockstep.HistorySynthesisCost;
import io.lodestone.migrate.lockstep.HistorySynthesisListener;
import io.lodestone.migrate.run.MigrationStateTracker;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the progress of a {@code HistorySynthesizer}, which writes the source's history to a
 * running destination. Meanwhile, also ends the migration if somebody asks to stop or abort it.
 */
public final class HistorySynthesisProgress implements HistorySynthesisListener {
  private static final Logger log = LoggerFactory.getLogger(HistorySynthesisProgress.class);
  private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final double NANOS = 1e9;

  private final EtcdConnection destination;
  private final boolean wholeHistory;
  private final MigrationStateTracker tracker;
  private long begunNanos;
  private long reportedNanos;
  private long begunAt = -1;

  /**
   * @param wholeHistory whether the destination's complete history is synthesized
   */
  public HistorySynthesisProgress(
      EtcdConnection destination, boolean wholeHistory, MigrationStateTracker tracker) {
    this.destination = destination;
    this.wholeHistory = wholeHistory;
    this.tracker = tracker;
  }

  @Override
  public void begins(HistorySynthesisCost cost) throws IOException {
    log.atInfo()
        .addKeyValue("transactions", cost.transactions())
        .addKeyValue("inOrder", cost.ordered())
        .addKeyValue("estimatedSeconds", cost.estimate().toSeconds())
        .log("rebuilding the source's state on the destination with synthesized revisions");
    if (wholeHistory) {
      tracker
          .journal()
          .record(Event.FORGING, Map.of("destination", destination.clusterId().toString()));
    }
    begunAt = -1;
  }

  @Override
  public void at(long revision, long target) throws IOException {
    tracker.checkRequests();
    long now = System.nanoTime();
    if (begunAt < 0) {
      begunAt = revision;
      begunNanos = now;
      reportedNanos = now;
    }
    if (now - reportedNanos >= REPORT_NANOS) {
      reportedNanos = now;
      tracker.publish(status(revision, target, now));
    }
  }

  private MigrationStatus status(long revision, long target, long now) throws IOException {
    // The source is not measured meanwhile, so its last figures stand.
    Optional<MigrationStatus> last = tracker.lastStatus();
    double rate = (revision - begunAt) * NANOS / Math.max(1, now - begunNanos);
    return new MigrationStatus(
        Instant.now(),
        tracker.phase(),
        target,
        revision,
        rate,
        last.map(MigrationStatus::writtenPerSecond).orElse(0.0),
        last.map(MigrationStatus::leases).orElse(0),
        false);
  }
}
