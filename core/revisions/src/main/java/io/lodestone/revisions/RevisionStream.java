package io.lodestone.revisions;

import io.lodestone.api.LeaseId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/**
 * Reads the items of one open revision stream. Such a stream carries the data of a store: first a
 * base, which is the complete state at one revision, then the later changes in order. If the reader
 * already has everything up to some revision, the stream can begin with the changes after it.
 *
 * <p>Confined to one reader. Only {@link #close} may be called from any thread; it ends a waiting
 * read.
 */
public interface RevisionStream extends AutoCloseable {
  Duration FOREVER = Duration.ofDays(36_500);

  /**
   * The next item, or empty if none came within {@code maxWait}. After {@link StreamItem.End} every
   * call returns it again. Sources at rest (files) never wait and never return empty.
   */
  Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException;

  /** The next item, however long it takes. */
  default StreamItem next() throws IOException, InterruptedException {
    while (true) {
      Optional<StreamItem> item = poll(FOREVER);
      if (item.isPresent()) {
        return item.get();
      }
    }
  }

  /** Bytes of changes that have arrived and wait for the reader on disk, outside of memory. */
  default long waitingBytes() {
    return 0;
  }

  /**
   * The newest revision that has arrived for the reader, if the stream reads ahead; otherwise 0.
   * From any thread.
   */
  default long receivedRevision() {
    return 0;
  }

  /** The failure that the reader will meet after the items that wait. From any thread. */
  default Optional<RuntimeException> pendingFailure() {
    return Optional.empty();
  }

  /**
   * Asks for the end of leases that the reader knows from elsewhere, such as a snapshot. A stream
   * that polls leases may never have seen them. Other streams ignore this.
   */
  default void trackLeases(Collection<LeaseId> leases) {}

  /**
   * Reports that the reader has stored everything up to the last {@link StreamItem.Complete} that
   * it has read. A stream that keeps items until then can drop them. Other streams ignore this.
   */
  default void acknowledge() throws IOException {}

  @Override
  void close() throws IOException;
}
