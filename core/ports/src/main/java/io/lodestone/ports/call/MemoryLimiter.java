package io.lodestone.ports.call;

import io.netty.util.internal.PlatformDependent;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits how much memory, in bytes, the calls of all clients use together, for example for large
 * requests. A caller that must not exceed the limit waits until others have released memory ({@link
 * #enter}). A caller that cannot wait takes the memory, and is told whether the limit is exceeded
 * ({@link #take}). Thread-safe.
 */
public final class MemoryLimiter {
  /** Smaller amounts are not worth counting. */
  public static final int SMALL_BYTES = 16 << 10;

  private final long mostBytes;
  private final AtomicLong takenBytes = new AtomicLong();
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

  private record Waiting(long bytes, CompletableFuture<Void> turn) {}

  public MemoryLimiter(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  /** A share of the JVM's maximum heap or direct memory, whichever is less. */
  public static MemoryLimiter ofMemory(int part) {
    long most =
        Math.min(Runtime.getRuntime().maxMemory(), PlatformDependent.estimateMaxDirectMemory());
    return new MemoryLimiter(most / part);
  }

  public long mostBytes() {
    return mostBytes;
  }

  public boolean isFree() {
    return takenBytes.get() < mostBytes;
  }

  /** Takes {@code bytes} in any case; returns whether the limit permits them. */
  public boolean take(long bytes) {
    return takenBytes.addAndGet(bytes) <= mostBytes;
  }

  /**
   * Completes once {@code bytes} are taken, on this thread or on one that releases memory, which
   * must not be blocked. A caller that gives up waiting completes the future with a failure.
   */
  public CompletableFuture<Void> enter(long bytes) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    waiting.add(new Waiting(bytes, turn));
    admitWaiting();
    return turn;
  }

  /** Releases {@code bytes} that were taken. */
  public void release(long bytes) {
    takenBytes.addAndGet(-bytes);
    admitWaiting();
  }

  private void admitWaiting() {
    while (isFree()) {
      Waiting next = waiting.poll();
      if (next == null) {
        return;
      }
      takenBytes.addAndGet(next.bytes());
      if (!next.turn().complete(null)) {
        takenBytes.addAndGet(-next.bytes());
      }
    }
  }
}
