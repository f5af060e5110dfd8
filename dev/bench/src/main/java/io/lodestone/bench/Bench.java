package io.lodestone.bench;

import io.lodestone.json.JsonMappers;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Compares capture, restore and single reads with etcd's own tools, on a database of 1.3 GiB and a
 * tail of a million events.
 *
 * <p>Arguments: the folder to work in (default {@code dev/bench/target/work}), a divisor that makes
 * everything smaller (default 1), and which of {@code capture}, {@code restore}, {@code get} and
 * {@code tail} to measure (default all). With {@code cluster} among them, the source has three
 * members. Exit code 0 when every goal for the full size was met.
 */
public final class Bench {
  private static final int ROUNDS = 3;
  private static final long MEMORY_PROMISE = 256L << 20;
  private static final String PEER_URL = "http://127.0.0.1:12380";
  private static final int REPLAYED = 20_000;
  private static final Duration AGENT_TIMEOUT = Duration.ofMinutes(10);

  private final Path home;
  private final Path folder;
  private final int keys;
  private final int tailEvents;
  private final EtcdRelease release = EtcdRelease.of("3.5");
  private final PrintStream out;

  private Bench(Path home, Path folder, int divisor, PrintStream out) {
    this.home = home;
    this.folder = folder;
    this.keys = 1_000_000 / divisor;
    this.tailEvents = 1_000_000 / divisor;
    this.out = out;
  }

  public static void main(String[] arguments) throws Exception {
    Path home = Path.of(System.getProperty("lodestone.home", ".")).toAbsolutePath().normalize();
    Path folder =
        arguments.length > 0 ? Path.of(arguments[0]) : home.resolve("dev/bench/target/work");
    int divisor = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1;
    delete(folder);
    Files.createDirectories(folder);
    List<String> wanted =
        arguments.length > 2
            ? List.of(arguments).subList(2, arguments.length)
            : List.of("capture", "restore", "get", "tail");
    boolean held = new Bench(home, folder.toAbsolutePath(), divisor, System.out).run(wanted);
    delete(folder);
    System.exit(held ? 0 : 1);
  }

  private boolean run(List<String> wanted)
      throws IOException, InterruptedException, ExecutionException {
    List<PeerComparison> comparisons = new ArrayList<>();
    EtcdCluster.Plan plan =
        EtcdCluster.of(release, folder.resolve("source"))
            .members(wanted.contains("cluster") ? 3 : 1)
            .flags("--quota-backend-bytes=17179869184");
    try (EtcdCluster source = plan.start()) {
      new Load(source.channel(0)).fill(keys, 1024, 128);
      String endpoint = source.member(0).endpoint();
      Path snapshot = folder.resolve("snapshot.db");
      String repository = "file:" + folder.resolve("repository");
      etcdctl(endpoint, "snapshot", "save", snapshot.toString());
      backUp(endpoint, repository);
      out.println(keys + " keys of 1 KiB, " + size(snapshot));
      if (wanted.contains("capture")) {
        comparisons.add(capture(endpoint));
      }
      if (wanted.contains("restore")) {
        comparisons.add(restore(snapshot, "--repository", repository, 2));
        comparisons.add(restore(snapshot, "--from-snapshot-file", snapshot.toString(), 1));
      }
      if (wanted.contains("get")) {
        comparisons.add(get(endpoint, "backup", "--repository=" + repository));
        comparisons.add(get(endpoint, "ctl", "--endpoints=" + endpoint));
      }
    }
    if (wanted.contains("tail")) {
      comparisons.add(tail());
    }
    out.println("| what | ours: median (range) | peer | peer/ours | our peak memory | goal met |");
    out.println("|---|---|---|---|---|---|");
    comparisons.forEach(comparison -> out.println(comparison.row()));
    return comparisons.stream().allMatch(Bench::held);
  }

  private static boolean held(PeerComparison comparison) {
    return comparison.holds()
        && comparison.ours().stream().allMatch(run -> run.peakBytes() <= MEMORY_PROMISE);
  }

  private MeasuredProcess backUp(String endpoint, String repository)
      throws IOException, InterruptedException {
    return MeasuredProcess.of(
        folder,
        lodestone(),
        "backup",
        "snapshot",
        "--endpoints",
        endpoint,
        "--repository",
        repository);
  }

  private MeasuredProcess etcdctl(String endpoint, String... arguments)
      throws IOException, InterruptedException {
    Stream<String> program = Stream.of(release.etcdctl().toString(), "--endpoints", endpoint);
    return MeasuredProcess.of(
        folder, Stream.concat(program, Stream.of(arguments)).toArray(String[]::new));
  }

  private PeerComparison capture(String endpoint) throws IOException, InterruptedException {
    Path target = folder.resolve("captured");
    List<MeasuredProcess> ours = new ArrayList<>();

    List<MeasuredProcess> theirs = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      ours.add(backUp(endpoint, "file:" + target));
      delete(target);
      theirs.add(etcdctl(endpoint, "snapshot", "save", target.toString()));
      delete(target);
    }
    return new PeerComparison("backup snapshot", "snapshot save", ours, theirs, 0.8);
  }

  private PeerComparison restore(Path snapshot, String option, String source, double goal)
      throws IOException, InterruptedException {
    List<MeasuredProcess> ours = new ArrayList<>();
    List<MeasuredProcess> theirs = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      ours.add(restored(lodestone(), "restore", option, source));
      theirs.add(
          restored(
              release.snapshotTool().toString(),
              "snapshot",
              "restore",
              snapshot.toString(),
              "--initial-advertise-peer-urls",
              PEER_URL));
    }
    return new PeerComparison("restore " + option, "snapshot restore", ours, theirs, goal);
  }

  /** No JVM starts as quickly as etcdctl, so this comparison has no goal. */
  private PeerComparison get(String endpoint, String command, String source)
      throws IOException, InterruptedException {
    String key = Load.key(keys / 2);
    List<MeasuredProcess> ours = new ArrayList<>();
    List<MeasuredProcess> theirs = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      ours.add(MeasuredProcess.of(folder, lodestone(), command, "get", source, key));
      theirs.add(etcdctl(endpoint, "get", key));
    }
    return new PeerComparison(command + " get", "etcdctl get", ours, theirs, 0);
  }

  /** Runs a restore, of ours or of the peer, into the data directory of a cluster's only member. */
  private MeasuredProcess restored(String... command) throws IOException, InterruptedException {
    Path target = folder.resolve("restored");
    List<String> whole = new ArrayList<>(List.of(command));
    whole.addAll(List.of("--name", "m1", "--initial-cluster", "m1=" + PEER_URL));
    whole.addAll(List.of("--data-dir", target.toString()));
    MeasuredProcess run = MeasuredProcess.of(folder, whole.toArray(String[]::new));
    delete(target);
    return run;
  }

  /**
   * A tail of single puts, captured by the agent; restored by us, and replayed as transactions into
   * an etcd (a sample, scaled up).
   */
  private PeerComparison tail() throws IOException, InterruptedException, ExecutionException {
    Path repository = folder.resolve("tail");
    EtcdCluster.Plan plan =
        EtcdCluster.of(release, folder.resolve("tail-source"))
            .flags("--quota-backend-bytes=17179869184");
    try (EtcdCluster small = plan.start()) {
      String endpoint = small.member(0).endpoint();
      backUp(endpoint, "file:" + repository);
      try (ChildProcess agent =
          ChildProcess.start(
              List.of(
                  lodestone(),
                  "backup",
                  "run",
                  "--endpoints",
                  endpoint,
                  "--repository",
                  "file:" + repository),
              Map.of(),
              folder.resolve("agent.log"))) {
        new Load(small.channel(0)).fill(tailEvents, 100, 1);
        awaitDurable(repository, tailEvents, agent);
      }
    }
    List<MeasuredProcess> ours = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      ours.add(restored(lodestone(), "restore", "--repository", "file:" + repository));
    }
    return new PeerComparison(
        "applying a tail of " + tailEvents + " events",
        "transactions into an etcd",
        ours,
        List.of(replay()),
        20);
  }

  /** Waits until the agent has stored as many revisions; a fresh etcd stands at 1. */
  private void awaitDurable(Path repository, int revisions, ChildProcess agent)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + AGENT_TIMEOUT.toNanos();
    while (durable(repository) <= revisions) {
      if (!agent.isAlive() || System.nanoTime() > deadline) {
        throw new IOException("the agent does not keep up:\n" + agent.output());
      }
      TimeUnit.SECONDS.sleep(1);
    }
    out.printf(
        Locale.ROOT,
        "| (the agent, following these) | | | | %.0f MiB | |%n",
        MeasuredProcess.highWaterMark(agent.pid()) / 1048576.0);
  }

  private long durable(Path repository) throws IOException, InterruptedException {
    String described =
        ProgramRunner.run(
            List.of(
                lodestone(),
                "backup",
                "describe",
                "--repository",
                "file:" + repository,
                "--output",
                "json"));
    return JsonMappers.plain().readTree(described).path("lastRevision").asLong();
  }

  private MeasuredProcess replay() throws IOException, InterruptedException, ExecutionException {
    try (EtcdCluster target = EtcdCluster.of(release, folder.resolve("replay")).start()) {
      Load load = new Load(target.channel(0));
      load.replay(1_000, 100);
      long start = System.nanoTime();
      load.replay(REPLAYED, 100);
      double perEvent = (System.nanoTime() - start) / (double) REPLAYED;
      return new MeasuredProcess(Duration.ofNanos((long) (perEvent * tailEvents)), 0);
    }
  }

  private String lodestone() {
    return home.resolve("lodestone").toString();
  }

  private static String size(Path file) throws IOException {
    return String.format(Locale.ROOT, "%.2f GiB", Files.size(file) / (double) (1L << 30));
  }

  static void delete(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
