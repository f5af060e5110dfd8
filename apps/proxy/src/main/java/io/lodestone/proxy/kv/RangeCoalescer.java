package io.lodestone.proxy.kv;

import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets equal reads share one call to the cluster. A read never joins a call that is under way,
 * whose result may lack a write that completed meanwhile. It waits for the next one, together with
 * all equal reads that arrive until then. So linearizable reads stay linearizable. Confined to the
 * proxy thread.
 */
public final class RangeCoalescer implements UnaryHandler {
  private final UnaryHandler next;
  private final Map<RangeKey, Batches> running = new HashMap<>();
  private long shared;

  public RangeCoalescer(UnaryHandler next) {
    this.next = next;
  }

  @Override
  public Cancellable call(UnaryRequest request, UnaryCallback callback) {
    if (!(request.message() instanceof RangeRequest range)) {
      return next.call(request, callback);
    }
    Batches batches =
        running.computeIfAbsent(
            new RangeKey(range, request.metadata()), key -> new Batches(key, request));
    batches.add(callback);
    return () -> batches.remove(callback);
  }

  /** How many reads needed no call of their own. */
  public long shared() {
    return shared;
  }

  /** The reads of one key: those whose call is under way, and those that wait for the next. */
  private final class Batches {
    private final RangeKey key;
    private final UnaryRequest request;
    private Set<UnaryCallback> sent = Set.of();
    private Set<UnaryCallback> queued = new LinkedHashSet<>();
    private Cancellable call = Cancellable.DONE;

    Batches(RangeKey key, UnaryRequest request) {
      this.key = key;
      this.request = request;
    }

    void add(UnaryCallback callback) {
      queued.add(callback);
      if (sent.isEmpty()) {
        sendQueued();
      }
    }

    void remove(UnaryCallback callback) {
      if (!queued.remove(callback) && sent.contains(callback)) {
        sent.remove(callback);
        if (sent.isEmpty()) {
          call.cancel();
          sendQueued();
        }
      }
    }

    private void sendQueued() {
      if (queued.isEmpty()) {
        sent = Set.of();
        running.remove(key, this);
        return;
      }
      sent = queued;
      queued = new LinkedHashSet<>();
      shared += sent.size() - 1;
      call =
          next.call(
              request,
              UnaryCallback.of(
                  response -> complete(waiter -> waiter.onResponse(response)),
                  status -> complete(waiter -> waiter.onFailure(status))));
    }

    private void complete(Consumer<UnaryCallback> result) {
      Set<UnaryCallback> answered = sent;
      sendQueued();
      answered.forEach(result);
    }
  }
}
