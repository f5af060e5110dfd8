package io.lodestone.proxy.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.proxypb.HoldWritesRequest;
import io.lodestone.api.proxypb.ProxyGrpc;
import io.lodestone.api.proxypb.ProxyStatusRequest;
import io.lodestone.api.proxypb.ProxyStatusResponse;
import io.lodestone.api.proxypb.ReleaseWritesRequest;
import io.lodestone.api.proxypb.SwitchClusterRequest;
import io.lodestone.api.proxypb.TrafficRequest;
import io.lodestone.api.proxypb.TrafficResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.ProxyAdminClient;
import io.lodestone.ports.call.CallStatus;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.traffic.TrafficLedger;
import io.lodestone.proxy.upstream.Upstream;
import io.lodestone.settings.Durations;
import io.lodestone.tls.ReloadingSecret;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The gRPC service {@code lodestonepb.Proxy}. Anybody may read the traffic, as in the metrics. All
 * other methods need the admin token, and are off without one. Thread-safe.
 */
public final class AdminService implements BindableService {
  private final Optional<ReloadingSecret> token;
  private final ProxyThread thread;
  private final Upstream upstream;
  private final TrafficLedger ledger;
  private final WriteHold hold;
  private final ClusterSwitch clusterSwitch;

  public AdminService(
      Optional<ReloadingSecret> token,
      ProxyThread thread,
      Upstream upstream,
      TrafficLedger ledger,
      WriteHold hold,
      ClusterSwitch clusterSwitch) {
    this.token = token;
    this.thread = thread;
    this.upstream = upstream;
    this.ledger = ledger;
    this.hold = hold;
    this.clusterSwitch = clusterSwitch;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerInterceptors.intercept(new Methods(), new TokenCheck());
  }

  private final class TokenCheck implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (call.getMethodDescriptor().equals(ProxyGrpc.getTrafficMethod()) || isAdmin(headers)) {
        return next.startCall(call, headers);
      }
      call.close(
          Status.PERMISSION_DENIED.withDescription(
              token.isEmpty()
                  ? "the proxy was started without --admin-token-file"
                  : "the admin token is wrong"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }

    private boolean isAdmin(Metadata headers) {
      byte[] shown = headers.get(ProxyAdminClient.TOKEN);
      return shown != null
          && token
              .filter(own -> MessageDigest.isEqual(shown, own.value().getBytes(UTF_8)))
              .isPresent();
    }
  }

  private final class Methods extends ProxyGrpc.ProxyImplBase {
    @Override
    public void traffic(TrafficRequest request, StreamObserver<TrafficResponse> out) {
      respond(out, thread.supply(ledger::report));
    }

    @Override
    public void status(ProxyStatusRequest request, StreamObserver<ProxyStatusResponse> out) {
      respond(out, thread.supply(AdminService.this::status));
    }

    @Override
    public void holdWrites(HoldWritesRequest request, StreamObserver<ProxyStatusResponse> out) {
      respondAfter(out, () -> hold.begin(duration(request)));
    }

    @Override
    public void releaseWrites(
        ReleaseWritesRequest request, StreamObserver<ProxyStatusResponse> out) {
      respondAfter(
          out,
          () -> {
            hold.release();
            return CompletableFuture.completedFuture(null);
          });
    }

    @Override
    public void switchCluster(
        SwitchClusterRequest request, StreamObserver<ProxyStatusResponse> out) {
      respondAfter(out, () -> switchTo(request));
    }
  }

  private static Duration duration(HoldWritesRequest request) {
    if (request.getMillis() <= 0 || request.getMillis() > WriteHold.LONGEST.toMillis()) {
      throw invalid("writes can be held for 1 ms to " + Durations.text(WriteHold.LONGEST));
    }
    return Duration.ofMillis(request.getMillis());
  }

  private CompletableFuture<Void> switchTo(SwitchClusterRequest request) {
    if (request.getEndpointsCount() == 0) {
      throw invalid("the new cluster has no endpoints");
    }
    try {
      return clusterSwitch.to(
          request.getEndpointsList().stream().map(Endpoint::parse).toList(), request.getForce());
    } catch (LodestoneException e) {
      throw invalid(e.getMessage());
    }
  }

  private static StatusRuntimeException invalid(String why) {
    return Status.INVALID_ARGUMENT.withDescription(why).asRuntimeException();
  }

  private ProxyStatusResponse status() {
    return ProxyStatusResponse.newBuilder()
        .addAllEndpoints(upstream.endpoints().stream().map(Endpoint::toString).toList())
        .setMember(upstream.member().toString())
        .setHealthy(upstream.problem().isEmpty())
        .setHoldMillis(hold.remaining().toMillis())
        .setHeldWrites(hold.heldWrites())
        .build();
  }

  private void respondAfter(
      StreamObserver<ProxyStatusResponse> out, Supplier<CompletableFuture<Void>> action) {
    respond(out, thread.begin(action).thenApplyAsync(done -> status(), thread));
  }

  private static <A> void respond(StreamObserver<A> out, CompletableFuture<A> result) {
    var unused =
        result.whenComplete(
            (response, failure) -> {
              if (failure == null) {
                out.onNext(response);
                out.onCompleted();
              } else {
                out.onError(CallStatus.of(failure).asRuntimeException());
              }
            });
  }
}
