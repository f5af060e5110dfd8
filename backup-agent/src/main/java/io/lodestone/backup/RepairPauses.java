package io.lodestone.backup;

import io.lodestone.concurrent.Backoff;
import java.time.Duration;

/**
 * The pauses before an agent takes a new base because of damage. They grow while the damage comes
 * back at once, so that the cluster is not asked for one snapshot after the other. Confined to one
 * thread.
 */
final class RepairPauses {

  private static final Duration SOON = Duration.ofMinutes(1);

  private final Backoff backoff = Backoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(5));
  private long resumedNanos = System.nanoTime();

  public Duration next() {
    if (System.nanoTime() - resumedNanos > SOON.toNanos()) {
      backoff.reset();
    }
    Duration pause = backoff.next();
    resumedNanos = System.nanoTime() + pause.toNanos();
    return pause;
  }
}
