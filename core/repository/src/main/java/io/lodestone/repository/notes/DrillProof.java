package io.lodestone.repository.notes;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The result of a successful restore drill, as it is kept in the repository. Immutable.
 *
 * @param revision the revision that was restored
 * @param compactRevision its compact revision; -1 if it was never compacted
 * @param hashKv etcd's HashKV of the restored data, unsigned 32 bits
 * @param provedAt the time of the drill, by the clock of {@code host}
 * @param host the machine that made the drill
 * @param source whether the source cluster itself returned the same hash, when the revision was
 *     backed up or during the drill, or the same keys
 * @param bytes the number of stored bytes that were read
 * @param seconds how long that took
 * @param etcdVersion the stock etcd that served the restored data; empty if the drill ran none
 */
public record DrillProof(
    long revision,
    long compactRevision,
    long hashKv,
    Instant provedAt,
    String host,
    boolean source,
    long bytes,
    double seconds,
    Optional<String> etcdVersion) {
  /** The age from which a status calls a backup untested. */
  public static final Duration MAX_AGE = Duration.ofDays(7);

  /** A small drill measures mostly fixed costs. Its rate is blended with this much at this rate. */
  private static final double ASSUMED_BYTES = 64 << 20;

  private static final double ASSUMED_BYTES_PER_SECOND = 32 << 20;

  /** The proof of a drill without stock etcd. */
  public DrillProof(
      long revision,
      long compactRevision,
      long hashKv,
      Instant provedAt,
      String host,
      boolean source,
      long bytes,
      double seconds) {
    this(
        revision,
        compactRevision,
        hashKv,
        provedAt,
        host,
        source,
        bytes,
        seconds,
        Optional.empty());
  }

  /**
   * How long restoring {@code more} stored bytes may take, to a tenth of a second; empty if that is
   * unknown. The larger this drill was, the more its own rate counts.
   */
  public OptionalDouble secondsFor(long more) {
    if (bytes <= 0) {
      return OptionalDouble.empty();
    }
    double rate = (bytes + ASSUMED_BYTES) / (seconds + ASSUMED_BYTES / ASSUMED_BYTES_PER_SECOND);
    double estimate = more <= bytes ? seconds * more / bytes : seconds + (more - bytes) / rate;
    return OptionalDouble.of(Math.max(1, Math.round(estimate * 10)) / 10.0);
  }
}
