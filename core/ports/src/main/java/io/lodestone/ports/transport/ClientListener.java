package io.lodestone.ports.transport;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.lodestone.ports.config.RequestLimits;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on one client URL, and serves gRPC and HTTP/1.1 on the same port. Thread-safe.
 *
 * <p>Calls run directly on the event loops, without an executor between. This allows three times as
 * many calls, but only if no handler ever blocks.
 */
public final class ClientListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientListener.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * How many times the allowed size a request may have to be read completely, so that it is refused
   * with etcd's message.
   */
  private static final int READ_FACTOR = 4;

  /** gRPC does not ping more often, whatever is configured. */
  private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(10);

  private static final Duration FAREWELL = Duration.ofSeconds(1);
  private static final int BACKLOG = 4096;

  /**
   * Maximum size of metadata, as in etcd with TLS. Long tokens are far larger than gRPC's own limit
   * of 8 KiB.
   */
  private static final int METADATA_BYTES = 1 << 20;

  private static final int WINDOW_BYTES = 1 << 20;

  private final ListenUrl url;
  private final ProtocolMultiplexer connections;
  private final Server server;

  /**
   * Creates a listener that does not listen yet. {@code tls} must be present if {@code url}
   * requires it.
   */
  public ClientListener(
      ListenUrl url,
      Optional<Supplier<SslContext>> tls,
      RequestLimits limits,
      EventLoops loops,
      List<ServerServiceDefinition> services,
      ServerStreamTracer.Factory tracer,
      RequestMemory memory,
      Http1Connections http) {
    this.url = url;
    this.connections =
        new ProtocolMultiplexer(url.tls() ? tls : Optional.empty(), http, longestSilence(limits));
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(url.address(), connections.credentials())
            .bossEventLoopGroup(loops.acceptors())
            .workerEventLoopGroup(loops.workers())
            .channelType(url.channelType())
            .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
            .addStreamTracerFactory(tracer)
            .addStreamTracerFactory(memory.tracers())
            .intercept(memory.refusals())
            .directExecutor();
    if (url.socket().isEmpty()) {
      builder.withChildOption(ChannelOption.TCP_NODELAY, true);
    } else {
      // This removes an option that gRPC sets. A Unix socket does not have it, and Netty would warn
      // each time.
      builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
    }
    limit(builder, limits);
    services.forEach(
        service ->
            builder.addService(InvalidRequestRejector.of(service, limits.maxMessageBytes())));
    builder.fallbackHandlerRegistry(InvalidRequestRejector.missing(services));
    server = builder.build();
  }

  /**
   * The time for a ping and its response. After that, gRPC ends the connection, but waits for its
   * calls. These never end if the client no longer exists.
   */
  private static Optional<Duration> longestSilence(RequestLimits limits) {
    if (limits.keepaliveInterval().isZero() || limits.keepaliveTimeout().isZero()) {
      return Optional.empty();
    }
    Duration interval = limits.keepaliveInterval();
    return Optional.of(
        (interval.compareTo(SHORTEST_INTERVAL) < 0 ? SHORTEST_INTERVAL : interval)
            .plus(limits.keepaliveTimeout())
            .plus(FAREWELL));
  }

  private static void limit(NettyServerBuilder builder, RequestLimits limits) {
    builder
        .maxInboundMessageSize(
            READ_FACTOR * Math.min(Integer.MAX_VALUE / READ_FACTOR, limits.maxMessageBytes()))
        .maxInboundMetadataSize(METADATA_BYTES)
        .maxConcurrentCallsPerConnection(Math.max(1, limits.maxConcurrentStreams()))
        .flowControlWindow(WINDOW_BYTES)
        .permitKeepAliveTime(limits.keepaliveMinTime().toNanos(), TimeUnit.NANOSECONDS)
        .permitKeepAliveWithoutCalls(false)
        // For gRPC, a connection of HTTP/1.1 is a handshake that never ends.
        .handshakeTimeout(365, TimeUnit.DAYS);
    if (!limits.keepaliveInterval().isZero()) {
      builder.keepAliveTime(limits.keepaliveInterval().toNanos(), TimeUnit.NANOSECONDS);
    }
    if (!limits.keepaliveTimeout().isZero()) {
      builder.keepAliveTimeout(limits.keepaliveTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Begins to listen. When this returns, clients can connect. */
  public void start() throws IOException {
    url.clear();
    try {
      server.start();
    } catch (IOException e) {
      throw url.refused(e);
    }
  }

  /** The URL with the actual port; only after {@link #start}. */
  public ListenUrl url() {
    return url.on(server.getListenSockets().get(0));
  }

  /**
   * Stops listening, and asks clients to make their next calls elsewhere (GOAWAY). Returns at once.
   */
  public void goAway() {
    connections.drain();
    server.shutdown();
  }

  /** Whether all clients have left since {@link #goAway}. */
  public boolean isDrained() {
    return server.isTerminated();
  }

  /** Stops listening, and cuts off calls and connections. */
  @Override
  public void close() {
    if (server.isShutdown()) {
      connections.cutConnections();
    }
    server.shutdownNow();
    try {
      if (!server.awaitTermination(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.atWarn().addKeyValue("url", url).log("some connections did not close; abandoning them");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    url.leave();
  }
}
