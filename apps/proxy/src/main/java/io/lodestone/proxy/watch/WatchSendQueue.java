package io.lodestone.proxy.watch;

import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.RawMessage;
import java.util.ArrayDeque;
import java.util.Queue;

/** The responses that wait until a client takes them. */
final class WatchSendQueue {
  private static final long MOST_BYTES = 1 << 20;
  private static final int ENTRY_BYTES = 64;

  private final DownstreamCall call;
  private final MemoryLimiter memory;
  private final Queue<RawMessage> waiting = new ArrayDeque<>();
  private long waitingBytes;

  /**
   * @param memory limits the queues of all clients together
   */
  WatchSendQueue(DownstreamCall call, MemoryLimiter memory) {
    this.call = call;
    this.memory = memory;
  }

  /** Sends or queues a response, even if the queue is full. */
  void add(RawMessage response) {
    if (waiting.isEmpty() && maySend(response)) {
      call.send(response);
    } else {
      waiting.add(response);
      waitingBytes += size(response);
      memory.take(size(response));
    }
  }

  /** Sends as much as the client takes. */
  void drain() {
    while (!waiting.isEmpty() && maySend(waiting.element())) {
      call.send(remove());
    }
  }

  private boolean maySend(RawMessage response) {
    return call.isReady() && call.hasMemoryFor(response);
  }

  private RawMessage remove() {
    RawMessage response = waiting.remove();
    waitingBytes -= size(response);
    memory.release(size(response));
    return response;
  }

  private static long size(RawMessage response) {
    return ENTRY_BYTES + response.sizeBytes();
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  boolean isFull() {
    return waitingBytes >= MOST_BYTES || (waitingBytes > 0 && !memory.isFree());
  }

  /** Once all queues together are full, a large response may come only if it is sent at once. */
  boolean hasRoomForLarge() {
    return memory.isFree() || (waiting.isEmpty() && call.takesLargeResponse());
  }

  void clear() {
    while (!waiting.isEmpty()) {
      remove();
    }
  }
}
