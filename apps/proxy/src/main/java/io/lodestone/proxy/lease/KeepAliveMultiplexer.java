package io.lodestone.proxy.lease;

import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.traffic.TrafficLedger;
import io.lodestone.proxy.upstream.Upstream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Serves LeaseKeepAlive. Clients with the same token share streams to the cluster, and renewals of
 * the same lease become one ({@link SharedRenewal}). Different tokens share nothing, since the
 * cluster checks the permission of each renewal.
 */
public final class KeepAliveMultiplexer {
  private final Upstream upstream;
  private final ProxyThread thread;
  private final TrafficLedger ledger;
  private final Map<CallMetadata, KeepAliveGroup> groups = new HashMap<>();
  private long forwarded;

  public KeepAliveMultiplexer(Upstream upstream, ProxyThread thread, TrafficLedger ledger) {
    this.upstream = upstream;
    this.thread = thread;
    this.ledger = ledger;
  }

  public DownstreamCall.Listener serve(DownstreamCall call) {
    return new DownstreamKeepAliveStream(call, join(call.metadata()), ledger);
  }

  /** Renews a lease of the proxy's own, once. */
  public CompletableFuture<LeaseKeepAliveResponse> renew(long id, CallMetadata metadata) {
    KeepAliveGroup group = join(metadata);
    CompletableFuture<LeaseKeepAliveResponse> renewed = new CompletableFuture<>();
    group.renew(id, renewed, renewed);
    return renewed.whenComplete((response, failure) -> group.leave());
  }

  private KeepAliveGroup join(CallMetadata metadata) {
    KeepAliveGroup group =
        groups.computeIfAbsent(
            metadata,
            any ->
                new KeepAliveGroup(
                    upstream, thread, metadata, () -> forwarded++, () -> groups.remove(metadata)));
    group.join();
    return group;
  }

  public int upstreamStreams() {
    return groups.values().stream().mapToInt(KeepAliveGroup::streams).sum();
  }

  /** How many renewals were sent to the cluster. */
  public long forwarded() {
    return forwarded;
  }
}
