package io.lodestone.migrate.run;

import io.lodestone.api.FailureText;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.directory.ActivityFile;
import io.lodestone.migrate.directory.MigrationActivity;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Publishes a run's activity in its directory and its log, also while the run is blocked.
 * Thread-safe.
 */
public final class ActivityReporter implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ActivityReporter.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(4);
  private final WaitLog waits = new WaitLog();
  private final MigrationStateTracker tracker;
  private final ActivityFile file;
  private final Supplier<Optional<String>> lastError;
  private Optional<Scheduler.Repetition> timer = Optional.empty();

  // Confined to the timer's thread.
  private List<String> warned = List.of();
  private Deadline notice;
  private boolean writable = true;

  private ActivityReporter(
      MigrationStateTracker tracker, Path directory, Supplier<Optional<String>> lastError) {
    this.tracker = tracker;
    this.file = new ActivityFile(directory, tracker.scheduler());
    this.lastError = lastError;
    this.notice = tracker.scheduler().deadlineAfter(NOTICE_INTERVAL);
  }

  /**
   * Publishes twice a second until it is closed.
   *
   * @param lastError why the source has not answered the last request
   */
  public static ActivityReporter start(
      MigrationStateTracker tracker, Path directory, Supplier<Optional<String>> lastError) {
    ActivityReporter reporter = new ActivityReporter(tracker, directory, lastError);
    reporter.timer =
        Optional.of(tracker.scheduler().repeat("migrate-activity", INTERVAL, reporter::publish));
    return reporter;
  }

  private void publish() {
    MigrationActivity activity = tracker.activity();
    List<String> warnings = activity.warnings();
    warnings.stream()
        .filter(warning -> !warned.contains(warning))
        .forEach(
            warning ->
                LOG.atWarn().addKeyValue("reason", warning).log("the migration needs attention"));
    warned = warnings;
    if (notice.hasPassed()) {
      notice = tracker.scheduler().deadlineAfter(NOTICE_INTERVAL);
      tracker.takeNotice().ifPresent(subject -> waits.log(subject, lastError.get().stream()));
    }
    store(activity);
  }

  private void store(MigrationActivity activity) {
    try {
      file.write(activity);
      writable = true;
    } catch (IOException e) {
      touch(e);
      LOG.atLevel(writable && !Thread.currentThread().isInterrupted() ? Level.WARN : Level.DEBUG)
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot store the migration's status; the migration keeps running");
      writable = false;
    }
  }

  private void touch(IOException failure) {
    try {
      file.touch();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  @Override
  public void close() {
    timer.ifPresent(Scheduler.Repetition::close);
    try {
      file.delete();
    } catch (IOException e) {
      LOG.atDebug().setCause(e).log("cannot delete the activity, which is soon ignored anyway");
    }
  }
}
