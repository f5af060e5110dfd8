package io.lodestone.backup;

import java.time.Duration;

/**
 * Computes pauses that double up to a limit, without jitter. Confined to one thread.
 *
 * @deprecated Use {@link io.lodestone.concurrent.Backoff}.
 */
@Deprecated
public final class Backoff {
  private final io.lodestone.concurrent.Backoff pauses;

  public Backoff(Duration first, Duration longest) {
    this.pauses = io.lodestone.concurrent.Backoff.doubling(first, longest).withoutJitter();
  }

  /** Returns the pause to make now, and doubles the next one. */
  public Duration next() {
    return pauses.next();
  }

  /** Starts again with the first pause. To be called after a success. */
  public void reset() {
    pauses.reset();
  }
}
