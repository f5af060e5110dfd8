package io.lodestone.proxy.call;

import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.call.UnreadResponses;
import java.util.IdentityHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * Bounds the memory of large responses: those that arrive from the cluster or wait in the heap, and
 * those that clients have yet to take from their connections. Small ones are not counted. Confined
 * to the proxy thread.
 */
public final class ResponseBudgets {
  private final MemoryLimiter received;
  private final MemoryLimiter sent;
  private final UnreadResponses unread;
  private final ProxyThread thread;

  /** How many clients wait for each response. Its bytes count once. */
  private final IdentityHashMap<RawMessage, Integer> waiting = new IdentityHashMap<>();

  public ResponseBudgets(MemoryLimiter received, MemoryLimiter sent, ProxyThread thread) {
    this.received = received;
    this.sent = sent;
    this.unread = new UnreadResponses(sent);
    this.thread = thread;
  }

  /** Must be called like {@link UnreadResponses#tick}. */
  public void tick() {
    unread.tick();
  }

  /** Counts what one call's client has yet to take. */
  UnreadResponses.Share share() {
    return unread.share();
  }

  boolean admits(RawMessage response) {
    return response.sizeBytes() <= MemoryLimiter.SMALL_BYTES || admitsLarge();
  }

  boolean admitsLarge() {
    return sent.isFree();
  }

  /** Runs {@code send} once clients have taken enough of other responses. */
  Cancellable whenAdmitted(RawMessage response, Runnable send) {
    if (admits(response)) {
      send.run();
      return Cancellable.DONE;
    }
    if (waiting.merge(response, 1, Integer::sum) == 1) {
      received.take(response.sizeBytes());
    }
    CompletableFuture<Void> turn = sent.enter(response.sizeBytes());
    var unused =
        turn.whenCompleteAsync(
            (admitted, cancelled) -> {
              stopWaiting(response);
              if (cancelled == null) {
                send.run();
                sent.release(response.sizeBytes());
              }
            },
            thread);
    return () -> turn.cancel(false);
  }

  private void stopWaiting(RawMessage response) {
    if (waiting.merge(response, -1, Integer::sum) == 0) {
      waiting.remove(response);
      received.release(response.sizeBytes());
    }
  }
}
