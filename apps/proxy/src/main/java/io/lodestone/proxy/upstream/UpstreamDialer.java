package io.lodestone.proxy.upstream;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.KeyText;
import io.lodestone.client.Channels;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.TlsOptions;
import io.lodestone.ports.call.CallerInterceptor;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.transport.EventLoops;
import io.lodestone.ports.transport.NettyTransport;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.PemFiles;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Opens channels to members. Their sockets and callbacks run on the proxy thread. Thread-safe. */
public final class UpstreamDialer {
  private static final int WINDOW_BYTES = 4 << 20;

  private final ClientOptions options;
  private final DialSettings settings;
  private final EventLoops loops;
  private final ProxyThread thread;
  private final MemoryLimiter memory;

  /**
   * @param memory limits responses; a single one may take half of it
   */
  public UpstreamDialer(
      ClientOptions options,
      DialSettings settings,
      EventLoops loops,
      ProxyThread thread,
      MemoryLimiter memory) {
    this.options = options;
    this.settings = settings;
    this.loops = loops;
    this.thread = thread;
    this.memory = memory;
  }

  /**
   * Fails if the proxy's client certificate has a common name. The cluster would take that for the
   * user of every call without a token. etcd's proxy refuses such a certificate too.
   */
  public static void requireAnonymous(TlsOptions tls) {
    Optional<String> name =
        tls.certificateFile()
            .flatMap(file -> CallerInterceptor.commonName(PemFiles.certificates(file).get(0)));
    if (name.filter(user -> !user.isEmpty()).isPresent()) {
      throw new InvalidConfigException(
          "cert has non empty Common Name ("
              + KeyText.visible(name.get())
              + "): "
              + tls.certificateFile().orElseThrow(),
          "the cluster would give this user's rights to every client; issue --cert without a common name");
    }
  }

  ManagedChannel open(Endpoint endpoint) {
    NettyChannelBuilder channel = Channels.prepare(endpoint, options);
    if (endpoint.socket().isEmpty()) {
      channel.eventLoopGroup(loops.firstWorker()).channelType(NettyTransport.HERE.client());
    }
    return channel
        .executor(thread)
        .disableRetry()
        .keepAliveTime(settings.keepaliveTime().toNanos(), TimeUnit.NANOSECONDS)
        .keepAliveTimeout(settings.keepaliveTimeout().toNanos(), TimeUnit.NANOSECONDS)
        .flowControlWindow(WINDOW_BYTES)
        .maxInboundMessageSize((int) Math.min(settings.maxResponseBytes(), memory.mostBytes() / 2))
        .build();
  }

  /** The headers of a call. They keep a certificate that is replaced later from naming a user. */
  Metadata headers(CallMetadata metadata) {
    Metadata headers = metadata.toHeaders();
    if (options.tls().certificateFile().isPresent()) {
      headers.put(CallerInterceptor.FORWARDED, "*/*");
    }
    return headers;
  }

  MemoryLimiter memory() {
    return memory;
  }
}
