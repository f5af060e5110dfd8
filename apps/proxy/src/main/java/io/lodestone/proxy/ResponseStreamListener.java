package io.lodestone.proxy;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.v3electionpb.LeaderRequest;
import io.lodestone.api.v3electionpb.LeaderResponse;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.kv.KeyNamespace;
import io.lodestone.proxy.traffic.TrafficAccount;
import io.lodestone.proxy.traffic.TrafficLedger;
import io.lodestone.proxy.upstream.Upstream;
import io.lodestone.proxy.upstream.UpstreamCall;
import java.time.Duration;
import java.util.Optional;

/**
 * Serves a call with one request and many responses, a snapshot or the observation of an election,
 * at the pace of the client. An observation continues on another member if its own fails.
 */
final class ResponseStreamListener
    implements DownstreamCall.Listener, UpstreamCall.Listener<RawMessage> {
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);
  private static final Status NO_SNAPSHOT =
      Status.PERMISSION_DENIED.withDescription(
          "lodestone proxy: a snapshot has the keys of all namespaces; take it from a member");

  private final DownstreamCall call;
  private final Context context;
  private Message request;
  private TrafficAccount account;
  private Optional<UpstreamCall<Message, RawMessage>> source = Optional.empty();
  private Cancellable retry = Cancellable.DONE;
  private boolean awaitsClient;
  private long observedRevision;

  /** What all such calls share. */
  record Context(
      Upstream upstream, KeyNamespace namespace, TrafficLedger ledger, ProxyThread thread) {}

  ResponseStreamListener(DownstreamCall call, Context context) {
    this.call = call;
    this.context = context;
  }

  @Override
  public void onMessage(Message message) {
    account = context.ledger().count(call, message);
    if (message instanceof SnapshotRequest && !context.namespace().isRoot()) {
      account.refused();
      call.close(NO_SNAPSHOT);
      return;
    }
    request =
        message instanceof LeaderRequest leader ? context.namespace().toCluster(leader) : message;
    forward();
  }

  private boolean observes() {
    return request instanceof LeaderRequest;
  }

  private void forward() {
    UpstreamCall<Message, RawMessage> started =
        context
            .upstream()
            .call(
                call.method(),
                call.metadata(),
                observes() ? UpstreamCall.Affinity.NONE : UpstreamCall.Affinity.MEMBER,
                this);
    source = Optional.of(started);
    awaitsClient = false;
    started.requestNext();
    started.send(request);
    started.halfClose();
  }

  @Override
  public void onMessage(RawMessage response) {
    if (observes()) {
      observed(response.parse(LeaderResponse.parser()));
    } else {
      send(response);
    }
    awaitsClient = true;
    if (call.isReady()) {
      onReady();
    }
  }

  /** A repeated observation begins with the leader that the client knows. */
  private void observed(LeaderResponse leader) {
    if (leader.getKv().getModRevision() != observedRevision) {
      observedRevision = leader.getKv().getModRevision();
      send(RawMessage.of(context.namespace().toTenant(leader)));
    }
  }

  private void send(RawMessage response) {
    account.sent(response);
    call.send(response);
  }

  @Override
  public void onReady() {
    if (awaitsClient) {
      awaitsClient = false;
      source.ifPresent(UpstreamCall::requestNext);
    }
  }

  @Override
  public void onClose(UpstreamCall.Outcome outcome) {
    if (outcome.retryable() && (observes() || outcome.unexecuted())) {
      retry = context.thread().schedule(RETRY_DELAY, this::forward);
    } else {
      call.close(outcome.status());
    }
  }

  @Override
  public void onEnd() {
    retry.cancel();
    source.ifPresent(UpstreamCall::cancel);
  }
}
