package io.lodestone.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PeriodicTasksTest {
  private static final Duration SHORT = Duration.ofMillis(1);

  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(1, Threads.daemons("periodic"));
  private final CountDownLatch runs = new CountDownLatch(3);

  @AfterEach
  void stop() {
    executor.shutdownNow();
  }

  @Test
  void aTaskRunsAgainAfterAnException() throws InterruptedException {
    PeriodicTasks.withFixedDelay(
        executor,
        SHORT,
        () -> {
          runs.countDown();
          throw new IllegalStateException("unexpected");
        });

    assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aTaskRunsAgainAfterAnError() throws InterruptedException {
    PeriodicTasks.atFixedRate(
        executor,
        SHORT,
        () -> {
          runs.countDown();
          throw new OutOfMemoryError("Cannot reserve direct buffer memory");
        });

    assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aTaskCanWaitForCenturiesAndBeCancelled() {
    executor.setRemoveOnCancelPolicy(true);
    Runnable cancel =
        PeriodicTasks.withFixedDelay(executor, Duration.ofDays(365_000), runs::countDown);
    assertThat(executor.getQueue()).hasSize(1);

    cancel.run();

    assertThat(executor.getQueue()).isEmpty();
    assertThat(runs.getCount()).isEqualTo(3);
  }
}
