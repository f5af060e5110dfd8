package io.lodestone.console.monitor;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The last six hours of a cluster's measurements, one for each five seconds. Thread-safe. */
public final class MetricHistory {
  private static final Duration LENGTH = Duration.ofHours(6);

  private static final long SLOT_SECONDS = 5;
  private static final int SLOTS = (int) (LENGTH.toSeconds() / SLOT_SECONDS);

  /** What is measured. */
  public enum Metric {
    /** gRPC calls a second, of all members together. */
    REQUESTS,
    /** The milliseconds that the slowest member takes to answer a poll. */
    LATENCY,
    /** The bytes of the database that is nearest to its quota. */
    SIZE,
    /** New revisions a second. */
    REVISIONS,
    /** The recovery point in seconds. */
    BACKUP_LAG
  }

  /** A value, and when it was measured. */
  public record Sample(Instant at, double value) {}

  /** A ring for each metric, by slot number. NaN stands for no measurement. */
  @GuardedBy("this")
  private final Map<Metric, float[]> rings = new EnumMap<>(Metric.class);

  @GuardedBy("this")
  private long newestSlot;

  @GuardedBy("this")
  private Optional<Instant> began = Optional.empty();

  /** The time of the first measurement. */
  public synchronized Optional<Instant> began() {
    return began;
  }

  synchronized void add(Metric metric, Instant at, double value) {
    long slot = at.getEpochSecond() / SLOT_SECONDS;
    began = began.or(() -> Optional.of(Instant.ofEpochSecond(slot * SLOT_SECONDS)));
    if (slot <= newestSlot - SLOTS) { // the clock was set back
      rings.clear();
      newestSlot = slot;
    }
    for (long passed = Math.max(newestSlot, slot - SLOTS) + 1; passed <= slot; passed++) {
      for (float[] ring : rings.values()) {
        ring[Math.floorMod(passed, SLOTS)] = Float.NaN;
      }
    }
    newestSlot = Math.max(newestSlot, slot);
    rings.computeIfAbsent(metric, first -> emptyRing())[Math.floorMod(slot, SLOTS)] = (float) value;
  }

  private static float[] emptyRing() {
    float[] ring = new float[SLOTS];
    Arrays.fill(ring, Float.NaN);
    return ring;
  }

  /** The samples since a time, oldest first. */
  public synchronized List<Sample> since(Metric metric, Instant from) {
    List<Sample> samples = new ArrayList<>();
    float[] ring = rings.get(metric);
    long first = Math.max(from.getEpochSecond() / SLOT_SECONDS, newestSlot - SLOTS + 1);
    for (long slot = first; ring != null && slot <= newestSlot; slot++) {
      float value = ring[Math.floorMod(slot, SLOTS)];
      if (!Float.isNaN(value)) {
        samples.add(new Sample(Instant.ofEpochSecond(slot * SLOT_SECONDS), value));
      }
    }
    return samples;
  }
}
