package io.lodestone.proxy;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.RangeChunks;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.Effect;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryRequest;
import io.lodestone.proxy.traffic.ClientLimiter;
import io.lodestone.proxy.traffic.TrafficAccount;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Serves a RangeStream call by ranges, at the pace of the client. So it works with clusters before
 * etcd 3.7, keeps to the namespace and to the limit of keys, and outlives a member.
 */
@NullMarked
final class RangeStreamListener implements DownstreamCall.Listener, UnaryCallback {
  private static final MethodDescriptor<Message, RawMessage> RANGE =
      RawMessage.method(KVGrpc.getRangeMethod());

  private final DownstreamCall call;
  private final UnaryCallListener.Context context;
  private final ProxyThread thread;
  private Optional<RangeChunks> chunks = Optional.empty();
  private Optional<TrafficAccount> account = Optional.empty();
  private ClientLimiter.Permit permit = ClientLimiter.Permit.UNCOUNTED;
  private Cancellable forwarded = Cancellable.DONE;
  private boolean awaitsClient;

  RangeStreamListener(DownstreamCall call, UnaryCallListener.Context context, ProxyThread thread) {
    this.call = call;
    this.context = context;
    this.thread = thread;
  }

  @Override
  public void onMessage(Message message) {
    account = Optional.of(context.ledger().count(call, message));
    Optional<ClientLimiter.Permit> admitted = context.limiter().admit(call.client(), Effect.READ);
    if (admitted.isEmpty()) {
      end(ErrorCode.TOO_MANY_REQUESTS.toStatus());
      return;
    }
    permit = admitted.get();
    try {
      chunks = Optional.of(new RangeChunks((RangeRequest) message));
    } catch (StatusRuntimeException e) {
      end(e.getStatus());
      return;
    }
    forward();
  }

  @Override
  public void onHalfClose() {
    if (account.isEmpty()) {
      call.close(Status.INTERNAL.withDescription("Half-closed without a request"));
    }
  }

  private void forward() {
    forwarded =
        context
            .handler()
            .call(UnaryRequest.of(RANGE, chunks.orElseThrow().next(), call.metadata()), this);
  }

  @Override
  public void onResponse(RawMessage response) {
    RawMessage chunk =
        RawMessage.of(chunks.orElseThrow().accept(response.parse(RangeResponse.parser())));
    account.orElseThrow().sent(chunk);
    call.send(chunk);
    if (chunks.orElseThrow().isDone()) {
      end(Status.OK);
    } else {
      awaitsClient = true;
      thread.execute(this::onReady); // The cache answers at once, which would nest the calls.
    }
  }

  @Override
  public void onReady() {
    if (awaitsClient && call.isReady()) {
      awaitsClient = false;
      forward();
    }
  }

  @Override
  public void onFailure(Status status) {
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && chunks.orElseThrow().shrink()) {
      awaitsClient = true;
      thread.execute(this::onReady);
    } else {
      end(status);
    }
  }

  private void end(Status status) {
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
      account.orElseThrow().refused();
    }
    releasePermit();
    call.close(status);
  }

  private void releasePermit() {
    permit.release();
    permit = ClientLimiter.Permit.UNCOUNTED;
  }

  @Override
  public void onEnd() {
    forwarded.cancel();
    releasePermit();
  }
}
