package io.lodestone.bench.store;

import com.google.common.io.MoreFiles;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Compares the writes of {@code lodestone store} with those of stock etcd 3.5, on one member or on
 * three, fsync on. Each part starts with empty data directories.
 *
 * <p>Arguments: the folder to work in, the number of members, a divisor of times (default 1), and
 * which of {@code young}, {@code warm}, {@code puts}, {@code long}, {@code compacted}, {@code
 * kubernetes} to measure (default all).
 */
public final class WriteBench {
  private static final int KEYS = 100_000;
  private static final int LONG_VALUES = 10_000;
  private static final int FEW_KEYS = 10_000;
  private static final int CLIENTS = 64;
  private static final int CONNECTIONS = 8;

  /** So few that the log has many entries, and enough that most entries have several puts. */
  private static final int WARMING_CLIENTS = 8;

  private static final int FIRST_PUTS = 5_000;
  private static final Duration FIRST_SECONDS = Duration.ofSeconds(10);

  private static final Duration IDLE = Duration.ofSeconds(10);

  private static final Duration AFTER_LOAD = Duration.ofSeconds(40);

  /** How long one member is loaded before it counts as warm. */
  private static final Duration WARM_UP = Duration.ofSeconds(40);

  /** The same for several, whose compilers share the cores. */
  private static final Duration CLUSTER_WARM_UP = Duration.ofMinutes(2);

  private final List<String> ours;
  private final List<String> etcd = List.of(EtcdRelease.of("3.5").etcd().toString());
  private final Path folder;
  private final int members;
  private final int divisor;
  private final PrintStream out = System.out;
  private final Supplier<byte[]> puts = new BenchRequests(KEYS).puts();

  /** Measures two running clusters. */
  @FunctionalInterface
  private interface Part {
    void run(Match<Members> match) throws IOException, InterruptedException;
  }

  private WriteBench(Path home, Path folder, int members, int divisor) {
    this.ours = List.of(home.resolve("lodestone").toString(), "store");
    this.folder = folder;
    this.members = members;
    this.divisor = divisor;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path home = Path.of(System.getProperty("lodestone.home", ".")).toAbsolutePath().normalize();
    Path folder = Files.createDirectories(Path.of(arguments[0]).toAbsolutePath());
    int members = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1;
    int divisor = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 1;
    List<String> wanted =
        arguments.length > 3
            ? List.of(arguments).subList(3, arguments.length)
            : List.of("young", "warm", "puts", "long", "compacted", "kubernetes");
    new WriteBench(home, folder, members, divisor).run(wanted);
  }

  private void run(List<String> wanted) throws IOException, InterruptedException {
    out.println(Rivals.HEADER);
    for (String part : wanted) {
      switch (part) {
        case "young" -> young();
        case "warm" -> onBoth(this::warm);
        case "puts" -> onBoth(this::puts);
        case "long" -> onBoth(this::longValues);
        case "compacted" -> onBoth(this::compacted);
        case "kubernetes" -> onBoth(this::kubernetes);
        default -> throw new IllegalArgumentException("no such part: " + part);
      }
    }
  }

  private void onBoth(Part part) throws IOException, InterruptedException {
    Path data = Files.createTempDirectory(folder, "data");
    try (Members us = new Members("ours", ours, data, members);
        Members them = new Members("etcd", etcd, data, members)) {
      for (Members cluster : List.of(us, them)) {
        cluster.start();
        cluster.lead(0);
      }
      part.run(new Match<>(us, them, divisor));
    }
    MoreFiles.deleteRecursively(data);
  }

  /**
   * Load that begins with the first answer after the start, and load that begins a little later.
   */
  private void young() throws IOException, InterruptedException {
    afterStart(etcd, Duration.ZERO, load -> load.run(FIRST_PUTS * 4)); // compiles the generator
    String firstPuts = "first " + FIRST_PUTS + " puts";
    inTurns(firstPuts, Duration.ZERO, load -> load.run(FIRST_PUTS));
    inTurns(
        "first " + FIRST_SECONDS.toSeconds() + " s",
        Duration.ZERO,
        load -> load.run(Duration.ZERO, FIRST_SECONDS));
    inTurns(
        firstPuts + ", after " + IDLE.toSeconds() + " s idle", IDLE, load -> load.run(FIRST_PUTS));
  }

  private void inTurns(String what, Duration idle, Function<LeanPuts, Rate> run)
      throws IOException, InterruptedException {
    List<Rate> first = new ArrayList<>();
    List<Rate> second = new ArrayList<>();
    for (int round = 0; round < Match.ROUNDS; round++) {
      first.add(afterStart(ours, idle, run));
      second.add(afterStart(etcd, idle, run));
    }
    report(new Rivals(CLIENTS + " lean clients: " + what, first, second, 1));
  }

  private Rate afterStart(List<String> program, Duration idle, Function<LeanPuts, Rate> run)
      throws IOException, InterruptedException {
    Path data = Files.createTempDirectory(folder, "data");
    Rate rate;
    try (Members cluster = new Members("young", program, data, members)) {
      cluster.start();
      TimeUnit.MILLISECONDS.sleep(idle.toMillis());
      LeanPuts load = lean(cluster, CLIENTS, puts);
      ResourceMeter meter = ResourceMeter.start(cluster.pids());
      rate = run.apply(load).with(meter.usage(load.calls()));
    }
    MoreFiles.deleteRecursively(data);
    return rate;
  }

  private static LeanPuts lean(Members cluster, int clients, Supplier<byte[]> requests) {
    return new LeanPuts(cluster.ports(clients), clients, requests);
  }

  /** Puts at the leader once all their code is compiled, and the memory that stays afterwards. */
  private void warm(Match<Members> match) throws IOException, InterruptedException {
    List<Integer> crowds = List.of(1, members == 1 ? 100 : CLIENTS, 1000);
    Supplier<byte[]> requests = new BenchRequests(FEW_KEYS).puts();
    warmUp(match, side -> atLeader(side, WARMING_CLIENTS, requests));
    for (int clients : crowds) {
      Function<Members, Load> loads = side -> atLeader(side, clients, requests);
      Rate unused = loads.apply(match.ours()).run(Duration.ZERO, match.window().multipliedBy(2));
      report(match.play(clients + " lean clients at the leader: put", loads));
    }
    TimeUnit.MILLISECONDS.sleep(AFTER_LOAD.toMillis());
    out.printf(
        Locale.ROOT,
        "%d s later, with shared pages counted once: ours %d MiB, etcd %d MiB%n",
        AFTER_LOAD.toSeconds(),
        match.ours().proportionalMib(),
        match.theirs().proportionalMib());
  }

  /** {@link #onBoth} has made the first member the leader. */
  private static LeanPuts atLeader(Members cluster, int clients, Supplier<byte[]> requests) {
    int port = cluster.ports(1).get(0);
    return new LeanPuts(
        Collections.nCopies(Math.min(clients, CONNECTIONS), port), clients, requests);
  }

  private void puts(Match<Members> match) throws InterruptedException {
    warmUp(match, side -> new ClosedLoop(side.connections(CLIENTS), Call.PUT, CLIENTS, puts));
    withBothGenerators(match, "put", CLIENTS, puts);
    Rivals highest = withBothGenerators(match, "put", 1000, puts);
    int half = (int) (Rivals.median(highest.theirs()).perSecond() / 2);
    report(match.play(half + " puts a second, half of etcd's most", side -> paced(side, half)));
    int ownHalf = (int) (Rivals.median(highest.ours()).perSecond() / 2);
    report(
        match.play(
            "half of each one's most", side -> paced(side, side == match.ours() ? ownHalf : half)));
    warmUp(match, side -> lean(side, 1, puts));
    withBothGenerators(match, "put", 1, puts);
  }

  private Load paced(Members cluster, int perSecond) {
    return new PacedPuts(cluster.connections(CLIENTS), puts, perSecond);
  }

  /** Returns the result with grpc-java's client. */
  private Rivals withBothGenerators(
      Match<Members> match, String what, int clients, Supplier<byte[]> requests)
      throws InterruptedException {
    report(match.play(clients + " lean clients: " + what, side -> lean(side, clients, requests)));
    return report(match.play(clients + " clients: " + what, Call.PUT, clients, requests));
  }

  private void longValues(Match<Members> match) throws InterruptedException {
    Supplier<byte[]> small = new BenchRequests(LONG_VALUES).puts();
    warmUp(match, side -> new ClosedLoop(side.connections(CLIENTS), Call.PUT, CLIENTS, small));
    for (int kib : List.of(1, 8)) {
      Supplier<byte[]> requests = new BenchRequests(LONG_VALUES, kib << 10).puts();
      Match<Members> shorter = new Match<>(match.ours(), match.theirs(), 2 * divisor);
      withBothGenerators(shorter, "put of " + kib + " KiB", CLIENTS, requests);
    }
  }

  /** Each round compacts the puts of the round before. */
  private void compacted(Match<Members> match) throws InterruptedException {
    Function<Members, Load> loads =
        side -> new CompactingLoad(lean(side, CLIENTS, puts), side.connections(1).get(0));
    // The first match warms up, compactions included.
    var unused = match.play("", loads);
    report(match.play(CLIENTS + " lean clients: put, and compactions", loads));
  }

  private void kubernetes(Match<Members> match) throws InterruptedException {
    try (KubernetesWorkload first = new KubernetesWorkload(match.ours().connections(CLIENTS));
        KubernetesWorkload second = new KubernetesWorkload(match.theirs().connections(CLIENTS))) {
      Function<Members, Load> loads =
          side ->
              new ClosedLoop(
                  side.connections(CLIENTS), CLIENTS, side == match.ours() ? first : second);
      warmUp(match, loads);
      report(match.play(CLIENTS + " clients: Kubernetes' mix", loads));
    }
  }

  private void warmUp(Match<Members> match, Function<Members, Load> loads)
      throws InterruptedException {
    Duration time = (members == 1 ? WARM_UP : CLUSTER_WARM_UP).dividedBy(divisor);
    loads.apply(match.ours()).run(Duration.ZERO, time);
    // etcd compiles nothing. It only needs the same keys.
    loads.apply(match.theirs()).run(Duration.ZERO, match.window().multipliedBy(2));
  }

  private Rivals report(Rivals rivals) {
    out.println(rivals.row());
    return rivals;
  }
}
