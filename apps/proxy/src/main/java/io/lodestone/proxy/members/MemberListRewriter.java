package io.lodestone.proxy.members;

import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.ports.call.CallStatus;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers MemberList with proxies instead of members, by the rules of etcd's proxy, so that clients
 * that sync their endpoints stay with the proxies. It lists the registered proxies, else this one.
 * A proxy that advertises no address lists the cluster's members.
 */
public final class MemberListRewriter implements UnaryHandler {
  private static final Logger LOG = LoggerFactory.getLogger(MemberListRewriter.class);

  private final Supplier<Optional<Member>> self;
  private final Optional<ResolverSettings> resolver;
  private final OwnCalls calls;
  private final UnaryHandler next;

  /**
   * @param self this proxy as a member; empty if it advertises no address
   */
  public MemberListRewriter(
      Supplier<Optional<Member>> self,
      Optional<ResolverSettings> resolver,
      OwnCalls calls,
      UnaryHandler next) {
    this.self = self;
    this.resolver = resolver;
    this.calls = calls;
    this.next = next;
  }

  /** The cluster is asked too: it checks the caller, and gives the header. */
  @Override
  public Cancellable call(UnaryRequest request, UnaryCallback callback) {
    if (!(request.message() instanceof MemberListRequest) || self.get().isEmpty()) {
      return next.call(request, callback);
    }
    CompletableFuture<RawMessage> ofCluster = new CompletableFuture<>();
    CompletableFuture<RawMessage> ofProxies =
        ofCluster.thenCombine(proxies(self.get().get()), MemberListRewriter::replace);
    var unused =
        ofProxies.whenComplete(
            (response, failure) -> {
              if (failure == null) {
                callback.onResponse(response);
              } else if (!ofProxies.isCancelled()) {
                callback.onFailure(CallStatus.of(failure));
              }
            });
    Cancellable call =
        next.call(request, UnaryCallback.of(ofCluster::complete, callback::onFailure));
    return () -> {
      call.cancel();
      ofProxies.cancel(false);
    };
  }

  private static RawMessage replace(RawMessage ofCluster, List<Member> proxies) {
    return RawMessage.of(
        ofCluster.parse(MemberListResponse.parser()).toBuilder()
            .clearMembers()
            .addAllMembers(proxies)
            .build());
  }

  private CompletableFuture<List<Member>> proxies(Member own) {
    if (resolver.isEmpty()) {
      return CompletableFuture.completedFuture(List.of(own));
    }
    KeyRange folder = KeyRange.prefix(resolver.get().folder());
    RangeRequest registered =
        RangeRequest.newBuilder().setKey(folder.start()).setRangeEnd(folder.end()).build();
    return calls
        .call(KVGrpc.getRangeMethod(), registered, RangeResponse.parser())
        .thenApply(
            found ->
                found.getKvsList().stream()
                    .flatMap(kv -> ResolverSettings.decode(kv.getValue()).stream())
                    .toList())
        .exceptionally(
            failure -> {
              LOG.atDebug()
                  .setCause(failure)
                  .log("cannot read the registered proxies; listing this one");
              return List.of();
            })
        .thenApply(all -> all.isEmpty() ? List.of(own) : all);
  }
}
