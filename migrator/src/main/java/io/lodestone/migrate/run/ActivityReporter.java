package io.lodestone.migrate.run;

import com.google.common.util.concurrent.MoreExecutors;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.MigrationActivity;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a run's activity in its directory and its log, also while the run is blocked.
 * Thread-safe.
 */
public final class ActivityReporter implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ActivityReporter.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("migrate-activity"));
  private final MigrationStateTracker tracker;
  private final ActivityFile file;
  private final WaitNotice notice;

  /** Confined to the timer's thread. */
  private List<String> warned = List.of();

  private ActivityReporter(MigrationContext migration, WaitNotice notice) {
    this.tracker = migration.tracker();
    this.file = new ActivityFile(migration.options().directory());
    this.notice = notice;
  }

  public static ActivityReporter start(MigrationContext migration) {
    ActivityReporter reporter =
        new ActivityReporter(
            migration, WaitNotice.start(migration.tracker()::takeNotice, migration.source()));
    PeriodicTasks.withFixedDelay(reporter.timer, Duration.ZERO, INTERVAL, reporter::publish);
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
    try {
      file.write(activity);
    } catch (IOException e) {
      LOG.atDebug().setCause(e).log("cannot store the migration's activity");
    }
  }

  @Override
  public void close() throws IOException {
    notice.close();
    MoreExecutors.shutdownAndAwaitTermination(timer, 2, TimeUnit.SECONDS);
    file.delete();
  }
}
