package io.lodestone.compare;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** How fast a {@link KeyScan} reads. It never has more than one request in flight. */
@NullMarked
public enum ScanPace {
  FULL_SPEED(0),

  /** Rests three times as long as each page took, and so slows down when the member is busy. */
  BACKGROUND(3);

  private static final long LONGEST_REST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int restFactor;

  ScanPace(int restFactor) {
    this.restFactor = restFactor;
  }

  void restAfter(long pageNanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(Math.min(pageNanos * restFactor, LONGEST_REST_NANOS));
  }
}
