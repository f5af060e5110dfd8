package io.lodestone.revisions.files;

import io.lodestone.concurrent.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Turns etcd's response times into the rest that bulk work takes. Each unusually slow answer adds
 * two to the rest factor, up to three, and each second takes one off. So bulk work keeps at least a
 * quarter of its speed, and a cluster in trouble still gets its backup. Thread-safe.
 */
@NullMarked
public final class EtcdLatency {
  /** A delay below this may be a pause of our own garbage collector. */
  private static final long NOISE_NANOS = Duration.ofMillis(25).toNanos();

  private static final double FACTOR_PER_SLOW_ANSWER = 2;
  private static final double MAX_FACTOR = 3;

  private final Scheduler time;
  private double factor;
  private long raisedAtNanos;

  EtcdLatency(Scheduler time) {
    this.time = time;
    this.raisedAtNanos = time.nanoTime();
  }

  Gauge newGauge() {
    return new Gauge();
  }

  /** The time to rest for each unit of time worked; 0 while etcd answers as usual. */
  synchronized double restFactor() {
    return Math.max(0, factor - (time.nanoTime() - raisedAtNanos) / 1e9);
  }

  private synchronized void raise() {
    factor = Math.min(MAX_FACTOR, restFactor() + FACTOR_PER_SLOW_ANSWER);
    raisedAtNanos = time.nanoTime();
  }

  /** Knows the usual response time of one connection, which depends on its distance. */
  public final class Gauge {
    /** The usual time falls quickly, since a first answer includes the handshake and the login. */
    private static final int FALL_SAMPLES = 2;

    private static final int RISE_SAMPLES = 256;

    private long usualNanos;

    private Gauge() {}

    /** Records how long a linearizable read took, which waits for etcd's syncs as a write does. */
    public synchronized void record(long nanos) {
      if (usualNanos == 0) {
        usualNanos = nanos;
      }
      if (nanos > 2 * usualNanos + NOISE_NANOS) {
        raise();
      }
      usualNanos += (nanos - usualNanos) / (nanos < usualNanos ? FALL_SAMPLES : RISE_SAMPLES);
    }
  }
}
