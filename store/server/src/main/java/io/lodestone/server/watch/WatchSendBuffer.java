package io.lodestone.server.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.call.UnreadResponses;
import io.lodestone.server.metrics.WatchMetrics;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Buffers the watch responses that wait to be sent to one client. Thread-safe.
 *
 * <p>The buffer is bounded for events. {@link #offer} refuses events if a megabyte or 128 responses
 * already wait. If the responses for all clients together use too much memory, it refuses them as
 * soon as one response waits. Refused events are not lost: the store offers them again once the
 * buffer is empty. Responses to the client's own requests are always accepted, but while the buffer
 * is full, no further request of the client is read.
 *
 * <p>All buffers share the bytes of a new event, but each connection gets a copy. So a large
 * response stays here until there is memory for that copy. Events from history are not shared. So
 * once all buffers use too much memory, a large response is refused unless it can be sent at once.
 */
final class WatchSendBuffer {
  private static final long MAX_BYTES = 1 << 20;
  private static final int MAX_ANSWERS = 128;

  private final ServerCallStreamObserver<EncodedWatchResponse> client;
  private final WatchMetrics metrics;
  private final WatchBufferLimit limit;
  private final WatchBufferLimit untaken;
  private final UnreadResponses.Share unread;
  private final Runnable sendLater;
  private final Runnable drained;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Queue<EncodedWatchResponse> waiting = new ArrayDeque<>();

  @GuardedBy("lock")
  private long waitingBytes;

  /** Bytes that wait in this buffer or in the connection. */
  @GuardedBy("lock")
  private long untakenBytes;

  /** Bytes of all responses that the connection has been given. */
  private final AtomicLong sentBytes = new AtomicLong();

  /** How many of these bytes the client has taken. */
  @GuardedBy("lock")
  private long takenBytes;

  /** The size of a response that was refused since it could not be sent at once, or 0. */
  private final AtomicLong refusedBytes = new AtomicLong();

  @GuardedBy("lock")
  private boolean sending;

  @GuardedBy("lock")
  private boolean closed;

  /**
   * The limits that all clients share.
   *
   * @param buffered for what waits in their buffers
   * @param untaken for what waits in their buffers and connections
   * @param unread for the large responses in their connections
   * @param sender sends a response that had to wait for {@code unread}
   */
  record Limits(
      WatchBufferLimit buffered,
      WatchBufferLimit untaken,
      UnreadResponses unread,
      Executor sender) {}

  /**
   * @param drained called, on any thread, each time nothing waits any more
   */
  WatchSendBuffer(
      ServerCallStreamObserver<EncodedWatchResponse> client,
      Limits limits,
      WatchMetrics metrics,
      Runnable drained) {
    this.client = client;
    this.limit = limits.buffered();
    this.untaken = limits.untaken();
    this.unread = limits.unread().share();
    this.sendLater = () -> limits.sender().execute(this::send);
    this.metrics = metrics;
    this.drained = drained;
  }

  /** Adds responses. Returns false, and adds none, if too much waits already. */
  boolean offer(List<EncodedWatchResponse> answers) {
    long firstBytes = answers.get(0).sizeBytes();
    if (firstBytes > MemoryLimiter.SMALL_BYTES && limit.isFull() && !canSend(firstBytes)) {
      refusedBytes.set(firstBytes);
      return false;
    }
    synchronized (lock) {
      boolean full = waitingBytes >= MAX_BYTES || waiting.size() >= MAX_ANSWERS;
      if (full || (waitingBytes > 0 && limit.isFull())) {
        return false;
      }
      answers.forEach(this::add);
    }
    send();
    return true;
  }

  /** Whether the connection takes such a response now. If not, {@link #send} is called later. */
  private boolean canSend(long bytes) {
    return client.isReady() && unread.reserve(bytes, sendLater);
  }

  void put(EncodedWatchResponse answer) {
    synchronized (lock) {
      add(answer);
    }
    send();
  }

  @GuardedBy("lock")
  private void add(EncodedWatchResponse answer) {
    if (!closed) {
      waiting.add(answer);
      account(answer.sizeBytes());
      untakenBytes += answer.sizeBytes();
      untaken.take(answer.sizeBytes());
      metrics.eventsWait(answer.events().size());
    }
  }

  @GuardedBy("lock")
  private void account(long bytes) {
    waitingBytes += bytes;
    limit.take(bytes);
  }

  /**
   * Counts bytes as taken by the client. A connection that is ready again has sent nearly
   * everything that it was given before.
   */
  @GuardedBy("lock")
  private void taken(long given) {
    if (!closed && given > takenBytes) {
      untakenBytes -= given - takenBytes;
      untaken.take(takenBytes - given);
      takenBytes = given;
      if (untakenBytes == waitingBytes) {
        unread.read();
      }
    }
  }

  /** How many bytes all clients together may still be given. */
  long remainingBytes() {
    return untaken.left();
  }

  boolean isFull() {
    synchronized (lock) {
      return waiting.size() >= MAX_ANSWERS;
    }
  }

  /** Sends responses while the client accepts them. Called again whenever it accepts more. */
  void send() {
    while (begin()) {
      Optional<EncodedWatchResponse> next = next();
      while (next.isPresent()) {
        send(next.get());
        next = next();
      }
    }
    if (refusedBytes.get() > 0) {
      notifyIfDrained();
    }
  }

  private void send(EncodedWatchResponse answer) {
    client.onNext(answer);
    sentBytes.addAndGet(answer.sizeBytes());
  }

  private boolean begin() {
    long given = sentBytes.get();
    if (!client.isReady()) {
      return false;
    }
    synchronized (lock) {
      taken(given);
      if (sending || !hasNext()) {
        return false;
      }
      sending = true;
      return true;
    }
  }

  /** Whether a response waits, and has memory in the connection. */
  @GuardedBy("lock")
  private boolean hasNext() {
    return !waiting.isEmpty() && unread.reserve(waiting.element().sizeBytes(), sendLater);
  }

  /**
   * The next response to send; empty ends the sending. A client that became ready just before that
   * did not start another one, so the caller checks again.
   */
  private Optional<EncodedWatchResponse> next() {
    long given = sentBytes.get();
    boolean ready = client.isReady();
    synchronized (lock) {
      if (ready) {
        taken(given);
      }
      if (ready && hasNext()) {
        account(-waiting.element().sizeBytes());
        EncodedWatchResponse answer = waiting.remove();
        unread.add(answer.sizeBytes());
        metrics.eventsSent(answer.events().size());
        return Optional.of(answer);
      }
      sending = false;
    }
    notifyIfDrained();
    return Optional.empty();
  }

  /**
   * Calls {@code drained} if nothing waits, and a refused response could be sent now. Must be
   * called after a caller has begun to wait for space, which may have been freed meanwhile.
   */
  void notifyIfDrained() {
    boolean empty;
    synchronized (lock) {
      empty = waiting.isEmpty() && !sending;
    }
    long refused = refusedBytes.get();
    if (empty && (refused == 0 || canSend(refused))) {
      refusedBytes.compareAndSet(refused, 0);
      drained.run();
    }
  }

  /** Discards the waiting responses, and sends nothing more. */
  void close() {
    synchronized (lock) {
      closed = true;
      waiting.forEach(answer -> metrics.eventsDropped(answer.events().size()));
      waiting.clear();
      account(-waitingBytes);
      untaken.take(-untakenBytes);
      untakenBytes = 0;
      unread.close();
    }
  }
}
