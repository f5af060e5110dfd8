package io.lodestone.proxy;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.Logins;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import io.lodestone.proxy.traffic.ClientLimiter;
import io.lodestone.proxy.traffic.TrafficAccount;
import io.lodestone.proxy.traffic.TrafficLedger;
import java.util.Optional;

/**
 * Serves a call with one request and one response: counts it, limits it, and hands it to the
 * handlers.
 */
final class UnaryCallListener implements DownstreamCall.Listener, UnaryCallback {
  private final DownstreamCall call;
  private final Context context;
  private Optional<UnaryRequest> request = Optional.empty();
  private TrafficAccount account;
  private ClientLimiter.Permit permit = ClientLimiter.Permit.UNCOUNTED;
  private Cancellable forwarded = Cancellable.DONE;
  private Cancellable responding = Cancellable.DONE;

  /** What all such calls share. */
  record Context(
      UnaryHandler handler, TrafficLedger ledger, ClientLimiter limiter, Logins logins) {}

  UnaryCallListener(DownstreamCall call, Context context) {
    this.call = call;
    this.context = context;
  }

  @Override
  public void onMessage(Message message) {
    UnaryRequest received = UnaryRequest.of(call.method(), message, call.metadata());
    request = Optional.of(received);
    account = context.ledger().count(call, message);
    Optional<ClientLimiter.Permit> admitted =
        context.limiter().admit(call.client(), received.effect());
    if (admitted.isEmpty()) {
      onFailure(ErrorCode.TOO_MANY_REQUESTS.toStatus());
      return;
    }
    permit = admitted.get();
    forwarded = context.handler().call(received, this);
  }

  @Override
  public void onHalfClose() {
    if (request.isEmpty()) {
      call.close(Status.INTERNAL.withDescription("Half-closed without a request"));
    }
  }

  @Override
  public void onResponse(RawMessage response) {
    UnaryRequest answered = request.orElseThrow();

    if (answered.message() instanceof AuthenticateRequest login) {
      context
          .logins()
          .add(response.parse(AuthenticateResponse.parser()).getToken(), login.getName());
    }
    context.ledger().succeeded(account, answered.message(), response);
    account.sent(response);
    releasePermit();
    responding = call.respond(response);
    forwarded = Cancellable.DONE;
  }

  @Override
  public void onFailure(Status status) {
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
      account.refused();
    }
    forwarded = Cancellable.DONE;
    releasePermit();
    call.close(status);
  }

  /** Called before the client gets the result, so that its next request is admitted. */
  private void releasePermit() {
    permit.release();
    permit = ClientLimiter.Permit.UNCOUNTED;
  }

  @Override
  public void onEnd() {
    forwarded.cancel();
    responding.cancel();
    releasePermit();
  }
}
