package io.lodestone.proxy.members;

import io.grpc.Status;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrantResponse;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.LeaseRevokeResponse;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.lease.KeepAliveMultiplexer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the proxy's key under the resolver prefix, with a lease. Registers again if the lease is
 * lost.
 */
public final class ProxyRegistration {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyRegistration.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int RENEWALS_PER_TTL = 3;

  private final ResolverSettings settings;
  private final Member self;
  private final OwnCalls calls;
  private final KeepAliveMultiplexer keepAlives;
  private final ProxyThread thread;
  private OptionalLong lease = OptionalLong.empty();
  private boolean failing;
  private boolean stopped;

  public ProxyRegistration(
      ResolverSettings settings,
      Member self,
      OwnCalls calls,
      KeepAliveMultiplexer keepAlives,
      ProxyThread thread) {
    this.settings = settings;
    this.self = self;
    this.calls = calls;
    this.keepAlives = keepAlives;
    this.thread = thread;
  }

  public void start() {
    if (stopped) {
      return;
    }
    CompletableFuture<Void> round = lease.isPresent() ? renew(lease.getAsLong()) : register();
    var unused = round.whenComplete((done, failure) -> scheduleNext(Optional.ofNullable(failure)));
  }

  private void scheduleNext(Optional<Throwable> failure) {
    if (failure.isPresent() && !failing && !stopped) {
      LOG.atWarn()
          .addKeyValue("reason", Status.fromThrowable(failure.get()).getDescription())
          .addKeyValue(
              "hint", "with authentication, pass a --user that can write under --resolver-prefix")
          .log("cannot register the proxy; trying again");
    }
    failing = failure.isPresent();
    thread.schedule(
        failing
            ? RETRY_DELAY
            : Duration.ofSeconds(settings.ttlSeconds()).dividedBy(RENEWALS_PER_TTL),
        this::start);
  }

  private CompletableFuture<Void> renew(long id) {
    return calls
        .withLogin(metadata -> keepAlives.renew(id, metadata))
        .thenCompose(
            renewed -> {
              if (renewed.getTTL() > 0 || stopped) {
                return CompletableFuture.completedFuture(null);
              }
              lease = OptionalLong.empty();
              return register();
            });
  }

  private CompletableFuture<Void> register() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(settings.ttlSeconds()).build();
    return calls
        .call(LeaseGrpc.getLeaseGrantMethod(), grant, LeaseGrantResponse.parser())
        .thenCompose(granted -> put(granted.getID()));
  }

  private CompletableFuture<Void> put(long id) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(settings.key(self))
            .setValue(ResolverSettings.encode(self))
            .setLease(id)
            .build();
    return calls
        .call(KVGrpc.getPutMethod(), put, PutResponse.parser())
        .thenRun(
            () -> {
              lease = OptionalLong.of(id);
              LOG.atInfo().addKeyValue("key", KeyText.of(put.getKey())).log("registered the proxy");
            });
  }

  /** Removes the key, so that clients learn at once that the proxy is gone. */
  public CompletableFuture<Void> stop() {
    stopped = true;
    if (lease.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return calls
        .call(
            LeaseGrpc.getLeaseRevokeMethod(),
            LeaseRevokeRequest.newBuilder().setID(lease.getAsLong()).build(),
            LeaseRevokeResponse.parser())
        .thenRun(() -> LOG.atInfo().log("removed the proxy's registration"));
  }
}
