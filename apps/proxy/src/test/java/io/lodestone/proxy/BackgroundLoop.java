package io.lodestone.proxy;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

/** Repeats a step on a thread of its own. {@link #close} throws what the step has thrown. */
final class BackgroundLoop implements AutoCloseable {
  private final AtomicLong steps = new AtomicLong();
  private final FutureTask<Void> task;
  private volatile boolean stopped;

  interface Step {
    void run(long number) throws Exception;
  }

  BackgroundLoop(Step step) {
    task =
        new FutureTask<>(
            () -> {
              while (!stopped) {
                step.run(steps.get());
                steps.incrementAndGet();
              }
              return null;
            });
    new Thread(task, "test-loop").start();
  }

  /** Waits until the step has run so many more times. */
  void awaitSteps(long more) {
    long wanted = steps.get() + more;
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .atMost(TestClient.TIMEOUT)
        .until(() -> steps.get() >= wanted || task.isDone());
  }

  @Override
  public void close() throws ExecutionException {
    stopped = true;
    Uninterruptibles.getUninterruptibly(task);
  }
}
