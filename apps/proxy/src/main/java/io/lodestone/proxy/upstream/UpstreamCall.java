package io.lodestone.proxy.upstream;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.Cancellable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One call to one member. Until a member is connected, it buffers its requests. When it fails, it
 * tells its owner whether another attempt is promising and safe. Confined to the proxy thread.
 */
public final class UpstreamCall<Q, A> implements Cancellable {
  /**
   * Go's clients know by this text that a write was not sent, and repeat it at another endpoint.
   */
  private static final Status UNCONNECTED =
      Status.UNAVAILABLE.withDescription("there is no connection available");

  private static final Status MEMBER_LOST =
      Status.UNAVAILABLE.withDescription("lodestone proxy: the connection to the member was lost");

  /** Errors by which a member refuses a call before it looks at the request. */
  private static final Set<ErrorCode> REFUSALS =
      Set.of(ErrorCode.NO_LEADER, ErrorCode.NOT_SUPPORTED_FOR_LEARNER);

  /** Whether the proxy ends a running call when it turns elsewhere. */
  public enum Affinity {
    /** It ends when the proxy turns to another member. */
    NONE,
    /** It ends only when the proxy turns to another cluster. */
    CLUSTER,
    /** It runs to its end. */
    MEMBER
  }

  /** Receives the responses, unless the call was cancelled. */
  public interface Listener<A> {
    void onMessage(A response);

    void onClose(Outcome outcome);
  }

  /**
   * How a call has ended.
   *
   * @param status for the client, unless the call is repeated
   * @param retryable whether another attempt may succeed
   * @param unexecuted whether the current cluster has certainly not executed the request
   */
  public record Outcome(Status status, boolean retryable, boolean unexecuted) {}

  private final Upstream upstream;
  private final MethodDescriptor<Q, A> method;
  private final CallMetadata metadata;
  private final Affinity affinity;
  private final Listener<A> listener;
  private final List<Consumer<ClientCall<Q, A>>> buffered = new ArrayList<>();
  private Optional<ClientCall<Q, A>> call = Optional.empty();

  /** Set if the proxy itself has ended the call, and then replaces gRPC's status. */
  private Optional<Outcome> forced = Optional.empty();

  private boolean ended;

  UpstreamCall(
      Upstream upstream,
      MethodDescriptor<Q, A> method,
      CallMetadata metadata,
      Affinity affinity,
      Listener<A> listener) {
    this.upstream = upstream;
    this.method = method;
    this.metadata = metadata;
    this.affinity = affinity;
    this.listener = listener;
  }

  public void send(Q request) {
    apply(started -> started.sendMessage(request));
  }

  public void halfClose() {
    apply(ClientCall::halfClose);
  }

  /** Lets one more response arrive. */
  public void requestNext() {
    apply(started -> started.request(1));
  }

  private void apply(Consumer<ClientCall<Q, A>> step) {
    if (ended || forced.isPresent()) {
      return;
    }
    if (call.isPresent()) {
      step.accept(call.get());
    } else {
      buffered.add(step);
    }
  }

  @Override
  public void cancel() {
    if (!ended) {
      ended = true;
      call.ifPresentOrElse(
          started -> started.cancel("no client needs the call", null),
          () -> upstream.stopWaiting(this));
    }
  }

  void startOn(UpstreamMember member) {
    Tracer tracer = new Tracer();
    ClientCall<Q, A> started =
        member
            .channel()
            .newCall(method, CallOptions.DEFAULT.withStreamTracerFactory(tracer.factory()));
    call = Optional.of(started);
    member.add(this);
    started.start(new Responses(member, tracer), upstream.headers(metadata));
    buffered.forEach(step -> step.accept(started));
    buffered.clear();
  }

  void failUnconnected() {
    if (!ended) {
      ended = true;
      listener.onClose(
          new Outcome(
              metadata.requiresLeader() ? ErrorCode.NO_LEADER.toStatus() : UNCONNECTED,
              false,
              true));
    }
  }

  void evictIf(Affinity kind) {
    if (affinity == kind) {
      abort(new Outcome(MEMBER_LOST, true, kind == Affinity.CLUSTER));
    }
  }

  private void abort(Outcome outcome) {
    if (!ended && forced.isEmpty()) {
      forced = Optional.of(outcome);
      call.orElseThrow().cancel(outcome.status().getDescription(), null);
    }
  }

  private Outcome outcome(Status status, UpstreamMember member, boolean sent) {
    Optional<ErrorCode> code = ErrorCode.of(status);
    if (code.filter(REFUSALS::contains).isPresent()) {
      member.record(status);
      return new Outcome(status, upstream.hasHealthyMemberBesides(member), true);
    }
    if (code.isPresent() && code.get() != ErrorCode.WATCH_CANCELED) {
      return new Outcome(
          status, code.get() == ErrorCode.LEADER_CHANGED || code.get() == ErrorCode.STOPPED, false);
    }
    if (isConnectionFailure(status)) {
      member.record(status);
      return new Outcome(sent ? MEMBER_LOST : UNCONNECTED, true, !sent);
    }
    return new Outcome(status, false, false);
  }

  /** A member that stops cancels its calls. Only a status made in this process has a cause. */
  private static boolean isConnectionFailure(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, CANCELLED -> true;
      case UNKNOWN, INTERNAL -> status.getCause() != null;
      default -> false;
    };
  }

  private final class Responses extends ClientCall.Listener<A> {
    private final UpstreamMember member;
    private final Tracer tracer;

    Responses(UpstreamMember member, Tracer tracer) {
      this.member = member;
      this.tracer = tracer;
    }

    @Override
    public void onMessage(A response) {
      if (!ended && forced.isEmpty()) {
        listener.onMessage(response);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      member.remove(UpstreamCall.this);
      tracer.releaseMemory();
      if (!ended) {
        ended = true;
        listener.onClose(forced.orElseGet(() -> outcome(status, member, tracer.sent)));
      }
    }
  }

  /** Sees whether the call has reached the socket, and ends a large read if memory is short. */
  private final class Tracer extends ClientStreamTracer {
    private boolean sent;
    private long receivedBytes;
    private long countedBytes;

    Factory factory() {
      return new Factory() {
        @Override
        public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
          return Tracer.this;
        }
      };
    }

    @Override
    public void outboundHeaders() {
      sent = true;
    }

    @Override
    public void inboundWireSize(long bytes) {
      receivedBytes += bytes;
      if (ended
          || receivedBytes <= MemoryLimiter.SMALL_BYTES
          || affinity != Affinity.NONE
          || method.getType() != MethodDescriptor.MethodType.UNARY) {
        return;
      }
      boolean permitted = upstream.memory().take(receivedBytes - countedBytes);
      countedBytes = receivedBytes;
      if (!permitted) {
        releaseMemory();
        abort(new Outcome(ErrorCode.TOO_MANY_REQUESTS.toStatus(), false, false));
      }
    }

    void releaseMemory() {
      if (countedBytes > 0) {
        upstream.memory().release(countedBytes);
        countedBytes = 0;
      }
    }
  }
}
