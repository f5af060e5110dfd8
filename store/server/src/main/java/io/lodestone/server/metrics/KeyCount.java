package io.lodestone.server.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.mvcc.ChangeListener;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.log.Change;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Counts the live keys. The server does not read the complete store for this when it starts.
 * Instead, the first request for the number starts a count in the background, and gets NaN, as do
 * all requests until the count is complete. After that, every change updates the number.
 * Thread-safe.
 */
final class KeyCount implements ChangeListener {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setCountOnly(true).build();

  private final Supplier<EngineView> views;
  private final Executor background;
  private final AtomicBoolean asked = new AtomicBoolean();
  private final Object lock = new Object();

  /** The revision up to which {@link #change} is complete. */
  @GuardedBy("lock")
  private long head;

  /** How much the number of keys has changed since the start. */
  @GuardedBy("lock")
  private long change;

  /** How often {@link #change} has missed changes. */
  @GuardedBy("lock")
  private long skips;

  /** How many keys existed at the start; empty before they are counted. */
  @GuardedBy("lock")
  private OptionalLong first = OptionalLong.empty();

  KeyCount(Supplier<EngineView> views, Executor background) {
    this.views = views;
    this.background = background;
    try (EngineView view = views.get()) {
      head = view.revision();
    }
  }

  /** The number of live keys; NaN while they are being counted. */
  double value() {
    synchronized (lock) {
      if (first.isPresent()) {
        return first.getAsLong() + change;
      }
    }
    if (!asked.getAndSet(true)) {
      try {
        background.execute(this::count);
      } catch (RejectedExecutionException e) {
        // All threads are busy. The next request starts the count.
        asked.set(false);
      }
    }
    return Double.NaN;
  }

  private void count() {
    try {
      Start start = start();
      try (EngineView view = start.view) {
        long keys = view.range(ALL).getCount();
        synchronized (lock) {
          if (start.skips == skips) {
            first = OptionalLong.of(keys - start.change);
          } else {
            asked.set(false);
          }
        }
      }
    } catch (InterruptedException e) {
      // The server stops.
      Thread.currentThread().interrupt();
    }
  }

  /** A view, and how much the number of keys had changed then since the start. */
  private record Start(EngineView view, long change, long skips) {}

  /**
   * Waits for a view whose changes are all counted. A view is visible a moment before its changes
   * are published.
   */
  private Start start() throws InterruptedException {
    synchronized (lock) {
      while (true) {
        EngineView view = views.get();
        if (view.revision() == head) {
          return new Start(view, change, skips);
        }
        view.close();
        lock.wait();
      }
    }
  }

  @Override
  public boolean needsPrevious() {
    return false;
  }

  @Override
  public void changed(long revision, List<Change> changes) {
    long sum = 0;
    for (Change made : changes) {
      boolean lived = made.existed();
      boolean lives = !made.record().tombstone();
      sum += (lives ? 1 : 0) - (lived ? 1 : 0);
    }
    synchronized (lock) {
      change += sum;
      head = revision;
      lock.notifyAll();
    }
  }

  /** Makes the next request count the keys again. */
  @Override
  public void skipped(long revision) {
    synchronized (lock) {
      first = OptionalLong.empty();
      skips++;
      head = revision;
      asked.set(false);
      lock.notifyAll();
    }
  }
}
