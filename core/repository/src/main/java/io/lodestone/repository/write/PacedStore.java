package io.lodestone.repository.write;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the average rate at which objects are created: each waits for its own size. Thread-safe.
 */
@NullMarked
final class PacedStore extends ForwardingStore {
  private final double bytesPerSecond;
  private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());
  private final CountDownLatch lifted = new CountDownLatch(1);

  /**
   * @param bytesPerSecond infinite for no limit
   */
  public PacedStore(ObjectStore store, double bytesPerSecond) {
    super(store);
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Ends the limit, also for the objects that wait. */
  public void lift() {
    lifted.countDown();
  }

  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    long costNanos = (long) (bytes.size() * 1e9 / bytesPerSecond);
    long now = System.nanoTime();
    long due = dueNanos.updateAndGet(last -> now + Math.max(0, last + costNanos - now));
    try {
      boolean unused = lifted.await(due - now, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted before the upload of " + name);
    }
    return super.create(name, bytes);
  }
}
