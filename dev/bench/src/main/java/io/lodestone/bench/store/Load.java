package io.lodestone.bench.store;

import java.time.Duration;

/** Calls that are made for a while. Runs once. */
interface Load {
  /** Runs the load; an {@link IllegalStateException} if any call fails. */
  Rate run(Duration warmUp, Duration window) throws InterruptedException;

  /** How many calls were answered, including those of the warm-up. */
  long calls();
}
