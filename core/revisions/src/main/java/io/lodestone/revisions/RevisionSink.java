package io.lodestone.revisions;

import java.io.IOException;

/**
 * Stores the items of a {@link RevisionStream}, for example as a data directory or in a backup.
 * Confined to one thread.
 *
 * <p>Nothing is visible before {@link #commit}. If {@link #close} is called without a commit,
 * nothing remains.
 */
public interface RevisionSink extends AutoCloseable {

  /**
   * Takes the next item. The order is that of {@link io.lodestone.revisions}; anything else is a
   * {@link BrokenStreamException}.
   */
  void accept(StreamItem item) throws IOException, InterruptedException;

  /**
   * Commits the items so far. When this returns, everything up to the last {@link
   * StreamItem.Complete} is durable and visible; later items are discarded by one-shot sinks, and
   * kept for the next commit by continuous ones. Returns that revision.
   */
  long commit() throws IOException, InterruptedException;

  @Override
  void close() throws IOException;
}
