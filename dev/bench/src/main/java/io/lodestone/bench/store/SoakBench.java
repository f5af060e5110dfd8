package io.lodestone.bench.store;

import com.google.common.util.concurrent.RateLimiter;
import io.grpc.ManagedChannel;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a store of three members, an agent and a standby for hours under Kubernetes' load, with
 * compactions and all of the agent's tasks. Prints what they hold every five minutes.
 *
 * <p>Arguments: a new folder, the minutes (default 120), and calls a second (200). Leases last an
 * hour, so the data grows until then. Exit code 0 if no figure of the last quarter is much above
 * those of the quarter before, no task failed, and the standby has the store's HashKV.
 */
@NullMarked
public final class SoakBench {
  private static final Duration BETWEEN_SAMPLES = Duration.ofMinutes(5);
  private static final Duration CATCH_UP = Duration.ofMinutes(1);
  private static final double TOLERATED_GROWTH = 1.2;
  private static final int MOST_IN_FLIGHT = 256;

  private final Path folder;
  private final S3Server s3;
  private final String lodestone =
      Path.of(System.getProperty("lodestone.home", "."), "lodestone").toAbsolutePath().toString();
  private final String agentAddress = "127.0.0.1:" + FreePorts.take();
  private final String standbyAddress = "127.0.0.1:" + FreePorts.take();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<String, Long> pids = new LinkedHashMap<>();
  private final List<Map<String, Long>> samples = new ArrayList<>();
  private final LongAdder failedCalls = new LongAdder();
  private long requestsSoFar;

  private SoakBench(Path folder, S3Server s3) throws IOException {
    this.folder = folder;
    this.s3 = s3;
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Files.createDirectory(Path.of(arguments[0]).toAbsolutePath().normalize());
    int minutes = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 120;
    int rate = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 200;
    if (minutes < 4 * BETWEEN_SAMPLES.toMinutes()) {
      throw new IllegalArgumentException("less than 20 minutes cannot show growth");
    }
    boolean held;
    try (S3Server s3 =
        S3Server.start(S3Product.MINIO, Files.createDirectory(folder.resolve("s3")))) {
      held = new SoakBench(folder, s3).run(Duration.ofMinutes(minutes), rate);
    }
    System.exit(held ? 0 : 1);
  }

  private boolean run(Duration time, int rate) throws IOException, InterruptedException {
    List<String> store = List.of(lodestone, "store", "--auto-compaction-retention=5m");
    try (Members members = new Members("store", store, folder, 3)) {
      members.start();
      members.pids().forEach(pid -> pids.put("store " + (pids.size() + 1), pid));
      try (ChildProcess agent = start("agent", "backup", "agent", "--config", settings(members));
          ChildProcess standby = startStandby(agent)) {
        load(members.connections(3), time, rate);
        double failedTasks = sum(agentMetrics(), "lodestone_agent_task_failures_total");
        System.out.printf(
            Locale.ROOT, "%d calls and %.0f tasks failed%n", failedCalls.sum(), failedTasks);
        boolean equal = standby.isAlive() && hashesAreEqual(members.endpoints().get(0));
        List<String> growing = growing();
        System.out.println("HashKV is equal: " + equal + "; still growing: " + growing);
        return equal && growing.isEmpty() && failedTasks == 0;
      }
    }
  }

  private ChildProcess start(String name, String... arguments) throws IOException {
    List<String> command = Stream.concat(Stream.of(lodestone), Stream.of(arguments)).toList();
    Map<String, String> keys =
        Map.of("AWS_ACCESS_KEY_ID", s3.accessKey(), "AWS_SECRET_ACCESS_KEY", s3.secretKey());
    ChildProcess process = ChildProcess.start(command, keys, folder.resolve(name + ".log"));
    pids.put(name, process.pid());
    return process;
  }

  private ChildProcess startStandby(ChildProcess agent) throws IOException, InterruptedException {
    while (!agent.output().contains("capturing a base")) {
      if (agent.endsWithin(Duration.ofSeconds(1))) {
        throw new IOException("the agent has ended:\n" + agent.output());
      }
    }
    return start(
        "standby",
        "replica",
        "--follow",
        "--from-repository=" + repository(),
        "--data-dir=" + folder.resolve("standby"),
        "--listen-client-urls=http://" + standbyAddress);
  }

  private String repository() {
    return "s3://" + s3.bucket() + "/soak?region=us-east-1&endpoint=" + s3.endpoint();
  }

  private String settings(Members members) throws IOException {
    String yaml =
        """
        listen: %s
        spool-directory: %s
        clusters:
          soak:
            source: {endpoints: %s}
            repository: '%s'
            accept: [lost-encryption]
            keep: 3 bases
            schedules:
              base: '0 0/5 * * * ?'
              compact: '0 1/5 * * * ?'
              expire: '0 2/5 * * * ?'
              verify: '0 3/5 * * * ?'
              drill: '0 4/5 * * * ?'
        """
            .formatted(agentAddress, folder.resolve("spool"), members.endpoints(), repository());
    return Files.writeString(folder.resolve("agent.yaml"), yaml).toString();
  }

  private void load(List<ManagedChannel> connections, Duration time, int rate)
      throws IOException, InterruptedException {
    RateLimiter pace = RateLimiter.create(rate);
    Semaphore inFlight = new Semaphore(MOST_IN_FLIGHT);
    try (KubernetesWorkload workload = new KubernetesWorkload(connections)) {
      long began = System.nanoTime();
      for (int call = 0; samples.size() < time.dividedBy(BETWEEN_SAMPLES); call++) {
        pace.acquire();
        inFlight.acquire();
        workload.call(
            connections.get(call % connections.size()),
            status -> {
              failedCalls.add(status.isOk() ? 0 : 1);
              inFlight.release();
            });
        if (System.nanoTime() - began > BETWEEN_SAMPLES.toNanos() * (samples.size() + 1)) {
          sample();
        }
      }
    }
  }

  private void sample() throws IOException, InterruptedException {
    Map<String, Long> sample = new LinkedHashMap<>();
    for (Map.Entry<String, Long> process : pids.entrySet()) {
      ProcessFootprint footprint = ProcessFootprint.of(process.getValue());
      sample.put(process.getKey() + " MiB", footprint.residentMib());
      sample.put(process.getKey() + " threads", footprint.threads());
      sample.put(process.getKey() + " files", footprint.openFiles());
    }
    long requests =
        (long) sum(page(s3.endpoint() + "/minio/v2/metrics/cluster"), "minio_s3_requests_total");
    sample.put("S3 requests", requests - requestsSoFar);
    requestsSoFar = requests;
    if (samples.isEmpty()) {
      System.out.println("minute\t" + String.join("\t", sample.keySet()));
    }
    samples.add(sample);
    System.out.println(
        BETWEEN_SAMPLES.toMinutes() * samples.size()
            + sample.values().stream().map(value -> "\t" + value).collect(Collectors.joining()));
  }

  private String agentMetrics() throws IOException, InterruptedException {
    return page("http://" + agentAddress + "/metrics");
  }

  private String page(String url) throws IOException, InterruptedException {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(url + " answers " + response.statusCode());
    }
    return response.body();
  }

  private static double sum(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private List<String> growing() {
    int end = samples.size();
    int quarter = end / 4;
    return samples.get(0).keySet().stream()
        .filter(
            name ->
                peak(name, end - quarter, end)
                    > TOLERATED_GROWTH * peak(name, end - 2 * quarter, end - quarter))
        .toList();
  }

  private long peak(String name, int from, int to) {
    return samples.subList(from, to).stream()
        .mapToLong(sample -> sample.getOrDefault(name, 0L))
        .max()
        .orElse(0);
  }

  private boolean hashesAreEqual(String member) throws InterruptedException {
    try (EtcdConnection store = EtcdConnection.open(ClientOptions.of(member));
        EtcdConnection standby = EtcdConnection.open(ClientOptions.of(standbyAddress))) {
      long revision = store.revision();
      long deadline = System.nanoTime() + CATCH_UP.toNanos();
      while (System.nanoTime() < deadline) {
        TimeUnit.SECONDS.sleep(1);
        if (standby.appliedRevision(standby.endpoints().get(0)) >= revision) {
          HashKVResponse ours = standby.hashKv(standby.endpoints().get(0), revision);
          HashKVResponse theirs = store.hashKv(store.endpoints().get(0), revision);
          // Hashes are comparable only after the same compaction.
          if (ours.getCompactRevision() == theirs.getCompactRevision()) {
            return ours.getHash() == theirs.getHash();
          }
        }
      }
      return false;
    }
  }
}
