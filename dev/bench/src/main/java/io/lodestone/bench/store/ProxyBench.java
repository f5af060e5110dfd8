package io.lodestone.bench.store;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Compares {@code lodestone proxy} with {@code etcd grpc-proxy}, each in front of a stock etcd of
 * its own. Every client has a connection, a watch of one prefix, and a lease that it renews.
 *
 * <p>Arguments: the folder to work in, the number of clients (default 1,000), and a divisor of the
 * times (default 1).
 */
public final class ProxyBench {
  private static final int KEYS = 10_000;
  private static final int ROUNDS = 3;
  private static final int EVENT_WRITERS = 32;
  private static final String EVENTS = "events to all watchers";

  private final int clients;
  private final Duration warmUp;
  private final Duration window;
  private final Map<String, Requests> loads = new LinkedHashMap<>();

  private record Requests(MethodDescriptor<byte[], byte[]> method, Supplier<byte[]> requests) {}

  private ProxyBench(int clients, int divisor) {
    this.clients = clients;
    this.warmUp = Duration.ofMillis(2_000 / divisor);
    this.window = Duration.ofMillis(5_000 / divisor);
    BenchRequests all = new BenchRequests(KEYS);
    loads.put("linearizable gets of 10,000 keys", new Requests(Call.GET, all.gets(false)));
    loads.put(
        "linearizable gets of 10 keys", new Requests(Call.GET, new BenchRequests(10).gets(false)));
    loads.put("serializable gets of 10,000 keys", new Requests(Call.GET, all.gets(true)));
    loads.put(
        "serializable gets of 10 keys", new Requests(Call.GET, new BenchRequests(10).gets(true)));
    loads.put("puts", new Requests(Call.PUT, all.puts()));
  }

  public static void main(String[] arguments) throws Exception {
    Path home = Path.of(System.getProperty("lodestone.home", ".")).toAbsolutePath().normalize();
    Path folder = Files.createDirectories(Path.of(arguments[0]).toAbsolutePath());
    ProxyBench bench =
        new ProxyBench(
            arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1000,
            arguments.length > 2 ? Integer.parseInt(arguments[2]) : 1);
    try (ProxiedEtcd ours = new ProxiedEtcd("ours", home.resolve("lodestone"), folder, KEYS);
        ProxiedEtcd theirs =
            new ProxiedEtcd("theirs", EtcdRelease.of("3.5").etcd(), folder, KEYS)) {
      bench.compare(ours, theirs);
    }
    System.exit(0);
  }

  /** What one side has shown in all rounds. */
  private static final class Results {
    final Map<String, List<Rate>> rates = new LinkedHashMap<>();
    ProxiedEtcd.Upstream upstream = new ProxiedEtcd.Upstream(0, 0);

    long resumedWatches;

    void add(String load, Rate rate) {
      rates.computeIfAbsent(load, any -> new ArrayList<>()).add(rate);
    }

    Rate median(String load) {
      return rates.get(load).stream()
          .sorted(Comparator.comparingDouble(Rate::perSecond))
          .toList()
          .get(ROUNDS / 2);
    }

    double peakMib() {
      return rates.values().stream()
          .flatMap(List::stream)
          .mapToDouble(rate -> rate.usage().peakMib())
          .max()
          .orElseThrow();
    }

    String cells(String load) {
      DoubleSummaryStatistics range =
          rates.get(load).stream().mapToDouble(Rate::perSecond).summaryStatistics();
      return String.format(
          Locale.ROOT,
          "%,.0f (%,.0f to %,.0f) | %.1f",
          median(load).perSecond(),
          range.getMin(),
          range.getMax(),
          median(load).usage().cpuMicros());
    }
  }

  private void compare(ProxiedEtcd ours, ProxiedEtcd theirs)
      throws IOException, InterruptedException {
    Results first = new Results();
    Results second = new Results();
    for (int round = 0; round < ROUNDS; round++) {
      run(ours, first);
      run(theirs, second);
    }
    System.out.println(
        "| load | Lodestone, per second | CPU µs | etcd's proxy, per second | CPU µs | Lodestone/etcd |");
    System.out.println("|---|---|---|---|---|---|");
    for (String load : first.rates.keySet()) {
      System.out.printf(
          Locale.ROOT,
          "| %s | %s | %s | %.2f |%n",
          load,
          first.cells(load),
          second.cells(load),
          first.median(load).perSecond() / second.median(load).perSecond());
    }
    System.out.printf(
        Locale.ROOT,
        "| peak memory, MiB | %.0f | | %.0f | | |%n",
        first.peakMib(),
        second.peakMib());
    System.out.printf(
        Locale.ROOT,
        "| streams, watchers at etcd | %s | | %s | | |%n",
        first.upstream,
        second.upstream);
    System.out.printf(
        Locale.ROOT,
        "| watch streams that the proxy ended | %d | | %d | | |%n",
        first.resumedWatches,
        second.resumedWatches);
  }

  private void run(ProxiedEtcd side, Results results) throws IOException, InterruptedException {
    try (ClientCrowd crowd = new ClientCrowd(side.endpoint(), clients)) {
      for (Map.Entry<String, Requests> load : loads.entrySet()) {
        ClosedLoop loop =
            new ClosedLoop(
                crowd.connections(), load.getValue().method(), clients, load.getValue().requests());
        ResourceMeter meter = ResourceMeter.start(List.of(side.proxyPid()));
        Rate rate = loop.run(warmUp, window);
        results.add(load.getKey(), rate.with(meter.usage(loop.calls())));
      }
      results.upstream = side.upstream();
      results.add(EVENTS, events(side, crowd));
      results.resumedWatches += crowd.resumedWatches();
    }
  }

  /** Counts until every watcher has every event, so that a backlog earns nothing. */
  private Rate events(ProxiedEtcd side, ClientCrowd crowd) throws InterruptedException {
    byte[] put =
        PutRequest.newBuilder()
            .setKey(ClientCrowd.WATCHED)
            .setValue(ByteString.copyFrom(new byte[BenchRequests.VALUE_BYTES]))
            .build()
            .toByteArray();
    ClosedLoop writers = new ClosedLoop(crowd.connections(), Call.PUT, EVENT_WRITERS, () -> put);
    ResourceMeter meter = ResourceMeter.start(List.of(side.proxyPid()));
    long start = System.nanoTime();
    writers.run(Duration.ZERO, window);
    long events = writers.calls() * clients;
    crowd.awaitEvents(events);
    return new Rate(events * 1e9 / (System.nanoTime() - start), 0, 0, meter.usage(events));
  }
}
