package io.lodestone.repository.write;

import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.NullMarked;

/** Decides whether a writer repeats a request that its object store has failed. Thread-safe. */
@NullMarked
public interface StoreRetry {
  StoreRetry NEVER = (failure, attempt) -> false;

  /**
   * Waits until the request should be repeated; returns false to give up.
   *
   * @param attempt how often the request has failed, from 1
   */
  boolean awaitRetry(Exception failure, int attempt) throws InterruptedException;

  /** Work that is safe to repeat after an unknown outcome. */
  interface Request {
    void send() throws IOException;
  }

  /** Sends a request until it succeeds. Fencing, damage and interrupts are never retried. */
  default void run(Request request) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        request.send();
        return;
      } catch (IOException
          | UncheckedIOException
          | UnreachableStoreException
          | RefusedStoreException e) {
        if (!retries(e, attempt)) {
          throw e;
        }
      }
    }
  }

  private boolean retries(Exception failure, int attempt) {
    try {
      return !Thread.currentThread().isInterrupted() && awaitRetry(failure, attempt);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
