package io.lodestone.client;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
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

  private volatile Duration timeout;

  /**
   * @param timeout how long the cluster may be unreachable
   */
  public RetryingCalls(Duration timeout) {
    this.timeout = timeout;
  }

  /** Changes the timeout from the next call on. */
  public void limitTimeout(Duration limit) {
    timeout = limit;
  }

  public <A> A insist(Supplier<A> call) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      try {
        return call.get();
      } catch (LodestoneException e) {
        if (!UnavailableException.isAbsence(e) || System.nanoTime() - deadline > 0) {
          throw e;
        }
        log.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("the cluster is not responding; retrying");
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }

  /**
   * The same for a call that fails with {@code done} if an earlier attempt, or another client, has
   * done the same already.
   */
  public void insist(ErrorCode done, Runnable call) throws InterruptedException {
    boolean unused =
        insist(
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
