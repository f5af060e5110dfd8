package io.lodestone.repository.format;

import java.time.Instant;

/**
 * The state of the source after an entry of a backup log: last revision, its time, compact revision
 * and newest base. Immutable.
 *
 * @param baseSeq number of the newest BASE entry up to here, 0 if there is none
 * @param revision last complete main revision, 0 if there is no base
 * @param at a time at which {@code revision} was the newest revision
 */
public record LogState(
    long baseSeq, long revision, Instant at, long compactScheduled, long compactFinished) {
  /** The state before the first base. */
  public static final LogState NOWHERE = new LogState(0, 0, Instant.EPOCH, -1, -1);

  public LogState {
    if (baseSeq < 0 || revision < 0) {
      throw new IllegalArgumentException("base " + baseSeq + ", revision " + revision);
    }
  }

  public boolean hasBase() {
    return baseSeq > 0;
  }
}
