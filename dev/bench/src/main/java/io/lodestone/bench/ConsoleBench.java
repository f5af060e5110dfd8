package io.lodestone.bench;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Table;
import com.google.common.collect.Tables;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MetricsScraper;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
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
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures a console with many clusters, of which a stock etcd and a store have very many keys: how
 * long pages take, its memory, and the calls that it makes while nobody looks. Each cluster of etcd
 * has a backup. The tree is opened as a person does it, in a console that has shown no keys before.
 *
 * <p>Arguments: the folder to work in, the number of clusters (50), and of keys (1,000,000). Exit
 * code 1 if a page or the memory is beyond its goal.
 */
public final class ConsoleBench {
  private static final long FIRST_PAGE_MILLIS = 1000;
  private static final long LEVEL_MILLIS = 300;
  private static final long MEMORY_BYTES = 300L << 20;
  private static final int KEYS_PER_TXN = 128;

  /** How long a quick person looks at a level before the next click; twice that at an overview. */
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** Enough for an agent to start and confirm its backup, and for the console to see that. */
  private static final Duration AGENT_START = Duration.ofSeconds(25);

  private static final String PODS = "/registry/pods/";
  private static final Pattern NEXT_PAGE = Pattern.compile("href=\"([^\"]+)\">More keys");
  private static final Duration IDLE = Duration.ofSeconds(60);
  private static final Pattern LINK = Pattern.compile("http://\\S+token=\\w+");
  private static final List<String> LEVELS =
      List.of("", "/", "/registry/", PODS, PODS + "team-0042/", "/sessions/", "/sessions/00001");

  private final String lodestone;
  private final Path folder;
  private final PrintStream out = System.out;
  private final HttpClient http =
      HttpClient.newBuilder()
          .cookieHandler(new CookieManager())
          .version(HttpClient.Version.HTTP_1_1)
          .build();
  private boolean held = true;

  /** A page, and how long it took. */
  private record Answer(String body, long millis) {}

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
    Path settings = writeSettings("all.yaml", endpoints, store);
    try (ChildProcess console = backUp(parts, settings, endpoints.size())) {
      out.printf(
          Locale.ROOT,
          "a link straight to %s of etcd, with nothing prepared: %d ms%n",
          PODS,
          get(link(console).resolve("/clusters/etcd/keys?prefix=" + PODS)).millis());
    }
    ChildProcess console = start(parts, "console", "--config", settings.toString());
    URI link = link(console);
    String etcd = endpoints.get("etcd");
    measureFleet(link, etcd);
    Path oneCluster = writeSettings("one.yaml", Map.of("etcd", etcd), store);
    start(parts, "backup", "agent", "--config", oneCluster.toString());
    measureTrees(link, etcd, revision);
    long peak = MeasuredProcess.highWaterMark(console.pid());
    out.printf(Locale.ROOT, "peak memory: %d MiB%n", peak >> 20);
    held &= peak < MEMORY_BYTES;
    console.close();
    URI unprepared = link(start(parts, "console", "--config", oneCluster.toString()));
    get(unprepared);
    open(
        unprepared.resolve("/clusters/etcd/keys?at=" + revision),
        result ->
            out.println("a link straight to a compacted moment, in a new console, ms: " + result));
  }

  /** Runs an agent until a console says that no cluster would lose anything. Returns that one. */
  private ChildProcess backUp(Closer parts, Path settings, int clusters) throws Exception {
    try (ChildProcess agent = start(parts, "backup", "agent", "--config", settings.toString())) {
      ChildProcess console = start(parts, "console", "--config", settings.toString());
      URI link = link(console);
      get(link);
      Pattern complete = Pattern.compile("\"recoveryPointSeconds\":0\\.0,");
      URI fleet = link.resolve("/api/v1/clusters");
      await(agent, () -> complete.matcher(get(fleet).body()).results().count() == clusters);
      return console;
    }
  }

  private static URI link(ChildProcess console) throws Exception {
    await(console, () -> LINK.matcher(console.output()).find());
    return URI.create(LINK.matcher(console.output()).results().findFirst().orElseThrow().group());
  }

  private void measureFleet(URI link, String etcd) throws Exception {
    long first = get(link).millis() + get(link.resolve("/")).millis();
    out.printf(Locale.ROOT, "login and first page, as soon as the link is printed: %d ms%n", first);
    held &= first < FIRST_PAGE_MILLIS;
    double before = calls(etcd);
    pause(IDLE);
    out.printf(
        Locale.ROOT,
        "calls to one member in its first minute: %.0f; the fleet then: %d ms%n",
        calls(etcd) - before,
        get(link.resolve("/")).millis());
  }

  /**
   * The moment is the one before the first namespace of pods was deleted; the earlier one has no
   * pods yet.
   */
  private void measureTrees(URI console, String etcd, long revision) throws Exception {
    Table<String, String, String> table =
        Tables.newCustomTable(new LinkedHashMap<>(), LinkedHashMap::new);
    String moment = "at=" + revision + "&";
    try (EtcdConnection cluster = connect(etcd)) {
      KeyRange namespace = KeyRange.prefix(ByteString.copyFromUtf8(PODS + "team-0000/"));
      DeleteRangeResponse deleted =
          cluster.write(
              KVGrpc.getDeleteRangeMethod(),
              DeleteRangeRequest.newBuilder()
                  .setKey(namespace.start())
                  .setRangeEnd(namespace.end())
                  .build());
      pause(AGENT_START);
      walk(console.resolve("/clusters/etcd"), "", table.column("etcd"));
      walk(console.resolve("/clusters/store"), "", table.column("store"));
      walk(console.resolve("/clusters/etcd"), moment, table.column("a moment that etcd has"));
      cluster.compact(deleted.getHeader().getRevision());
      walk(console.resolve("/clusters/etcd"), moment, table.column("a compacted moment"));
      String earlier = "at=" + revision / 20 + "&";
      walk(console.resolve("/clusters/etcd"), earlier, table.column("an earlier one"));
    }
    out.println("| level, ms: first, again | " + String.join(" | ", table.columnKeySet()) + " |");
    out.println("|---".repeat(table.columnKeySet().size() + 1) + "|");
    table
        .rowMap()
        .forEach(
            (level, row) -> out.printf("| %s | %s |%n", level, String.join(" | ", row.values())));
  }

  /** Opens a cluster's overview, and then level after level. */
  private void walk(URI cluster, String moment, Map<String, String> results) throws Exception {
    get(cluster);
    pause(LOOK);
    for (String prefix : LEVELS) {
      URI page = URI.create(cluster + "/keys?" + moment + "prefix=" + prefix);
      String body = open(page, result -> results.put("`" + prefix + "`", result));
      Matcher next = NEXT_PAGE.matcher(body);
      if (prefix.equals(PODS) && next.find()) {
        open(
            cluster.resolve(next.group(1).replace("&amp;", "&")),
            result -> results.put("its next page", result));
      }
    }
  }

  /** Follows a page that shows its progress, as its script does. Returns the complete page. */
  private String open(URI page, Consumer<String> result) throws Exception {
    pause(LOOK);
    Stopwatch waited = Stopwatch.createStarted();
    Answer first = get(page);
    held &= first.millis() < LEVEL_MILLIS;
    String keysAfter = "";
    for (Answer last = first; last.body().contains("until-loaded"); ) {
      pause(Duration.ofMillis(300));
      last = get(page);
      keysAfter = " (progress; keys after " + waited.elapsed().toMillis() + ")";
    }
    pause(LOOK.dividedBy(4));
    Answer again = get(page);
    result.accept(first.millis() + keysAfter + ", " + again.millis());
    return again.body();
  }

  private static void pause(Duration length) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(length.toMillis());
  }

  private static EtcdConnection connect(String endpoint) {
    return EtcdConnection.open(ClientOptions.of(endpoint).withTimeouts(IDLE, IDLE));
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
    try (EtcdConnection cluster = connect(endpoint)) {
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

  private Path writeSettings(String name, Map<String, String> endpoints, String store)
      throws IOException {
    StringBuilder yaml = new StringBuilder("defaults: {hash-interval: never}\nclusters:\n");
    endpoints.forEach(
        (cluster, endpoint) ->
            yaml.append(
                String.format(
                    "  %s: {source: {endpoints: %s}, repository: 'file:%s'}%n",
                    cluster, endpoint, folder.resolve("backups/" + cluster))));
    yaml.append(
        String.format(
            "console: {listen: '127.0.0.1:0', audit-log: '%s', clusters: {store: {source: {endpoints: %s}}}}%n",
            folder.resolve("audit.jsonl"), store));
    return Files.writeString(folder.resolve(name), yaml);
  }

  private ChildProcess start(Closer parts, String... arguments) throws IOException {
    List<String> command = Stream.concat(Stream.of(lodestone), Stream.of(arguments)).toList();
    Map<String, String> environment =
        arguments[0].equals("backup")
            ? Map.of("LODESTONE_JAVA_OPTS", "-Xmx1g -XX:MaxDirectMemorySize=512m")
            : Map.of();
    ChildProcess process =
        ChildProcess.start(
            command, environment, Files.createTempFile(folder, arguments[0], ".log"));
    parts.register(process::close);
    return process;
  }

  private static void await(ChildProcess process, Callable<Boolean> ready) throws Exception {
    Instant deadline = Instant.now().plus(Duration.ofMinutes(10));
    while (!ready.call()) {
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

  private Answer get(URI page) throws IOException, InterruptedException {
    long began = System.nanoTime();
    HttpResponse<String> answer =
        http.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() >= 400) {
      throw new IOException(
          page + " was answered with " + answer.statusCode() + ":\n" + answer.body());
    }
    return new Answer(answer.body(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
  }
}
