package io.lodestone.concurrent;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;

/**
 * Computes the pauses between failed attempts, for a loop that does other work meanwhile or keeps
 * its own clock. A call that is only repeated uses {@link Retries}.
 *
 * <p>The pauses are an exponential backoff with jitter. The nominal pause grows by a constant
 * factor up to a limit. Jitter changes each pause by up to a tenth either way, so that clients that
 * failed together do not retry together.
 *
 * <p>With {@code Backoff.doubling(ofSeconds(1), ofSeconds(3))}, the first pause is 0.9 to 1.1 s,
 * the second 1.8 to 2.2 s, and each further one 2.7 to 3.3 s. Confined to one thread.
 */
public final class Backoff {
  private static final double JITTER = 0.1;

  private final Duration first;
  private final Duration longest;
  private final int factor;
  private final DoubleSupplier random;
  private Duration nominal;

  /**
   * @param random returns numbers in {@code [-1, 1)}
   */
  Backoff(Duration first, Duration longest, int factor, DoubleSupplier random) {
    if (first.isNegative() || longest.isNegative() || factor < 1) {
      throw new IllegalArgumentException(
          "pauses cannot grow from " + first + " to " + longest + " by a factor of " + factor);
    }
    this.first = first;
    this.longest = longest;
    this.factor = factor;
    this.random = random;
    this.nominal = first;
  }

  /** Returns a backoff whose pauses double from {@code first} to {@code longest}. */
  public static Backoff doubling(Duration first, Duration longest) {
    return exponential(first, longest, 2);
  }

  /**
   * Returns a backoff whose pauses grow by {@code factor} from {@code first} to {@code longest}.
   *
   * @throws IllegalArgumentException if a duration is negative, or {@code factor} is below 1
   */
  public static Backoff exponential(Duration first, Duration longest, int factor) {
    return new Backoff(first, longest, factor, () -> ThreadLocalRandom.current().nextDouble(-1, 1));
  }

  /** Returns a new backoff with the same nominal pauses, which it returns exactly. */
  public Backoff withoutJitter() {
    return new Backoff(first, longest, factor, () -> 0);
  }

  /** Returns the pause to make now, and lengthens the next one. */
  public Duration next() {
    Duration pause = nominal;
    nominal = pause.compareTo(longest.dividedBy(factor)) > 0 ? longest : pause.multipliedBy(factor);
    double nanos = pause.getSeconds() * 1e9 + pause.getNano();
    return pause.plusNanos((long) (nanos * JITTER * random.getAsDouble()));
  }

  /** Starts again with the first pause. Call it after a success. */
  public void reset() {
    nominal = first;
  }
}
