package io.lodestone.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a request to a cluster while the cluster is unavailable, up to a timeout. Only for
 * requests that may be executed twice. Thread-safe.
 */
public final class RetryingCalls {
  private static final Logger log = LoggerFactory.getLogger(RetryingCalls.class);
  private static final long PAUSE_MILLIS = 100;

  private final Scheduler scheduler;
  private volatile Duration timeout;

  /**
   * @param timeout how long the cluster may be unreachable
   */
  public RetryingCalls(Duration timeout) {
    this(timeout, Scheduler.system());
  }

  /** The same with another source of time. */
  public RetryingCalls(Duration timeout, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.timeout = timeout;
  }

  /** Changes the timeout from the next call on. */
  public void limitTimeout(Duration limit) {
    timeout = limit;
  }

  public <A> A insist(Supplier<A> call) throws InterruptedException {
    Deadline deadline = scheduler.deadlineAfter(timeout);
    while (true) {
      try {
        return call.get();
      } catch (LodestoneException e) {
        if (!UnavailableException.isAbsence(e) || deadline.hasPassed()) {
          throw e;
        }
        log.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("the cluster is not responding; retrying");
        scheduler.sleep(Duration.ofMillis(PAUSE_MILLIS));
      }
    }
  }

  /**
   * The same for a call that fails with {@code done} if an earlier attempt, or another client, has
   * done the same already. Returns false in that case.
   */
  @CanIgnoreReturnValue
  public boolean insist(ErrorCode done, Runnable call) throws InterruptedException {
    return insist(
        () -> {
          try {
            call.run();
            return true;
          } catch (StoreException e) {
            if (e.code() == done) {
              return false;
            }
            throw e;
          }
        });
  }

  /** How long the cluster may be unreachable. */
  public Duration timeout() {
    return timeout;
  }
}
