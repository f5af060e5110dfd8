package io.lodestone.bench;

import com.google.common.base.Preconditions;
import com.google.common.io.Closer;
import com.google.common.util.concurrent.AtomicLongMap;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyHttpProxy;
import io.lodestone.testkit.FlakyHttpProxy.Exchange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the requests and bytes of an agent in each kind of store, for a cluster without writes and
 * for a busy one, and prints them scaled to a day. Arguments: a new folder, and the minutes to
 * count, a multiple of ten. Intervals and format are those of {@code init}.
 */
@NullMarked
public final class StorageCostBench {
  private static final List<String> STORES = List.of("s3", "azurite", "garage");
  private static final List<String> CLUSTERS = List.of("quiet", "busy");
  private static final List<String> REQUESTS = List.of("PUT", "LIST", "GET", "DELETE");
  private static final int WRITES_PER_SECOND = 5;
  private static final int KEYS = 1_000;
  private static final int VALUE_BYTES = 1_024;

  private static final Duration WARM_UP = Duration.ofMinutes(1);

  private final Path folder;

  private final AtomicLongMap<List<String>> counts = AtomicLongMap.create();

  private StorageCostBench(Path folder) {
    this.folder = folder;
  }

  public static void main(String[] arguments) throws Exception {
    new StorageCostBench(Files.createDirectories(Path.of(arguments[0]).toAbsolutePath()))
        .run(Duration.ofMinutes(arguments.length > 1 ? Long.parseLong(arguments[1]) : 20));
  }

  private void run(Duration measured) throws Exception {
    try (Closer running = Closer.create();
        EtcdCluster quiet = cluster("quiet");
        EtcdCluster busy = cluster("busy")) {
      for (String store : STORES) {
        startAgent(store, List.of(quiet, busy), running);
      }
      write(busy, WARM_UP);
      counts.clear();
      long writes = write(busy, measured);
      for (String store : STORES) {
        Path log = folder.resolve(store).resolve("agent.log");
        Preconditions.checkState(
            !Files.readString(log).contains("the repository cannot be reached"),
            "an agent has stalled, so its count is too low; see %s",
            log);
      }
      System.out.printf(Locale.ROOT, "%d writes a second%n", writes / measured.toSeconds());
      report((double) Duration.ofDays(1).toSeconds() / measured.toSeconds());
    }
  }

  private EtcdCluster cluster(String name) throws Exception {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).token(name).start();
  }

  private void startAgent(String store, List<EtcdCluster> sources, Closer running)
      throws Exception {
    Path own = Files.createDirectory(folder.resolve(store));
    BenchRepository bucket = BenchRepository.of(store, own);
    running.register(bucket::close);
    for (int i = 0; i < CLUSTERS.size(); i++) {
      String repository = "--repository=" + address(bucket, i);
      MeasuredProcess.of(
          own,
          bucket.environment(),
          List.of(
              "./lodestone",
              "backup",
              "snapshot",
              "--no-encryption",
              repository,
              "--endpoints=" + sources.get(i).endpoints().get(0)));
      MeasuredProcess.of(
          own, bucket.environment(), List.of("./lodestone", "backup", "upgrade", repository));
    }
    FlakyHttpProxy proxy = new FlakyHttpProxy(1);
    running.register(proxy::close);
    proxy.observe(exchange -> count(store, exchange));
    Map<String, String> environment = new HashMap<>(bucket.environment());
    environment.put(
        "LODESTONE_JAVA_OPTS",
        "-Dhttp.proxyHost=127.0.0.1 -Dhttp.nonProxyHosts= -Dhttp.proxyPort=" + proxy.port());
    List<String> command =
        List.of(
            "./lodestone",
            "backup",
            "agent",
            "--config",
            settings(own, bucket, sources).toString());
    running.register(ChildProcess.start(command, environment, own.resolve("agent.log"))::close);
  }

  private static String address(BenchRepository bucket, int cluster) {
    return bucket.repository().replace("/bench?", "/" + CLUSTERS.get(cluster) + "?");
  }

  private static Path settings(Path own, BenchRepository bucket, List<EtcdCluster> sources)
      throws IOException {
    List<String> lines =
        new ArrayList<>(List.of("spool-directory: " + own.resolve("spool"), "clusters:"));
    for (int i = 0; i < CLUSTERS.size(); i++) {
      lines.addAll(
          List.of(
              "  " + CLUSTERS.get(i) + ":",
              "    source: {endpoints: " + sources.get(i).endpoints() + "}",
              "    schedules: {compact: every 10m, inspect: every hour}",
              "    repository: '" + address(bucket, i) + "'"));
    }
    return Files.write(own.resolve("agent.yaml"), lines);
  }

  /** Values are random, so compression saves nothing. Returns the number of writes. */
  private static long write(EtcdCluster cluster, Duration time) {
    KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(cluster.channel(0));
    RateLimiter rate = RateLimiter.create(WRITES_PER_SECOND);
    Random random = new Random();
    byte[] value = new byte[VALUE_BYTES];
    List<ListenableFuture<PutResponse>> puts = new ArrayList<>();
    for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end; ) {
      rate.acquire();
      random.nextBytes(value);
      puts.add(
          kv.put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("/key/" + random.nextInt(KEYS)))
                  .setValue(ByteString.copyFrom(value))
                  .build()));
    }
    Futures.getUnchecked(Futures.allAsList(puts));
    return puts.size();
  }

  private void count(String store, Exchange exchange) {
    String uri = exchange.uri().toString();
    String cluster = uri.contains("busy") ? "busy" : "quiet";
    boolean lists = uri.contains("list-type=") || uri.contains("comp=list");
    counts.incrementAndGet(
        List.of(store, cluster, lists ? "LIST" : exchange.method().replace("HEAD", "GET")));
    counts.addAndGet(List.of(store, cluster, "sent"), exchange.sentBytes());
    counts.addAndGet(List.of(store, cluster, "received"), exchange.receivedBytes());
  }

  private void report(double toADay) {
    System.out.println(
        "| store | cluster | PUT | LIST | GET, HEAD | DELETE | MB sent | MB received |");
    for (String store : STORES) {
      for (String cluster : CLUSTERS) {
        StringBuilder row = new StringBuilder("| " + store + " | " + cluster + " |");
        for (String kind : REQUESTS) {
          row.append(
              String.format(
                  Locale.ROOT, " %,.0f |", counts.get(List.of(store, cluster, kind)) * toADay));
        }
        for (String way : List.of("sent", "received")) {
          row.append(
              String.format(
                  Locale.ROOT,
                  " %,.0f |",
                  counts.get(List.of(store, cluster, way)) * toADay / 1e6));
        }
        System.out.println(row);
        Preconditions.checkState(
            counts.get(List.of(store, cluster, "DELETE")) > 0,
            "no compaction has run; see the agent's log");
      }
    }
  }
}
