package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Lets other threads wait until a standby's follower has read the log to its present end.
 * Thread-safe.
 */
@NullMarked
final class CatchUpRequests {
  /** One waiting thread. The pace's limit holds for it in any case. */
  record Request(boolean ignoringDelay, CompletableFuture<Void> done) {}

  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final Semaphore wakeUps = new Semaphore(0);

  /**
   * Returns once the follower has caught up, and fails as it does.
   *
   * @param hasAdvanced is asked after each {@code patience}; if it says no, the wait fails
   */
  void await(boolean ignoringDelay, Duration patience, BooleanSupplier hasAdvanced)
      throws InterruptedException {
    Request request = new Request(ignoringDelay, new CompletableFuture<>());
    requests.add(request);
    wake();
    try {
      while (!isDoneWithin(request, patience)) {
        if (!hasAdvanced.getAsBoolean()) {
          throw new LodestoneException(
              "nothing has come from the repository for " + Quantities.duration(patience),
              "check the repository");
        }
      }
    } finally {
      requests.remove(request);
    }
  }

  private static boolean isDoneWithin(Request request, Duration time) throws InterruptedException {
    try {
      request.done().get(time.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      LodestoneException cause = (LodestoneException) Objects.requireNonNull(e.getCause());
      throw new LodestoneException(String.valueOf(cause.getMessage()), cause.hint(), cause);
    }
  }

  List<Request> waiting() {
    return List.copyOf(requests);
  }

  void complete(List<Request> served) {
    requests.removeAll(served);
    served.forEach(request -> request.done().complete(null));
  }

  void fail(List<Request> served, LodestoneException failure) {
    requests.removeAll(served);
    served.forEach(request -> request.done().completeExceptionally(failure));
  }

  /** Ends the follower's present or next {@link #sleep}. */
  void wake() {
    wakeUps.release();
  }

  void sleep(Duration time) throws InterruptedException {
    if (!time.isZero() && wakeUps.tryAcquire(time.toNanos(), TimeUnit.NANOSECONDS)) {
      wakeUps.drainPermits();
    }
  }
}
