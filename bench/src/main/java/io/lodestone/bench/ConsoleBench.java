package io.lodestone.bench;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MetricsScraper;
import io.lodestone.peers.ChildProcess;
import io.lodestone.peers.EtcdCluster;
import io.lodestone.peers.EtcdRelease;
import io.lodestone.peers.FreePorts;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStores;
import java.io.IOException;
import java.io.PrintStream;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures a console with many clusters, of which a stock etcd and a store have very many keys: how
 * long pages take, its memory, and the calls that it makes while nobody looks. Each cluster of etcd
 * has a backup.
 *
 * <p>Arguments: the folder to work in, the number of clusters (50), and of keys (1,000,000). Exit
 * code 1 if a page or the memory is beyond its goal.
 */
public final class ConsoleBench {
  private static final long FIRST_PAGE_MILLIS = 1000;
  private static final long LEVEL_MILLIS = 300;
  private static final long MEMORY_BYTES = 300L << 20;
  private static final int KEYS_PER_TXN = 128;

  /** Pages of the store, which leave no landmarks, so that the JVM has compiled the tree. */
  private static final int WARM_UP_PAGES = 150;

  private static final Duration IDLE = Duration.ofSeconds(60);
  private static final Pattern LINK = Pattern.compile("http://\\S+token=\\w+");
  private static final List<String> LEVELS =
      List.of(
          "",
          "/",
          "/registry/",
          "/registry/pods/",
          "/registry/pods/team-0042/",
          "/sessions/",
          "/sessions/00001");

  private final String lodestone;
  private final Path folder;
  private final PrintStream out = System.out;
  private final HttpClient http =
      HttpClient.newBuilder()
          .cookieHandler(new CookieManager())
          .version(HttpClient.Version.HTTP_1_1)
          .build();
  private boolean held = true;

  private ConsoleBench(Path home, Path folder) {
    this.lodestone = home.resolve("lodestone").toString();
    this.folder = folder;
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Files.createDirectories(Path.of(arguments[0]).toAbsolutePath());
    ConsoleBench bench =
        new ConsoleBench(
            Path.of(System.getProperty("lodestone.home", ".")).toAbsolutePath(), folder);
    try (Closer parts = Closer.create()) {
      bench.run(
          parts,
          arguments.length > 1 ? Integer.parseInt(arguments[1]) : 50,
          arguments.length > 2 ? Integer.parseInt(arguments[2]) : 1_000_000);
    }
    System.exit(bench.held ? 0 : 1);
  }

  private void run(Closer parts, int clusters, int keys) throws Exception {
    Map<String, String> endpoints = new LinkedHashMap<>();
    for (int i = 0; i < clusters - 1; i++) {
      String name = i == 0 ? "etcd" : "cluster-" + i;
      EtcdCluster etcd =
          EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name))
              .token(name)
              .flags("--unsafe-no-fsync")
              .start();
      parts.register(etcd::close);
      endpoints.put(name, etcd.member(0).endpoint());
    }
    String store = "http://127.0.0.1:" + FreePorts.take();
    start(
        parts,
        "store",
        "--data-dir",
        folder.resolve("store").toString(),
        "--listen-client-urls",
        store,
        "--advertise-client-urls",
        store,
        "--listen-peer-urls",
        "http://127.0.0.1:" + FreePorts.take());
    long revision = fill(endpoints.get("etcd"), keys);
    fill(store, keys);
    Path settings = writeSettings(endpoints, store);
    try (ChildProcess agent = start(parts, "backup", "agent", "--config", settings.toString())) {
      await(agent, output -> endpoints.keySet().stream().allMatch(this::isBackedUp));
    }
    ChildProcess console = start(parts, "console", "--config", settings.toString());
    await(console, output -> LINK.matcher(output).find());
    measure(
        URI.create(LINK.matcher(console.output()).results().findFirst().orElseThrow().group()),
        endpoints.get("etcd"),
        revision);
    long peak = MeasuredProcess.highWaterMark(console.pid());
    out.printf(Locale.ROOT, "peak memory: %d MiB%n", peak >> 20);
    held &= peak < MEMORY_BYTES;
  }

  private void measure(URI link, String etcd, long revision) throws Exception {
    long first = millis(link) + millis(link.resolve("/"));
    out.printf(Locale.ROOT, "login and first page, as soon as the link is printed: %d ms%n", first);
    held &= first < FIRST_PAGE_MILLIS;
    double before = calls(etcd);
    TimeUnit.SECONDS.sleep(IDLE.toSeconds());
    out.printf(
        Locale.ROOT,
        "calls to one member in its first minute: %.0f; the fleet then: %d ms%n",
        calls(etcd) - before,
        millis(link.resolve("/")));
    for (int page = 0; page < WARM_UP_PAGES; page++) {
      millis(link.resolve("/clusters/store/keys?prefix=" + LEVELS.get(page % LEVELS.size())));
    }
    out.println("| level | etcd: first, again ms | store | backup |\n|---|---|---|---|");
    for (String prefix : LEVELS) {
      out.printf("| `%s` |", prefix);
      for (String tree : List.of("etcd/keys?", "store/keys?", "etcd/keys?at=" + revision + "&")) {
        URI page = link.resolve("/clusters/" + tree + "prefix=" + prefix);
        long cold = millis(page);
        out.printf(Locale.ROOT, " %d, %d |", cold, millis(page));
        held &= cold < LEVEL_MILLIS || tree.contains("at=");
      }
      out.println();
    }
  }

  /**
   * Nine of ten keys are pods in a thousand namespaces, among some small types. The rest lie in one
   * folder.
   */
  private static long fill(String endpoint, int keys) {
    List<String> types =
        List.of(
            "configmaps",
            "deployments",
            "events",
            "leases",
            "persistentvolumes",
            "podtemplates",
            "roles",
            "services");
    ByteString value = ByteString.copyFromUtf8("x".repeat(100));
    try (EtcdConnection cluster =
        EtcdConnection.open(ClientOptions.of(endpoint).withTimeouts(IDLE, IDLE))) {
      for (int first = 0; first < keys; first += KEYS_PER_TXN) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = first; i < Math.min(keys, first + KEYS_PER_TXN); i++) {
          String type = i % 97 == 0 ? types.get(i % types.size()) : "pods";
          String key =
              i < keys / 10
                  ? String.format(Locale.ROOT, "/sessions/%08d", i)
                  : String.format(Locale.ROOT, "/registry/%s/team-%04d/web-%d", type, i % 1000, i);
          txn.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(ByteString.copyFromUtf8(key))
              .setValue(value);
        }
        TxnResponse unused = cluster.write(KVGrpc.getTxnMethod(), txn.build());
      }
      return cluster.revision();
    }
  }

  private Path writeSettings(Map<String, String> endpoints, String store) throws IOException {
    StringBuilder yaml = new StringBuilder("defaults: {hash-interval: never}\nclusters:\n");
    endpoints.forEach(
        (name, endpoint) ->
            yaml.append(
                String.format(
                    "  %s: {source: {endpoints: %s}, repository: 'file:%s'}%n",
                    name, endpoint, folder.resolve("backups/" + name))));
    yaml.append(
        String.format(
            "console: {listen: '127.0.0.1:0', audit-log: '%s', clusters: {store: {source: {endpoints: %s}}}}%n",
            folder.resolve("audit.jsonl"), store));
    return Files.writeString(folder.resolve("agent.yaml"), yaml);
  }

  private boolean isBackedUp(String cluster) {
    try (Repository repository =
        Repository.open(ObjectStores.open("file:" + folder.resolve("backups/" + cluster)))) {
      List<Lineage> lineages = repository.lineages();
      return !lineages.isEmpty() && repository.tail(lineages.get(0)).isPresent();
    } catch (IOException | LodestoneException e) {
      return false; // the agent has not made the repository yet
    }
  }

  private ChildProcess start(Closer parts, String... arguments) throws IOException {
    List<String> command = Stream.concat(Stream.of(lodestone), Stream.of(arguments)).toList();
    Map<String, String> environment =
        arguments[0].equals("backup")
            ? Map.of("LODESTONE_JAVA_OPTS", "-Xmx1g -XX:MaxDirectMemorySize=512m")
            : Map.of();
    ChildProcess process =
        ChildProcess.start(command, environment, folder.resolve(arguments[0] + ".log"));
    parts.register(process::close);
    return process;
  }

  private static void await(ChildProcess process, Predicate<String> output)
      throws IOException, InterruptedException {
    Instant deadline = Instant.now().plus(Duration.ofMinutes(10));
    while (!output.test(process.output())) {
      if (process.endsWithin(Duration.ofMillis(50)) || Instant.now().isAfter(deadline)) {
        throw new IOException("a process did not get ready:\n" + process.output());
      }
    }
  }

  private static double calls(String endpoint) throws IOException {
    String counter = "grpc_server_started_total";
    return new MetricsScraper(ClientOptions.of(endpoint))
        .sums(Endpoint.parse(endpoint), Set.of(counter))
        .get(counter);
  }

  private long millis(URI page) throws IOException, InterruptedException {
    long began = System.nanoTime();
    HttpResponse<String> answer =
        http.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() >= 400) {
      throw new IOException(
          page + " was answered with " + answer.statusCode() + ":\n" + answer.body());
    }
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
  }
}
