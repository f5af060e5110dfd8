package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;

/**
 * What a backup's log tells of the time of a revision. Immutable.
 *
 * <p>The log records when the agent captured a revision, which is much later than its write if the
 * agent was away. In Kubernetes the log has a better clock: the control plane writes the time into
 * its Leases every few seconds, whatever the agent does. All times are in milliseconds.
 *
 * @param captured the recorded time
 * @param absence how long the agent was last away; 0 once it has caught up
 * @param returnedAt the first revision that it captured after that
 * @param tick the newest time in a Lease; 0 if there is none
 * @param tickPeriod the distance of the last two ticks
 * @param tickCaptured the recorded time of the tick
 */
record LogTime(
    long revision,
    long captured,
    long absence,
    long returnedAt,
    long tick,
    long tickPeriod,
    long tickCaptured) {
  /** An agent that runs records a time every second, also if nothing has changed. */
  private static final long LONGEST_STEP_MILLIS = 5_000;

  /** The control plane renews a Lease at least every ten seconds. */
  private static final long LONGEST_TICK_MILLIS = 10_000;

  private static final long STOPPED_CLOCK_MILLIS = 60_000;

  static LogTime of(long revision, Instant captured) {
    return new LogTime(revision, captured.toEpochMilli(), 0, 0, 0, 0, 0);
  }

  /** The time after a Lease was renewed. */
  LogTime ticked(Instant renewal) {
    long time = renewal.toEpochMilli();
    long period = tick == 0 ? LONGEST_TICK_MILLIS : Math.min(time - tick, LONGEST_TICK_MILLIS);
    return time <= tick
        ? this
        : new LogTime(revision, captured, absence, returnedAt, time, period, captured);
  }

  /** The time after the log has recorded a revision, or that there is no new one. */
  LogTime completed(long next, Instant at) {
    long now = at.toEpochMilli();
    if (next == revision) {
      return new LogTime(next, now, 0, 0, tick, tickPeriod, tickCaptured);
    }
    long step = now - captured;
    return step > LONGEST_STEP_MILLIS
        ? new LogTime(next, now, step, next, tick, tickPeriod, tickCaptured + step)
        : skippedTo(next, at);
  }

  /** The time of a later revision, which the agent has reached without a pause. */
  LogTime skippedTo(long next, Instant at) {
    return new LogTime(
        next, at.toEpochMilli(), absence, returnedAt, tick, tickPeriod, tickCaptured);
  }

  /** Whether the revision may have been written long before it was captured. */
  boolean isLate() {
    return absence > 0;
  }

  /** Whether the cluster's clock differs more from the recorded time than its ticks explain. */
  boolean clocksDisagree() {
    return tick > 0 && Math.abs(captured - tick) > LONGEST_TICK_MILLIS + LONGEST_STEP_MILLIS;
  }

  boolean hasClusterClock() {
    return tick > 0 && captured - tickCaptured < STOPPED_CLOCK_MILLIS;
  }

  /** The cluster's own time if there is one, which is up to ten seconds early. */
  Instant clusterTime() {
    return Instant.ofEpochMilli(hasClusterClock() ? tick : captured);
  }

  /** The best estimate of when the revision was written. */
  Instant written() {
    return isLate() ? clusterTime() : Instant.ofEpochMilli(captured);
  }

  /** Whether the agent was away between an earlier time and this one, and no clock tells more. */
  boolean isUnobservedSince(LogTime earlier) {
    return returnedAt > earlier.revision && !(hasClusterClock() && earlier.hasClusterClock());
  }

  /**
   * The time that has certainly passed since an earlier revision. An absence of the agent does not
   * count, unless it has only looked in now and then, as with hourly snapshots.
   */
  Duration since(LogTime earlier) {
    long millis =
        hasClusterClock() && earlier.hasClusterClock()
            ? tick - earlier.tick - tickPeriod
            : captured
                - earlier.captured
                - (isUnobservedSince(earlier) && !earlier.isLate() ? absence : 0);
    return Duration.ofMillis(Math.max(0, millis));
  }

  ByteString encode() {
    return Longs.encode(revision, captured, absence, returnedAt, tick, tickPeriod, tickCaptured);
  }

  static LogTime decode(ByteString bytes) {
    long[] parts = Longs.decode(bytes, 7);
    return new LogTime(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5], parts[6]);
  }
}
