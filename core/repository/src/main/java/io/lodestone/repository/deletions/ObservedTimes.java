package io.lodestone.repository.deletions;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Samples the revisions that an agent sees, once a minute for a day. Thread-safe. */
public final class ObservedTimes {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final NavigableMap<Instant, Long> samples = new TreeMap<>();

  /** Notes that {@code revision} is the newest one now. */
  public synchronized void add(long revision, Instant now) {
    if (samples.isEmpty() || samples.lastKey().plus(INTERVAL).isBefore(now)) {
      samples.put(now, revision);
      samples.headMap(now.minus(ShortLivedNamespaces.MAX_AGE)).clear();
    }
  }

  /** Forgets all samples, since the revisions of another lineage do not compare with them. */
  public synchronized void clear() {
    samples.clear();
  }

  /** Returns whether a revision was written after {@code time}; false if that is unknown. */
  synchronized boolean isAfter(long revision, Instant time) {
    Map.Entry<Instant, Long> sample = samples.ceilingEntry(time);
    return sample != null && revision > sample.getValue();
  }
}
