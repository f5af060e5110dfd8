package io.lodestone.repository.chain;

import io.lodestone.repository.format.WriterIdentity;
import java.time.Duration;
import java.time.Instant;

/**
 * The content of {@code writer.json}: who writes a lineage, the time of the writer's last
 * heartbeat, and the end of the backup log at that time. Only advisory, since fencing does not
 * depend on it. Immutable.
 *
 * @param released true if the writer has stopped in an orderly way
 */
public record WriterStatus(
    WriterIdentity holder, long epoch, Instant heartbeat, long lastSeq, boolean released) {
  /** An entry that is later than its writer's heartbeat by more has the time of another clock. */
  private static final Duration LONGEST_RENEWAL = Duration.ofMinutes(2);

  /**
   * How long the heartbeat has been silent at {@code now}; a difference between clocks counts in
   * both directions.
   */
  public Duration age(Instant now) {
    return Duration.between(heartbeat, now).abs();
  }

  /** This status, with the time of a later entry of its writer as the last sign of life. */
  public WriterStatus afterEntry(long entryEpoch, long seq, Instant at) {
    boolean counts =
        !released
            && entryEpoch == epoch
            && seq > lastSeq
            && at.isAfter(heartbeat)
            && age(at).compareTo(LONGEST_RENEWAL) < 0;
    return counts ? new WriterStatus(holder, epoch, at, seq, false) : this;
  }
}
