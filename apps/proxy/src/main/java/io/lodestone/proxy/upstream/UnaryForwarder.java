package io.lodestone.proxy.upstream;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.Effect;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import java.time.Duration;
import java.util.Optional;

/**
 * The last step of a request: sends it to the cluster. If the member fails, it repeats a read, and
 * a write that was certainly not executed. Confined to the proxy thread.
 */
public final class UnaryForwarder implements UnaryHandler {
  private static final int MOST_ATTEMPTS = 8;
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private final Upstream upstream;
  private final ProxyThread thread;
  private long forwarded;

  public UnaryForwarder(Upstream upstream, ProxyThread thread) {
    this.upstream = upstream;
    this.thread = thread;
  }

  @Override
  public Cancellable call(UnaryRequest request, UnaryCallback callback) {
    Attempts attempts = new Attempts(request, callback);
    attempts.next();
    return attempts;
  }

  /** How many requests were sent to the cluster. */
  public long forwarded() {
    return forwarded;
  }

  private static UpstreamCall.Affinity affinity(Effect effect) {
    return switch (effect) {
      case READ -> UpstreamCall.Affinity.NONE;
      // A member deletes the key of a cancelled lock, also if another member now waits with it.
      case WAIT -> UpstreamCall.Affinity.CLUSTER;
      case WRITE, ADMIN -> UpstreamCall.Affinity.MEMBER;
    };
  }

  private final class Attempts implements UpstreamCall.Listener<RawMessage>, Cancellable {
    private final UnaryRequest request;
    private final UnaryCallback callback;
    private Cancellable current = Cancellable.DONE;
    private Optional<RawMessage> response = Optional.empty();
    private int count;

    Attempts(UnaryRequest request, UnaryCallback callback) {
      this.request = request;
      this.callback = callback;
    }

    void next() {
      count++;
      forwarded++;
      UpstreamCall<Message, RawMessage> call =
          upstream.call(request.method(), request.metadata(), affinity(request.effect()), this);
      current = call;
      call.requestNext();
      call.send(request.message());
      call.halfClose();
    }

    @Override
    public void onMessage(RawMessage message) {
      response = Optional.of(message);
    }

    @Override
    public void onClose(UpstreamCall.Outcome outcome) {
      boolean safe = request.effect() == Effect.READ || outcome.unexecuted();
      if (response.isPresent()) {
        callback.onResponse(response.get());
      } else if (outcome.retryable() && safe && count < MOST_ATTEMPTS) {
        current = thread.schedule(RETRY_DELAY.multipliedBy(count - 1L), this::next);
      } else {
        callback.onFailure(
            outcome.status().isOk()
                ? Status.INTERNAL.withDescription("lodestone proxy: the member sent no response")
                : outcome.status());
      }
    }

    @Override
    public void cancel() {
      current.cancel();
    }
  }
}
