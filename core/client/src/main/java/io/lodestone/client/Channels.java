package io.lodestone.client;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.transport.MemberChannel;
import io.lodestone.tls.ReloadingKeyManager;
import io.lodestone.tls.ReloadingTrustManager;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes gRPC channels to members. They connect on first use. */
public final class Channels {
  private static final Logger LOG = LoggerFactory.getLogger(Channels.class);

  /** Above etcd's {@code --grpc-keepalive-min-time} of 5 s, below which a server hangs up. */
  private static final long KEEPALIVE_SECONDS = 10;

  static final int MAX_ANSWER_BYTES = 64 << 20;

  /**
   * The initial flow-control window: with half of it, a snapshot takes a tenth longer. gRPC
   * enlarges it by itself on connections with high latency.
   */
  private static final int WINDOW_BYTES = 2 << 20;

  private Channels() {}

  /** Reads the TLS files, and again when they change; fails if they are unusable now. */
  static MemberChannel open(Endpoint endpoint, ClientOptions options) {
    warn(endpoint, options.tls());
    Supplier<NettyChannelBuilder> builders = builders(endpoint, options);
    return new MemberChannel(() -> builders.get().build());
  }

  /**
   * A builder with the address, TLS and timeouts, for callers that manage the channel themselves.
   */
  public static NettyChannelBuilder prepare(Endpoint endpoint, ClientOptions options) {
    warn(endpoint, options.tls());
    return builders(endpoint, options).get();
  }

  private static Supplier<NettyChannelBuilder> builders(Endpoint endpoint, ClientOptions options) {
    if (!endpoint.tls()) {
      return () -> builder(endpoint, options).usePlaintext();
    }
    SslContext tls = sslContext(options.tls());
    return () -> {
      NettyChannelBuilder builder = builder(endpoint, options).sslContext(tls);
      options.tls().serverName().ifPresent(builder::overrideAuthority);
      return builder;
    };
  }

  private static void warn(Endpoint endpoint, TlsOptions tls) {
    if (!endpoint.tls() && tls.hasSettings()) {
      LOG.atWarn()
          .addKeyValue("endpoint", endpoint)
          .addKeyValue("hint", "write the endpoint with https://")
          .log("the scheme is http, so the TLS files and options are ignored");
    } else if (endpoint.tls() && tls.insecureSkipVerify()) {
      LOG.atWarn()
          .addKeyValue("endpoint", endpoint)
          .log("the member's certificate is not verified: any server at that address is trusted");
    }
  }

  private static NettyChannelBuilder builder(Endpoint endpoint, ClientOptions options) {
    return to(endpoint)
        .directExecutor()
        .withOption(
            ChannelOption.CONNECT_TIMEOUT_MILLIS,
            Math.toIntExact(options.connectTimeout().toMillis()))
        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .maxInboundMessageSize(MAX_ANSWER_BYTES)
        .initialFlowControlWindow(WINDOW_BYTES);
  }

  private static NettyChannelBuilder to(Endpoint endpoint) {
    return endpoint.socket().isPresent()
        ? UnixChannels.to(endpoint.socket().get())
        : ProcessEventLoop.applyToTcp(toHost(endpoint));
  }

  private static NettyChannelBuilder toHost(Endpoint endpoint) {
    if (endpoint.hasUsualName()) {
      return NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port());
    }
    String target = AnyHostResolverProvider.target(endpoint.host(), endpoint.port());
    // Leaves out the port, since gRPC would take host and port for the name in the certificate.
    return NettyChannelBuilder.forTarget(target).overrideAuthority(endpoint.certifiedName());
  }

  private static SslContext sslContext(TlsOptions tls) {
    SslContextBuilder builder = GrpcSslContexts.forClient();
    if (tls.insecureSkipVerify()) {
      builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
    } else if (tls.caFile().isPresent()) {
      builder.trustManager(new ReloadingTrustManager(tls.caFile().get()));
    } else {
      builder.trustManager(ReloadingTrustManager.ofPlatform());
    }
    if (tls.certificateFile().isPresent() && tls.keyFile().isPresent()) {
      builder.keyManager(new ReloadingKeyManager(tls.certificateFile().get(), tls.keyFile().get()));
    }
    try {
      return builder.build();
    } catch (SSLException | IllegalArgumentException e) {
      throw new LodestoneException(
          "TLS cannot be set up: " + e.getMessage(),
          "check the certificate, its key and the CA",
          e);
    }
  }
}
