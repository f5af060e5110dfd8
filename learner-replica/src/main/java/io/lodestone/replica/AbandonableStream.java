package io.lodestone.replica;

import io.lodestone.concurrent.Threads;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Opens and reads a stream on another thread, and fails if that keeps the reader waiting. A bucket
 * that is lost with the cluster may never answer, so {@link #close} does not wait for the thread.
 * Confined to one reader.
 */
@NullMarked
final class AbandonableStream implements RevisionStream {
  private static final int QUEUED_ITEMS = 32;

  interface Opener {
    /** Returns empty if there is nothing to read. */
    Optional<RevisionStream> open() throws IOException;
  }

  private final BlockingQueue<StreamItem> items = new ArrayBlockingQueue<>(QUEUED_ITEMS);
  private final Supplier<Duration> patience;
  private final Thread thread;
  private volatile Optional<Exception> failure = Optional.empty();
  private volatile boolean closed;
  private boolean ended;

  private AbandonableStream(Opener opener, Supplier<Duration> patience) {
    this.patience = patience;
    this.thread = Threads.daemon("standby-later-backup", () -> copy(opener));
  }

  /**
   * @param patience is asked for each item how long to wait; a negative time fails at once
   */
  static AbandonableStream start(Opener opener, Supplier<Duration> patience) {
    AbandonableStream stream = new AbandonableStream(opener, patience);
    stream.thread.start();
    return stream;
  }

  private void copy(Opener opener) {
    try {
      try {
        Optional<RevisionStream> opened = opener.open();
        if (opened.isPresent()) {
          copyItems(opened.get());
        }
      } catch (IOException | RuntimeException e) {
        failure = Optional.of(e);
      }
      if (!closed) {
        items.put(new End());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The stream is closed, so nobody reads the rest.
    }
  }

  private void copyItems(RevisionStream source) throws IOException, InterruptedException {
    try (source) {
      for (StreamItem item = source.next();
          !closed && !(item instanceof End);
          item = source.next()) {
        items.put(item);
      }
    }
  }

  /** Waits as long as the patience says, whatever {@code maxWait} is. */
  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    if (!ended) {
      long nanos = patience.get().toNanos();
      StreamItem item = nanos < 0 ? null : items.poll(nanos, TimeUnit.NANOSECONDS);
      if (item == null) {
        throw new IOException("the later backup was not read in time");
      }
      if (!(item instanceof End)) {
        return Optional.of(item);
      }
      ended = true;
    }
    if (failure.isPresent()) {
      throw new IOException("the later backup cannot be read", failure.get());
    }
    return Optional.of(new End());
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
