package io.lodestone.repository.write;

import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Confirms that a writer on another machine is silent, without trusting that the two clocks agree.
 * Its last sign of life must stay the same for a whole {@link TakeoverTimeout} of this machine's
 * monotonic clock. A caller that tries again keeps its instance, so that earlier looks count.
 * Confined to one thread.
 */
@NullMarked
public final class WriterSilence {
  /** Buckets refuse the requests of a machine whose clock is further off. */
  private static final Duration LARGEST_SKEW = Duration.ofMinutes(15);

  private static final int LOOKS = 15;

  private final Duration timeout;
  private Optional<WriterStatus> seen = Optional.empty();
  private long seenNanos;

  public WriterSilence() {
    this(TakeoverTimeout.WHEN_SILENT);
  }

  public WriterSilence(TakeoverTimeout timeout) {
    this.timeout = timeout.silence();
  }

  /**
   * Returns once no writer on another machine than the candidate's holds the lineage. Blocks for
   * the timeout at most.
   *
   * @throws RepositoryHeldException if that writer is alive
   */
  public void await(Repository repository, Lineage lineage, WriterIdentity candidate, Clock clock)
      throws IOException {
    EntryLog log = repository.log(lineage);
    Optional<WriterStatus> first = look(log);
    if (first.isEmpty() || first.get().holder().host().equals(candidate.host())) {
      return;
    }
    Duration age = first.get().age(clock.instant());
    if (age.compareTo(timeout) < 0) {
      throw new RepositoryHeldException(lineage, first.get().holder(), age, timeout);
    }
    if (age.compareTo(LARGEST_SKEW) > 0) {
      return;
    }
    while (System.nanoTime() - seenNanos < timeout.toNanos()) {
      pause();
      Optional<WriterStatus> now = look(log);
      if (now.isEmpty()) {
        return;
      }
      if (!now.equals(first)) {
        throw new RepositoryHeldException(lineage, now.get().holder(), Duration.ZERO, timeout);
      }
    }
  }

  /** Empty if the last writer has ended in order. */
  private Optional<WriterStatus> look(EntryLog log) throws IOException {
    Optional<WriterStatus> now = log.writer().filter(status -> !status.released());
    if (!now.equals(seen)) {
      seen = now;
      seenNanos = System.nanoTime();
    }
    return now;
  }

  private void pause() throws InterruptedIOException {
    try {
      Thread.sleep(timeout.dividedBy(LOOKS).toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while watching the present writer");
    }
  }
}
