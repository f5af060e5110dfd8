package io.lodestone.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Queues the messages of other members for the one thread that handles them. If the queue is full,
 * the thread that received a message waits, and so does the sender. Thread-safe.
 */
public final class PeerInbox {
  private static final long MOST_BYTES = 32 << 20;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final Deque<PeerMessage> waiting = new ArrayDeque<>();

  @GuardedBy("lock")
  private long bytes;

  /** Waits for free space; a single message may exceed the limit. */
  void put(PeerMessage arrival) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (bytes > MOST_BYTES) {
        changed.await();
      }
      waiting.add(arrival);
      bytes += sizeBytes(arrival);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** The next message; empty if none arrives in time. */
  public Optional<PeerMessage> poll(Duration longestWait) throws InterruptedException {
    long left = longestWait.toNanos();
    lock.lockInterruptibly();
    try {
      while (waiting.isEmpty() && left > 0) {
        left = changed.awaitNanos(left);
      }
      if (waiting.isEmpty()) {
        return Optional.empty();
      }
      PeerMessage next = waiting.remove();
      bytes -= sizeBytes(next);
      changed.signalAll();
      return Optional.of(next);
    } finally {
      lock.unlock();
    }
  }

  private static long sizeBytes(PeerMessage arrival) {
    return arrival instanceof PeerMessage.RaftMessage said ? said.message().getSerializedSize() : 0;
  }
}
