package io.lodestone.repository.keys;

import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Backoff;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Unwraps the new content of a keyset file on another thread, so that a key service that is away
 * holds up no backup. Thread-safe.
 *
 * @param <T> the unwrapped keys
 */
final class BackgroundUnwrapping<T> {
  /** How long the first caller waits for new content. No later one waits for it. */
  private static final Duration FIRST_WAIT = Duration.ofSeconds(3);

  private final Function<String, T> unwrap;
  private final Backoff backoff = Backoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(1));
  private Optional<Attempt<T>> last = Optional.empty();

  private record Attempt<T>(String content, FutureTask<T> keys, long retryNanos) {}

  BackgroundUnwrapping(Function<String, T> unwrap) {
    this.unwrap = unwrap;
  }

  /** Fails while the keys are not there. A call after a pause begins another attempt. */
  synchronized T keysOf(String content) {
    boolean isNew = last.filter(attempt -> attempt.content().equals(content)).isEmpty();
    if (isNew) {
      backoff.reset();
      begin(content);
    }
    Attempt<T> attempt = last.orElseThrow();
    try {
      return attempt.keys().get(isNew ? FIRST_WAIT.toMillis() : 0, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      if (System.nanoTime() - attempt.retryNanos() >= 0) {
        begin(content);
      }
      throw e.getCause() instanceof LodestoneException failure ? failure : pending(e);
    } catch (TimeoutException e) {
      throw pending(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw pending(e);
    }
  }

  private void begin(String content) {
    FutureTask<T> keys = new FutureTask<>(() -> unwrap.apply(content));
    last = Optional.of(new Attempt<>(content, keys, System.nanoTime() + backoff.next().toNanos()));
    Threads.daemon("keyset-unwrap", keys).start();
  }

  private static LodestoneException pending(Exception cause) {
    return new LodestoneException(
        "the key service has not unwrapped the changed keyset yet",
        "the request is retried until it succeeds",
        cause);
  }
}
