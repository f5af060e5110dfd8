package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.common.util.concurrent.AtomicLongMap;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyHttpProxy;
import io.lodestone.testkit.FlakyHttpProxy.Exchange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the requests and bytes of an agent in each kind of store, for a cluster without writes and
 * for a busy one, and prints them scaled to a day. {@code -Dlodestone.cost.minutes=5} runs it.
 */
@EnabledIfSystemProperty(named = "lodestone.cost.minutes", matches = "[0-9]+")
final class StorageCostTest {
  private static final List<String> STORES =
      List.of(System.getProperty("lodestone.cost.stores", "s3proxy,azurite,garage").split(",", -1));
  private static final List<String> CLUSTERS = List.of("quiet", "busy");
  private static final List<String> REQUESTS = List.of("PUT", "LIST", "GET", "DELETE");
  private static final int WRITES_PER_SECOND = 50;
  private static final int KEYS = 1_000;
  private static final int VALUE_BYTES = 1_024;

  /** Until compaction has begun. */
  private static final Duration WARM_UP = Duration.ofMinutes(2);

  @TempDir Path folder;

  private final AtomicLongMap<List<String>> counts = AtomicLongMap.create();

  @Test
  @Timeout(value = 2, unit = TimeUnit.DAYS)
  void requestsAndBytesOfADay() throws Exception {
    Duration measured = Duration.ofMinutes(Long.getLong("lodestone.cost.minutes"));
    try (Closer running = Closer.create();
        EtcdCluster quiet = cluster("quiet");
        EtcdCluster busy = cluster("busy")) {
      for (String store : STORES) {
        startAgent(store, List.of(quiet, busy), running);
      }
      write(busy, WARM_UP);
      counts.clear();
      long writes = write(busy, measured);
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
    OperatedBucket bucket = OperatedBucket.start(store, own);
    running.register(bucket::close);
    FlakyHttpProxy proxy = new FlakyHttpProxy(1);
    running.register(proxy::close);
    proxy.observe(exchange -> count(store, exchange));
    List<String> options =
        List.of(
            "-Xmx76m",
            "-Dhttp.proxyHost=127.0.0.1",
            "-Dhttp.nonProxyHosts=",
            "-Dhttp.proxyPort=" + proxy.port());
    List<String> arguments =
        List.of("backup", "agent", "--config", settings(own, bucket, sources).toString());
    running.register(new OperatedProcess(own, "agent", options, arguments)::close);
  }

  private static Path settings(Path own, OperatedBucket bucket, List<EtcdCluster> sources)
      throws IOException {
    List<String> lines =
        new ArrayList<>(List.of("spool-directory: " + own.resolve("spool"), "clusters:"));
    for (int i = 0; i < CLUSTERS.size(); i++) {
      lines.addAll(
          List.of(
              "  " + CLUSTERS.get(i) + ":",
              "    source: {endpoints: " + sources.get(i).endpoints() + "}",
              "    schedules: {compact: '0 * * * * ?'}",
              "    repository:",
              "      address: '"
                  + bucket.address().replace("/prod?", "/" + CLUSTERS.get(i) + "?")
                  + "'",
              "      access-key-file: "
                  + Files.writeString(own.resolve("access"), bucket.accessKey()),
              "      secret-key-file: "
                  + Files.writeString(own.resolve("secret"), bucket.secretKey())));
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
    return Futures.getUnchecked(Futures.allAsList(puts)).size();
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
        assertThat(counts.get(List.of(store, cluster, "DELETE")))
            .as("compaction has run: %s", row)
            .isPositive();
      }
    }
  }
}
