package io.lodestone.migrate.run;

import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs every few seconds what a command waits for, until it is closed. Thread-safe. */
public final class WaitNotice implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WaitNotice.class);
  private static final Duration INTERVAL = Duration.ofSeconds(4);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("migrate-notice"));

  private WaitNotice() {}

  /** Starts the notices. None is logged while {@code subject} returns nothing. */
  public static WaitNotice start(Supplier<Optional<String>> subject) {
    WaitNotice notice = new WaitNotice();
    PeriodicTasks.withFixedDelay(
        notice.timer,
        INTERVAL,
        INTERVAL,
        () ->
            subject.get().ifPresent(what -> LOG.atInfo().addKeyValue("for", what).log("waiting")));
    return notice;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
