package io.lodestone.ports;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.lodestone.api.LodestoneException;
import io.lodestone.ports.call.CallerInterceptor;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.config.ListenerConfig;
import io.lodestone.ports.http.AllowedOrigins;
import io.lodestone.ports.http.HttpPages;
import io.lodestone.ports.http.HttpServerHandlers;
import io.lodestone.ports.http.JsonGateway;
import io.lodestone.ports.metrics.GrpcMetrics;
import io.lodestone.ports.tls.ServerTls;
import io.lodestone.ports.transport.ClientListener;
import io.lodestone.ports.transport.EventLoops;
import io.lodestone.ports.transport.Http1Connections;
import io.lodestone.ports.transport.HttpListener;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.ports.transport.RequestMemory;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Opens and closes all ports of a server: for clients, for HTTP, and for metrics. The ports for
 * clients serve gRPC. They also serve HTTP, unless HTTP has a port of its own. Confined to one
 * thread, except for {@link #drain}.
 */
public final class Listeners implements AutoCloseable {
  /** Requests of clients may take the JVM's maximum memory divided by this. */
  private static final int REQUESTS_PART = 3;

  /** A call that a client has begun before it was sent away arrives within this time. */
  private static final Duration SHORTEST_DRAIN = Duration.ofMillis(500);

  private static final Duration LONGEST_DRAIN = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 10;

  private final ListenerConfig config;
  private final GrpcMetrics metrics;
  private final List<ServerServiceDefinition> services;
  private final HttpPages pages;
  private final Optional<Supplier<SslContext>> tls;
  private final RequestMemory memory = new RequestMemory(MemoryLimiter.ofMemory(REQUESTS_PART));
  private final CloseStack closeables = new CloseStack();
  private final List<ClientListener> clients = new CopyOnWriteArrayList<>();

  /**
   * Reads certificates; listens on nothing yet. The last of {@code interceptors} sees a call first.
   */
  public Listeners(
      ListenerConfig config,
      List<BindableService> services,
      List<ServerInterceptor> interceptors,
      HttpPages pages,
      GrpcMetrics metrics)
      throws IOException {
    this.config = config;
    this.metrics = metrics;
    this.services = definitions(services, interceptors);
    metrics.announce(this.services);
    this.pages = pages;
    this.tls = tls(config);
  }

  /**
   * The TLS context for client connections, from the present certificate files; empty without TLS.
   */
  public static Optional<Supplier<SslContext>> tls(ListenerConfig config) throws IOException {
    return ServerTls.context(
        config.clientTls(),
        config.selfSignedDir(),
        config.clientUrls().stream()
            .map(URI::getHost)
            .filter(Objects::nonNull)
            .distinct()
            .toList());
  }

  /** Fails with a hint if a port is not available, or if a certificate cannot be used. */
  public static void requireUsable(ListenerConfig config) {
    if (!config.clientTls().enabled()) {
      requirePlain(config);
    }
    ServerTls.requireUsable(config.clientTls());
    Stream.of(config.clientUrls(), config.httpUrls(), config.metricsUrls())
        .flatMap(List::stream)
        .map(ListenUrl::of)
        .forEach(ListenUrl::requireFree);
  }

  /** Fails if a URL is https although TLS is off. The messages are etcd's. */
  private static void requirePlain(ListenerConfig config) {
    String files = "TLS key/cert (--cert-file, --key-file) must be provided for ";
    String hint = "provide them, use --auto-tls to generate a certificate, or listen without TLS";
    if (config.metricsUrls().stream().anyMatch(url -> ListenUrl.of(url).tls())) {
      throw new LodestoneException("client " + files + "metrics secure url", hint);
    }
    Stream.concat(config.clientUrls().stream(), config.httpUrls().stream())
        .filter(url -> ListenUrl.of(url).tls())
        .findFirst()
        .ifPresent(
            url -> {
              throw new LodestoneException(
                  files + "client url " + url + " with HTTPS scheme", hint);
            });
  }

  private List<ServerServiceDefinition> definitions(
      List<BindableService> services, List<ServerInterceptor> interceptors) {
    HealthStatusManager health = new HealthStatusManager();
    Stream<BindableService> all =
        Stream.concat(
            services.stream(),
            Stream.of(health.getHealthService(), ProtoReflectionServiceV1.newInstance()));
    List<ServerInterceptor> chain = new ArrayList<>(interceptors);
    chain.add(new CallerInterceptor(config.clientTls().clientAuth()));
    chain.add(metrics);
    return all.map(service -> ServerInterceptors.intercept(service.bindService(), chain)).toList();
  }

  /** Opens all ports. When this returns, clients can connect. */
  public void start() throws IOException {
    start(closeables.add(new EventLoops(Math.max(2, Runtime.getRuntime().availableProcessors()))));
  }

  /** The same on threads of the caller, who closes them after this. */
  public void start(EventLoops loops) throws IOException {
    AllowedOrigins origins =
        new AllowedOrigins(new HashSet<>(config.cors()), new HashSet<>(config.hostWhitelist()));
    Optional<JsonGateway> gateway =
        config.gateway()
            ? Optional.of(new JsonGateway(services, config.limits().maxMessageBytes(), memory))
            : Optional.empty();
    Http1Connections full = new HttpServerHandlers(pages, gateway, origins);
    Http1Connections factsOnly = new HttpServerHandlers(pages, Optional.empty(), origins);
    Http1Connections nothing =
        new HttpServerHandlers(new HttpPages(Map.of()), Optional.empty(), origins);
    for (URI url : config.clientUrls()) {
      clients.add(startClients(url, loops, config.httpUrls().isEmpty() ? full : nothing));
    }
    for (URI url : config.httpUrls()) {
      startHttp(url, loops, full);
    }
    for (URI url : config.metricsUrls()) {
      startHttp(url, loops, factsOnly);
    }
  }

  private ClientListener startClients(URI url, EventLoops loops, Http1Connections http)
      throws IOException {
    ClientListener listener =
        closeables.add(
            new ClientListener(
                ListenUrl.of(url), tls, config.limits(), loops, services, metrics, memory, http));
    listener.start();
    return listener;
  }

  private void startHttp(URI url, EventLoops loops, Http1Connections http) throws IOException {
    closeables.add(new HttpListener(ListenUrl.of(url), tls, loops, http)).start();
  }

  /** The URLs for clients, with the actual ports. */
  public List<ListenUrl> clientUrls() {
    return clients.stream().map(ClientListener::url).toList();
  }

  /**
   * Sends the clients away, and waits until their reads and writes are answered. A client cannot
   * repeat a write that is cut off, since it may have been applied. Watches and other streams are
   * not waited for.
   */
  public void drain() throws InterruptedException {
    clients.forEach(ClientListener::goAway);
    long began = System.nanoTime();
    while (!clients.stream().allMatch(ClientListener::isDrained)
        && System.nanoTime() - began
            < (metrics.hasBriefCalls() ? LONGEST_DRAIN : SHORTEST_DRAIN).toNanos()) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  @Override
  public void close() {
    closeables.close();
  }
}
