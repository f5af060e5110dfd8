package io.lodestone.proxy;

import io.grpc.BindableService;
import io.lodestone.api.FailureText;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.v3electionpb.ElectionGrpc;
import io.lodestone.api.v3lockpb.LockGrpc;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MetricsScraper;
import io.lodestone.concurrent.Threads;
import io.lodestone.ports.CloseStack;
import io.lodestone.ports.Listeners;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.call.UnreadResponses;
import io.lodestone.ports.metrics.MetricList;
import io.lodestone.ports.transport.EventLoops;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.proxy.admin.AdminService;
import io.lodestone.proxy.admin.ClusterSwitch;
import io.lodestone.proxy.admin.SwitchFile;
import io.lodestone.proxy.admin.WriteHold;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.DownstreamCalls;
import io.lodestone.proxy.call.Logins;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.call.ResponseBudgets;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.kv.MonotonicReads;
import io.lodestone.proxy.kv.NamespaceRewriter;
import io.lodestone.proxy.kv.RangeCache;
import io.lodestone.proxy.kv.RangeCoalescer;
import io.lodestone.proxy.kv.RangeLimiter;
import io.lodestone.proxy.lease.KeepAliveMultiplexer;
import io.lodestone.proxy.members.EndpointSync;
import io.lodestone.proxy.members.MemberListRewriter;
import io.lodestone.proxy.members.OwnCalls;
import io.lodestone.proxy.members.ProxyRegistration;
import io.lodestone.proxy.traffic.ClientLimiter;
import io.lodestone.proxy.traffic.TrafficLedger;
import io.lodestone.proxy.upstream.UnaryForwarder;
import io.lodestone.proxy.upstream.Upstream;
import io.lodestone.proxy.upstream.UpstreamDialer;
import io.lodestone.proxy.watch.WatchMultiplexer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running proxy: wires its parts, top to bottom, and opens its ports. Thread-safe. */
public final class ProxyServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyServer.class);

  /**
   * Arriving responses may take the JVM's maximum memory divided by this, and so may leaving ones.
   */
  private static final int RESPONSES_PART = 4;

  private static final int WATCH_QUEUES_PART = 8;
  private static final int MOST_CONNECTION_THREADS = 4;
  private static final int BLOCKING_THREADS = 2;
  private static final int MOST_BLOCKING_TASKS = 16;
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);
  private static final long DEREGISTRATION_SECONDS = 2;

  private final CloseStack closeables = new CloseStack();
  private final ProxyConfig config;
  private final StrangerGuard guard;
  private final EventLoops loops;
  private final ProxyThread thread;
  private final Logins logins = new Logins();
  private final MemoryLimiter responseMemory = MemoryLimiter.ofMemory(RESPONSES_PART);
  private final TrafficLedger ledger;
  private final ProxyMetrics metrics;
  private final ClientLimiter limiter;

  /** This proxy as a member; known once it listens. */
  private volatile Optional<Member> self = Optional.empty();

  private volatile ListenUrl url;

  private ProxyServer(ProxyConfig config, StrangerGuard guard) {
    this.guard = guard;
    this.config = config;
    int cores = Runtime.getRuntime().availableProcessors();
    this.loops =
        closeables.add(new EventLoops(Math.max(1, Math.min(MOST_CONNECTION_THREADS, cores / 2))));
    this.thread = new ProxyThread(loops.firstWorker());
    this.ledger = new TrafficLedger(config.prefixDepth());
    this.metrics = new ProxyMetrics(ledger);
    this.limiter = new ClientLimiter(config.requestsPerSecond(), config.requestsInFlight());
  }

  /**
   * Starts a proxy. When this returns, clients can connect; the cluster need not be reachable yet,
   * unless {@link StrangerGuard} has to ask it.
   */
  public static ProxyServer start(ProxyConfig config) throws IOException {
    config.requireElsewhere(config.cluster().endpoints());
    UpstreamDialer.requireAnonymous(config.cluster().tls());
    Listeners.requireUsable(config.listeners());
    ProxyServer server = new ProxyServer(config, new StrangerGuard(config));
    try {
      server.open();
      return server;
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  private void open() throws IOException {
    SwitchFile switchFile = new SwitchFile(config.dataDir(), config.cluster().endpoints());
    List<Endpoint> endpoints = switchFile.read();
    guard.check(config.cluster().withEndpoints(endpoints));
    ExecutorService blocking = blockingThreads();
    Upstream upstream =
        new Upstream(
            endpoints,
            new UpstreamDialer(config.cluster(), config.dial(), loops, thread, responseMemory),
            thread,
            logins);
    closeables.add(() -> onProxyThread(upstream::close));

    // The steps of a request, from the cluster's side to the client's.
    UnaryForwarder forwarder = new UnaryForwarder(upstream, thread);
    RangeCoalescer coalescer = new RangeCoalescer(forwarder);
    RangeCache cache = new RangeCache(config.cache(), coalescer);
    WriteHold hold =
        new WriteHold(thread, config.monotonicReads() ? new MonotonicReads(cache) : cache);
    UnaryHandler namespaced = new NamespaceRewriter(config.namespace(), hold);
    OwnCalls ownCalls = new OwnCalls(namespaced, config.cluster().credentials(), thread);
    UnaryHandler handler =
        new MemberListRewriter(
            () -> self,
            config.resolver(),
            ownCalls,
            new RangeLimiter(config.maxRangeKeys(), namespaced));

    WatchMultiplexer watches =
        new WatchMultiplexer(
            upstream,
            thread,
            config.namespace(),
            ledger,
            MemoryLimiter.ofMemory(WATCH_QUEUES_PART));
    KeepAliveMultiplexer keepAlives = new KeepAliveMultiplexer(upstream, thread, ledger);
    List<BindableService> services = etcdServices(upstream, handler, watches, keepAlives);
    services.add(
        new AdminService(
            config.adminToken(),
            thread,
            upstream,
            ledger,
            hold,
            new ClusterSwitch(
                upstream, config::requireElsewhere, switchFile, thread, blocking, cache::clear)));

    metrics.add(upstream, forwarder);
    metrics.add(watches, keepAlives);
    metrics.add(cache, coalescer, hold);
    onProxyThread(upstream::start);
    watches.start();
    listen(services, blocking, upstream);
    startTimers(new EndpointSync(upstream, ownCalls));
    guard.watch(upstream, thread);
    config
        .resolver()
        .ifPresent(
            resolver ->
                register(
                    new ProxyRegistration(
                        resolver, self.orElseThrow(), ownCalls, keepAlives, thread)));
    LOG.atInfo()
        .addKeyValue("url", url)
        .addKeyValue("endpoints", thread.supply(upstream::endpoints).join())
        .log("the proxy is ready");
  }

  /** Threads for files and for the pages of members. A task beyond the queue fails its request. */
  private ExecutorService blockingThreads() {
    ExecutorService threads =
        new ThreadPoolExecutor(
            BLOCKING_THREADS,
            BLOCKING_THREADS,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MOST_BLOCKING_TASKS),
            Threads.numberedDaemons("proxy-blocking"));
    closeables.add(threads::shutdownNow);
    return threads;
  }

  private List<BindableService> etcdServices(
      Upstream upstream,
      UnaryHandler handler,
      WatchMultiplexer watches,
      KeepAliveMultiplexer keepAlives) {
    UnaryCallListener.Context unary =
        new UnaryCallListener.Context(handler, ledger, limiter, logins);
    ResponseStreamListener.Context streams =
        new ResponseStreamListener.Context(upstream, config.namespace(), ledger, thread);
    Function<DownstreamCall, DownstreamCall.Listener> byType =
        call ->
            switch (call.method().getType()) {
              case UNARY -> new UnaryCallListener(call, unary);
              case SERVER_STREAMING ->
                  KVGrpc.SERVICE_NAME.equals(call.method().getServiceName())
                      ? new RangeStreamListener(call, unary, thread)
                      : new ResponseStreamListener(call, streams);
              case BIDI_STREAMING, CLIENT_STREAMING, UNKNOWN ->
                  WatchGrpc.SERVICE_NAME.equals(call.method().getServiceName())
                      ? watches.serve(call)
                      : keepAlives.serve(call);
            };
    ResponseBudgets budgets =
        new ResponseBudgets(responseMemory, MemoryLimiter.ofMemory(RESPONSES_PART), thread);
    thread.repeat(UnreadResponses.TICK, budgets::tick);
    DownstreamCalls calls = new DownstreamCalls(thread, logins, budgets);
    return Stream.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor())
        .map(service -> calls.bind(service, byType))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private void listen(List<BindableService> services, Executor blocking, Upstream upstream)
      throws IOException {
    MetricList process = new MetricList();
    ProxyPages pages =
        new ProxyPages(
            thread, blocking, upstream, new MetricsScraper(config.cluster()), metrics, process);
    Listeners listeners =
        closeables.add(
            new Listeners(
                config.listeners(), services, List.of(), pages.pages(), process.addServer(false)));
    self = member(ListenUrl.of(config.listeners().clientUrls().get(0)));
    listeners.start(loops);
    closeables.add(listeners::drain);
    url = listeners.clientUrls().get(0);
    self = member(url);
  }

  private Optional<Member> member(ListenUrl listening) {
    boolean everywhere = ProxyConfig.ANY_ADDRESS.contains(listening.host());
    String address =
        config
            .advertisedAddress()
            .orElse((everywhere ? "127.0.0.1" : listening.host()) + ":" + listening.port());
    return address.isEmpty()
        ? Optional.empty()
        : Optional.of(Member.newBuilder().setName(hostName()).addClientURLs(address).build());
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      LOG.atDebug().setCause(e).log("this host's name does not resolve");
      return "lodestone-proxy";
    }
  }

  private void startTimers(EndpointSync sync) {
    thread.repeat(SWEEP_INTERVAL, limiter::sweep);
    thread.repeat(SWEEP_INTERVAL, ledger::expireLeases);
    thread.repeat(TrafficLedger.SWEEP_INTERVAL, ledger::sweep);
    if (!config.syncInterval().isZero()) {
      thread.repeat(config.syncInterval(), sync::run);
    }
  }

  private void register(ProxyRegistration registration) {
    thread.execute(registration::start);
    closeables.add(
        () -> {
          try {
            thread.begin(registration::stop).get(DEREGISTRATION_SECONDS, TimeUnit.SECONDS);
          } catch (ExecutionException | TimeoutException e) {
            LOG.atWarn()
                .addKeyValue("reason", FailureText.of(e))
                .log("cannot remove the registration; it will expire");
          }
        });
  }

  private void onProxyThread(Runnable task) {
    CompletableFuture.runAsync(task, thread).join();
  }

  /** Fails once the proxy must be closed, since it has begun to serve strangers. */
  public CompletableFuture<Void> refusal() {
    return guard.refusal();
  }

  /** The URL for clients, with the actual port. */
  public ListenUrl url() {
    return url;
  }

  /** Sends the clients away, waits briefly for their reads and writes, and ends all calls. */
  @Override
  public synchronized void close() {
    closeables.close();
  }
}
