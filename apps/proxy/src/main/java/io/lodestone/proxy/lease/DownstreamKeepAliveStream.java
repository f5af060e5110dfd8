package io.lodestone.proxy.lease;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.traffic.TrafficAccount;
import io.lodestone.proxy.traffic.TrafficLedger;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** One client's keepalive stream. Its responses have the order of its requests, as in etcd. */
final class DownstreamKeepAliveStream implements DownstreamCall.Listener {
  private static final int MOST_UNANSWERED = 4096;

  private final DownstreamCall call;
  private final KeepAliveGroup group;
  private final TrafficLedger ledger;
  private final Queue<Request> unanswered = new ArrayDeque<>();
  private boolean reading = true;
  private boolean halfClosed;

  private record Request(
      TrafficAccount account, CompletableFuture<LeaseKeepAliveResponse> result) {}

  DownstreamKeepAliveStream(DownstreamCall call, KeepAliveGroup group, TrafficLedger ledger) {
    this.call = call;
    this.group = group;
    this.ledger = ledger;
  }

  @Override
  public void onMessage(Message message) {
    Request request = new Request(ledger.count(call, message), new CompletableFuture<>());
    unanswered.add(request);
    var unused = request.result().whenComplete((response, failure) -> onReady());
    reading = false;
    readIfRoom();
    group.renew(((LeaseKeepAliveRequest) message).getID(), this, request.result());
  }

  private void readIfRoom() {
    if (!reading && unanswered.size() < MOST_UNANSWERED) {
      reading = true;
      call.requestNext();
    }
  }

  @Override
  public void onReady() {
    while (!unanswered.isEmpty() && unanswered.element().result().isDone() && call.isReady()) {
      answer(unanswered.remove());
    }
    readIfRoom();
    if (halfClosed && unanswered.isEmpty()) {
      call.close(Status.OK);
    }
  }

  private void answer(Request request) {
    try {
      LeaseKeepAliveResponse response = request.result().join();
      RawMessage encoded = RawMessage.of(response);
      ledger.renewed(request.account(), response.getID(), response.getTTL());
      request.account().sent(encoded);
      call.send(encoded);
    } catch (CompletionException e) {
      call.close(Status.fromThrowable(e));
    }
  }

  @Override
  public void onHalfClose() {
    halfClosed = true;
    onReady();
  }

  @Override
  public void onEnd() {
    unanswered.clear();
    group.leave();
  }
}
