package io.lodestone.revisions.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class BulkWorkTest {
  private static final int MIB = 1 << 20;

  private final SleepCountingClock time = new SleepCountingClock();
  private final EtcdLatency latency = new EtcdLatency(time);
  private final EtcdLatency.Gauge gauge = latency.newGauge();
  private final ThreadPace pace = new ThreadPace(time, latency, () -> {});

  @AfterEach
  void stopPacing() {
    BulkWork.paceIf(() -> false);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void lowersPriorityOnlyOfPacedBulkThreadWithLargeWork() throws Exception {
    int normal = ThreadPriority.niceness();
    assertThat(nicenessAfter(BulkWork.threads("unpaced"), 64)).isEqualTo(normal);

    BulkWork.paceIf(() -> true);

    assertThat(nicenessAfter(BulkWork.threads("base"), 64))
        .isEqualTo(Math.max(normal, ThreadPriority.LOW_NICENESS));
    assertThat(nicenessAfter(BulkWork.threads("small"), 1)).isEqualTo(normal);
    assertThat(nicenessAfter(Threads.daemons("log"), 64)).isEqualTo(normal);
  }

  @Test
  void keepsFullSpeedBesideDistantCluster() {
    answer(150, 160, 140, 200);

    assertThat(mebibytesInOneSecond()).isEqualTo(100);
  }

  @Test
  void slowsDownWhileEtcdIsSlowAndThenRecovers() {
    answer(900, 1, 1, 1, 1, 1, 1, 1, 1); // The first includes the handshake.

    for (int second = 0; second < 30; second++) {
      answer(100);
      assertThat(mebibytesInOneSecond()).isBetween(25, 45);
    }

    time.nanos += Duration.ofSeconds(3).toNanos();
    assertThat(mebibytesInOneSecond()).isEqualTo(100);
  }

  @Test
  void acceptsLastingLatencyAsUsual() {
    answer(1);
    for (int second = 0; second < 300; second++) {
      answer(100);
      time.nanos += Duration.ofSeconds(1).toNanos();
    }

    assertThat(mebibytesInOneSecond()).isEqualTo(100);
  }

  @Test
  void keepsInterruptThatEndsRest() {
    answer(1, 100);
    pace.advance(ThreadPace.SMALL_WORK_BYTES);
    time.nanos += Duration.ofMillis(10).toNanos();
    Thread.currentThread().interrupt();

    pace.advance(MIB);

    assertThat(Thread.interrupted()).isTrue();
  }

  private void answer(long... millis) {
    for (long one : millis) {
      gauge.record(Duration.ofMillis(one).toNanos());
    }
  }

  /** Runs large work that takes 10 ms for each MiB. */
  private int mebibytesInOneSecond() {
    pace.advance(ThreadPace.SMALL_WORK_BYTES);
    int done = 0;
    for (long end = time.nanos + Duration.ofSeconds(1).toNanos(); time.nanos < end; done++) {
      time.nanos += Duration.ofMillis(10).toNanos();
      pace.advance(MIB);
    }
    return done;
  }

  private static int nicenessAfter(ThreadFactory threads, long mebibytes) throws Exception {
    FutureTask<Integer> work =
        new FutureTask<>(
            () -> {
              BulkWork.advance(mebibytes * MIB);
              return ThreadPriority.niceness();
            });
    threads.newThread(work).start();
    return work.get();
  }
}
