package io.lodestone.migrate;

import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps the current phase of a migration: writes the journal, calls the listener, and handles
 * requests of other processes to stop, abort or cut over.
 */
final class MigrationStateTracker {
  private static final Logger log = LoggerFactory.getLogger(MigrationStateTracker.class);

  /** These mostly take little longer than a log line, for which writers would wait. */
  private static final Set<Phase> BRIEF =
      Set.of(Phase.DRAIN, Phase.ALIGN, Phase.CONSISTENCY_CHECK, Phase.HANDOVER);

  private final Journal journal;
  private final MigrationDirectory directory;
  private final MigrationListener listener;
  private volatile Phase phase = Phase.PREFLIGHT;
  private volatile boolean stopped;

  MigrationStateTracker(Journal journal, MigrationDirectory directory, MigrationListener listener) {
    this.journal = journal;
    this.directory = directory;
    this.listener = listener;
  }

  Journal journal() {
    return journal;
  }

  /** The current phase. May be called from any thread. */
  Phase phase() {
    return phase;
  }

  void enter(Phase next) throws IOException {
    phase = next;
    Map<String, String> facts = Map.of("phase", next.name());
    if (next == Phase.CUTOVER) {
      journal.record(Event.ENTERED, facts); // from here on an abort could lose writes
    } else {
      journal.note(Event.ENTERED, facts);
    }
    log.atLevel(BRIEF.contains(next) ? Level.DEBUG : Level.INFO)
        .addKeyValue("phase", next)
        .log("starting a phase");
    listener.entered(next);
  }

  void publish(MigrationStatus status) throws IOException {
    directory.write(status);
    listener.progress(status);
  }

  /** Only writes the numbers, since the listener expects none after the cutover. */
  void store(MigrationStatus status) throws IOException {
    directory.write(status);
  }

  void opened(Duration leaseGrace) {
    listener.opened(leaseGrace);
  }

  /**
   * Fails if somebody has asked to stop or abort. To be called often by long steps before the
   * cutover.
   */
  void checkRequests() {
    checkStopRequest();
    if (directory.isAsked(MigrationRequest.ABORT)) {
      throw new AbortedException();
    }
  }

  /** Fails if somebody has asked to stop. To be called often by long steps after the cutover. */
  void checkStopRequest() {
    if (stopped) {
      throw new StoppedException();
    }
  }

  boolean isAsked(MigrationRequest request) {
    return directory.isAsked(request);
  }

  /** Asks the migration to stop. May be called from any thread. */
  void stop() {
    stopped = true;
  }
}
