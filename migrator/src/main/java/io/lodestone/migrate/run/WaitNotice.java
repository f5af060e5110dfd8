package io.lodestone.migrate.run;

import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs every few seconds what a command waits for, until it is closed. Thread-safe. */
public final class WaitNotice implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WaitNotice.class);
  private static final Duration INTERVAL = Duration.ofSeconds(4);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("migrate-notice"));

  private WaitNotice() {}

  /** Starts notices that the command waits for {@code step} on these clusters. */
  public static WaitNotice start(String step, EtcdConnection... clusters) {
    String subject =
        step
            + Stream.of(clusters)
                .map(cluster -> cluster.endpoints().toString())
                .collect(Collectors.joining(" and ", " at ", ""));
    return start(() -> Optional.of(subject), clusters);
  }

  /**
   * Starts the notices, with the clusters' last errors. None is logged while {@code subject}
   * returns nothing.
   */
  public static WaitNotice start(Supplier<Optional<String>> subject, EtcdConnection... clusters) {
    WaitNotice notice = new WaitNotice();
    PeriodicTasks.withFixedDelay(
        notice.timer, INTERVAL, () -> subject.get().ifPresent(what -> log(what, clusters)));
    return notice;
  }

  private static void log(String subject, EtcdConnection... clusters) {
    log(
        subject,
        Stream.of(clusters)
            .flatMap(cluster -> cluster.lastFailure().stream())
            .map(failure -> String.valueOf(failure.getMessage())));
  }

  /** Logs one notice, with those of the last errors that {@code subject} does not name. */
  public static void log(String subject, Stream<String> lastErrors) {
    String errors =
        lastErrors
            .filter(error -> !subject.contains(error))
            .map(error -> "; last error: " + error)
            .collect(Collectors.joining());
    LOG.atInfo().addKeyValue("for", subject + errors).log("waiting");
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
