package io.lodestone.migrate.lockstep;

import java.time.Duration;

/**
 * Says how many transactions it takes to bring the destination cluster to the state of a snapshot
 * of the source cluster: one for each revision. Estimates from their number how long that takes.
 * Immutable.
 *
 * @param ordered how many of them, at most, have to be sent one after the other
 * @param padding how many can be sent concurrently, since their order does not matter
 */
public record HistorySynthesisCost(long ordered, long padding) {
  /** Transactions per second on usual disks. */
  private static final double ORDERED_PER_SECOND = 900;

  private static final double PADDING_PER_SECOND = 3_000;

  public long transactions() {
    return ordered + padding;
  }

  /** The estimated duration on usual disks. */
  public Duration estimate() {
    return Duration.ofSeconds(
        Math.round(ordered / ORDERED_PER_SECOND + padding / PADDING_PER_SECOND));
  }
}
