package io.lodestone.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class RunningJobTest {
  private final IOException failure = new IOException("the disk is gone");

  private void fail() throws IOException {
    throw failure;
  }

  @Test
  void closeStopsTheJobAndWaitsForIt() throws Exception {
    CountDownLatch stopped = new CountDownLatch(1);
    RunningJob job = RunningJob.start("job", stopped::await, stopped::countDown);
    assertThat(job.isRunning()).isTrue();
    job.close();
    assertThat(job.isRunning()).isFalse();
  }

  @Test
  void closeThrowsAFailureThatNobodyHasSeen() {
    RunningJob job = RunningJob.start("job", this::fail, () -> {});
    assertThatThrownBy(job::close).isSameAs(failure);
  }

  @Test
  void closeDoesNotRepeatWhatAwaitHasThrown() throws Exception {
    try (RunningJob job = RunningJob.start("job", this::fail, () -> {})) {
      assertThatThrownBy(job::await).isSameAs(failure);
    }
  }

  @Test
  void anInterruptOfCloseEndsAJobThatDoesNotStop() throws Exception {
    RunningJob job = RunningJob.start("job", new CountDownLatch(1)::await, () -> {});
    Thread.currentThread().interrupt();
    job.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(job.isRunning()).isFalse();
  }
}
