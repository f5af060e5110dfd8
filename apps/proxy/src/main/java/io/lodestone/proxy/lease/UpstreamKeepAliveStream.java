package io.lodestone.proxy.lease;

import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.upstream.Upstream;
import io.lodestone.proxy.upstream.UpstreamCall;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * One keepalive stream to the cluster, which answers its requests in order. If the cluster refuses
 * a renewal, it ends the stream; only the oldest renewal fails then, and the others are sent again.
 */
final class UpstreamKeepAliveStream implements UpstreamCall.Listener<LeaseKeepAliveResponse> {
  private static final Duration LAG = Duration.ofMillis(500);

  private final KeepAliveGroup group;
  private final UpstreamCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;
  private final Queue<Sent> unanswered = new ArrayDeque<>();

  private record Sent(SharedRenewal renewal, long nanos) {}

  UpstreamKeepAliveStream(Upstream upstream, CallMetadata metadata, KeepAliveGroup group) {
    this.group = group;
    this.call =
        upstream.call(
            LeaseGrpc.getLeaseKeepAliveMethod(), metadata, UpstreamCall.Affinity.NONE, this);
    call.requestNext();
  }

  void send(SharedRenewal renewal) {
    unanswered.add(new Sent(renewal, System.nanoTime()));
    call.send(LeaseKeepAliveRequest.newBuilder().setID(renewal.id()).build());
  }

  boolean lags() {
    return !unanswered.isEmpty()
        && System.nanoTime() - unanswered.element().nanos() > LAG.toNanos();
  }

  @Override
  public void onMessage(LeaseKeepAliveResponse response) {
    call.requestNext();
    unanswered.remove().renewal().complete(response);
    if (unanswered.isEmpty()) {
      group.idle(this);
    }
  }

  @Override
  public void onClose(UpstreamCall.Outcome outcome) {
    List<SharedRenewal> all = unanswered.stream().map(Sent::renewal).toList();
    int failed =
        outcome.retryable() || outcome.status().isOk()
            ? 0
            : outcome.unexecuted() ? all.size() : Math.min(1, all.size());
    group.lost(this, all.subList(failed, all.size()));
    all.subList(0, failed).forEach(renewal -> renewal.fail(outcome.status()));
  }

  void close() {
    call.cancel();
  }
}
