package io.lodestone.ports.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts large responses against a {@link MemoryLimiter} until their clients have read them. If the
 * limit is reached and no client reads one for five seconds, they become overdue and count no more.
 * So a client that has stopped reading holds up the others only that long. Thread-safe.
 */
public final class UnreadResponses {
  /** The interval of {@link #tick}. */
  public static final Duration TICK = Duration.ofSeconds(1);

  private static final int TIMEOUT_TICKS = 5;

  private final MemoryLimiter limiter;
  private final Set<Share> counted = ConcurrentHashMap.newKeySet();
  private final Set<Share> reserving = ConcurrentHashMap.newKeySet();
  private volatile boolean progressed;
  private int stalledTicks;

  public UnreadResponses(MemoryLimiter limiter) {
    this.limiter = limiter;
  }

  /** Creates the share of one call. */
  public Share share() {
    return new Share(null);
  }

  /** The same, for a call whose responses count against {@code overdue} once they are overdue. */
  public Share share(MemoryLimiter overdue) {
    return new Share(overdue);
  }

  /** Must be called after each {@link #TICK}, by one thread at a time. */
  public void tick() {
    stalledTicks = progressed || limiter.isFree() ? 0 : stalledTicks + 1;
    progressed = false;
    if (stalledTicks >= TIMEOUT_TICKS) {
      List<Share> stalled = List.copyOf(counted);
      List<Share> idle = reserving.stream().filter(Share::isReserved).toList();
      // In two passes, or the memory would go to further reads of the same clients.
      stalled.forEach(Share::countAsOverdue);
      stalled.forEach(Share::release);
      idle.forEach(Share::dropIfReserved);
    }
  }

  /** The unread responses of one call. Thread-safe. */
  public final class Share {
    private final @Nullable MemoryLimiter overdue;

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private long overdueBytes;

    @GuardedBy("this")
    private @Nullable Reservation reservation;

    @GuardedBy("this")
    private boolean closed;

    private Share(@Nullable MemoryLimiter overdue) {
      this.overdue = overdue;
    }

    /**
     * Reserves memory for the next response, unless that was done before. Returns false if the
     * response has to wait; {@code onReserved} then runs later, on any thread, and must not block.
     * Memory that stays unused is taken back when responses become overdue.
     */
    public synchronized boolean reserve(long size, Runnable onReserved) {
      if (closed || size <= MemoryLimiter.SMALL_BYTES) {
        return true;
      }
      if (reservation == null) {
        reservation = new Reservation(size, limiter.enter(size));
        reserving.add(this);
        if (!reservation.granted().isDone()) {
          var unused = reservation.granted().thenRun(onReserved);
        }
      }
      return reservation.granted().isDone();
    }

    /** Counts a response that is being sent, even beyond the limit. */
    public synchronized void add(long size) {
      if (!closed && size > MemoryLimiter.SMALL_BYTES) {
        bytes += size;
        boolean unused = limiter.take(size);
        counted.add(this);
        cancelReservation();
      }
    }

    /** Records that the client has read all responses so far. */
    public synchronized void read() {
      release();
      if (overdue != null && overdueBytes > 0) {
        long read = overdueBytes;
        overdueBytes = 0;
        overdue.release(read);
      }
    }

    /** Records that the call has ended. Later responses are not counted. */
    public synchronized void close() {
      closed = true;
      cancelReservation();
      read();
    }

    private synchronized boolean isReserved() {
      return reservation != null && reservation.granted().isDone();
    }

    private synchronized void dropIfReserved() {
      if (isReserved()) {
        cancelReservation();
      }
    }

    private synchronized void cancelReservation() {
      Reservation given = reservation;
      reservation = null;
      reserving.remove(this);
      if (given != null && !given.granted().cancel(false)) {
        limiter.release(given.bytes());
      }
    }

    private synchronized void countAsOverdue() {
      if (overdue != null) {
        overdueBytes += bytes;
        boolean unused = overdue.take(bytes);
      }
    }

    private synchronized void release() {
      long released = bytes;
      if (released > 0) {
        bytes = 0;
        progressed = true;
        counted.remove(this);
        limiter.release(released);
      }
    }
  }

  private record Reservation(long bytes, CompletableFuture<Void> granted) {}
}
