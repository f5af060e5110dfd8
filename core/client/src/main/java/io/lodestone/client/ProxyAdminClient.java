package io.lodestone.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lodestone.api.FailureText;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.proxypb.HoldWritesRequest;
import io.lodestone.api.proxypb.ProxyGrpc;
import io.lodestone.api.proxypb.ProxyStatusRequest;
import io.lodestone.api.proxypb.ProxyStatusResponse;
import io.lodestone.api.proxypb.ReleaseWritesRequest;
import io.lodestone.api.proxypb.SwitchClusterRequest;
import io.lodestone.api.proxypb.TrafficRequest;
import io.lodestone.api.proxypb.TrafficResponse;
import io.lodestone.client.transport.MemberChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Controls one {@code lodestone proxy}, and reads its traffic. Thread-safe; its methods block. */
public final class ProxyAdminClient implements AutoCloseable {
  /** The metadata with the admin token. */
  public static final Metadata.Key<byte[]> TOKEN =
      Metadata.Key.of("lodestone-admin-token-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** The proxy itself waits this long for a new cluster. */
  private static final Duration SWITCH_TIME = Duration.ofSeconds(5);

  private final Endpoint proxy;
  private final MemberChannel channel;
  private final Duration timeout;
  private final Metadata headers = new Metadata();

  /** Does not connect yet. Uses the TLS settings and timeouts of {@code options}. */
  public ProxyAdminClient(Endpoint proxy, ClientOptions options, Optional<String> adminToken) {
    this.proxy = proxy;
    this.channel = Channels.open(proxy, options);
    this.timeout = options.callTimeout();
    adminToken.ifPresent(token -> headers.put(TOKEN, token.getBytes(UTF_8)));
  }

  /** Who has done what since the proxy began; empty if the server is no proxy. Needs no token. */
  public Optional<TrafficResponse> traffic() {
    try {
      return Optional.of(stub(Duration.ZERO).traffic(TrafficRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
        return Optional.empty();
      }
      throw explained(e);
    }
  }

  public ProxyStatusResponse status() {
    return call(() -> stub(Duration.ZERO).status(ProxyStatusRequest.getDefaultInstance()));
  }

  /** Holds writes for at most {@code duration}. When this returns, no write is under way. */
  public ProxyStatusResponse holdWrites(Duration duration) {
    return call(
        () ->
            stub(duration)
                .holdWrites(HoldWritesRequest.newBuilder().setMillis(duration.toMillis()).build()));
  }

  public ProxyStatusResponse releaseWrites() {
    return call(() -> stub(Duration.ZERO).releaseWrites(ReleaseWritesRequest.getDefaultInstance()));
  }

  /**
   * When this returns, the proxy uses the other cluster, also after a restart. Refused if that is
   * known to have a lower revision.
   */
  public ProxyStatusResponse switchCluster(List<Endpoint> endpoints) {
    return switchCluster(endpoints, SwitchClusterRequest.newBuilder());
  }

  /** The same, whatever revision the other cluster has. */
  public ProxyStatusResponse forceSwitch(List<Endpoint> endpoints) {
    return switchCluster(endpoints, SwitchClusterRequest.newBuilder().setForce(true));
  }

  private ProxyStatusResponse switchCluster(
      List<Endpoint> endpoints, SwitchClusterRequest.Builder builder) {
    SwitchClusterRequest request =
        builder.addAllEndpoints(endpoints.stream().map(Endpoint::toString).toList()).build();
    return call(() -> stub(SWITCH_TIME).switchCluster(request));
  }

  private ProxyGrpc.ProxyBlockingStub stub(Duration work) {
    channel.revive();
    return ProxyGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(timeout.plus(work).toMillis(), TimeUnit.MILLISECONDS);
  }

  private ProxyStatusResponse call(Supplier<ProxyStatusResponse> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      throw explained(e);
    }
  }

  private LodestoneException explained(StatusRuntimeException e) {
    String said = "proxy " + proxy + ": " + KeyText.visible(FailureText.reason(e.getStatus()));
    return switch (e.getStatus().getCode()) {
      case UNIMPLEMENTED ->
          new LodestoneException(
                  proxy + " is not a lodestone proxy", "use the address on which a proxy listens")
              .remediedBy(ClientRemedy.PROXY_ADDRESS);
      case PERMISSION_DENIED ->
          new LodestoneException(
                  said, "start the proxy with an admin token, and pass the same token here")
              .remediedBy(ClientRemedy.PROXY_ADMIN_TOKEN);
      case OUT_OF_RANGE ->
          new LodestoneException(
                  said,
                  "check the new cluster's endpoints and revision; if you force a switch to a lower one, watches miss changes")
              .remediedBy(ClientRemedy.FORCE_PROXY_SWITCH);
      case ABORTED ->
          new LodestoneException(said, "check the proxy's status, and try again")
              .remediedBy(ClientRemedy.PROXY_STATUS);
      case INVALID_ARGUMENT, FAILED_PRECONDITION ->
          new LodestoneException(said, "this proxy is unchanged; fix the cause and try again");
      default ->
          new LodestoneException(
              "proxy " + proxy + " cannot be reached",
              "check its address, that it is running, and the TLS options",
              e);
    };
  }

  @Override
  public void close() {
    channel.close();
  }
}
