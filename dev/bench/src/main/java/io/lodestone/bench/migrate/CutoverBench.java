package io.lodestone.bench.migrate;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.bench.migrate.MovingWriters.Waits;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** How long writers wait at a cutover, over many moves of clusters of so many members. */
final class CutoverBench {
  static final String STEPS = "fence, drain, seed, align, proof, handover, command ms";

  private static final int LEAST_WRITERS = 50;

  /** There are enough writers to keep the pace while a put takes 50 ms. */
  private static final int WRITES_A_SECOND_OF_EACH = 20;

  private static final Duration STEADY = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** What a value of this size takes in the database is about 1 MiB for ten. */
  private static final ByteString BALLAST = ByteString.copyFrom(new byte[100 << 10]);

  /** One move: the writers' wait, and the migrator's peak memory. */
  private record Cost(double millis, long mib) {}

  private final List<Path> launchers;
  private final Path folder;
  private final int members;
  private final List<String> settings;
  private final PrintStream out;

  /**
   * @param launchers the builds that take turns; the first is compared with the others
   * @param settings further lines of each migration's settings
   */
  CutoverBench(
      List<Path> launchers, Path folder, int members, List<String> settings, PrintStream out) {
    this.launchers = launchers;
    this.folder = folder;
    this.members = members;
    this.settings = settings;
    this.out = out;
  }

  /**
   * @param kind the release of the source, or {@code store} for a move from 3.5 to a store
   * @param mib how much the source holds besides the keys that are written
   */
  void run(String kind, int mib, int migrations, int perSecond, int metricsPort) throws Exception {
    out.printf(
        Locale.ROOT,
        "%d to %d members, %d writers, %,d writes a second, %,d keys of %d bytes%n",
        members,
        members,
        writers(perSecond),
        perSecond,
        SmallPuts.KEYS,
        SmallPuts.VALUE_BYTES);
    out.println(
        "| MiB | writes/s | predicted ms | writers' wait ms | slowest writer's ms | "
            + STEPS
            + " | writes checked | migrator MiB |");
    ListMultimap<Path, Cost> costs = ArrayListMultimap.create();
    for (int round = 0; round < migrations * launchers.size(); round++) {
      Path lodestone = launchers.get(round % launchers.size());
      Path place = folder.resolve("move-" + round);
      Newcomer newcomer =
          kind.equals("store")
              ? Newcomer.store(lodestone, place.resolve("destination"))
              : Newcomer.etcd("3.5", members, place.resolve("destination"));
      costs.put(
          lodestone,
          move(
              lodestone,
              kind.equals("store") ? "3.5" : kind,
              mib,
              newcomer,
              place,
              perSecond,
              metricsPort));
      DurableFiles.deleteTree(place);
    }
    launchers.forEach(
        launcher -> summarize(launcher, costs.get(launcher), costs.get(launchers.get(0))));
  }

  private void summarize(Path launcher, List<Cost> costs, List<Cost> ofFirst) {
    out.printf(
        Locale.ROOT,
        "%s: median %.0f ms, worst %.0f ms, %.0f MiB; the first build has %.2f of this wait and %.2f of this memory%n",
        launcher,
        median(costs, Cost::millis),
        costs.stream().mapToDouble(Cost::millis).max().orElseThrow(),
        median(costs, Cost::mib),
        median(ofFirst, Cost::millis) / median(costs, Cost::millis),
        median(ofFirst, Cost::mib) / median(costs, Cost::mib));
  }

  private static double median(List<Cost> costs, ToDoubleFunction<Cost> figure) {
    return Quantiles.median().compute(costs.stream().mapToDouble(figure).toArray());
  }

  private static int writers(int perSecond) {
    return Math.max(LEAST_WRITERS, perSecond / WRITES_A_SECOND_OF_EACH);
  }

  private static PutRequest ballast(int number) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("ballast/" + number))
        .setValue(BALLAST)
        .build();
  }

  private Cost move(
      Path lodestone,
      String from,
      int mib,
      Newcomer newcomer,
      Path place,
      int perSecond,
      int metricsPort)
      throws Exception {
    EtcdCluster.Plan plan =
        EtcdCluster.of(EtcdRelease.of(from), place.resolve("source"))
            .members(members)
            .flags(MoveRun.QUOTA);
    try (EtcdCluster source = plan.start();
        MoveRun run =
            new MoveRun(lodestone, place.resolve("run"), source, newcomer, metricsPort, settings)) {
      new Burst(source).put(mib * 10, CutoverBench::ballast);
      new Burst(source).put(SmallPuts.KEYS, SmallPuts::put);
      try (MovingWriters writers =
          new MovingWriters(
              source.endpoints(),
              newcomer.endpoints(),
              run.moved(),
              writers(perSecond),
              perSecond,
              SmallPuts::any)) {
        long predicted = run.predictedMillis();
        run.start();
        run.awaitClose();
        long before = writers.acknowledged();
        Stopwatch steady = Stopwatch.createStarted();
        TimeUnit.NANOSECONDS.sleep(STEADY.toNanos());
        run.open();
        long rate = (writers.acknowledged() - before) * 1000 / steady.elapsed().toMillis();
        Waits waits = writers.awaitArrival(TIMEOUT);
        writers.stop();
        run.cutOver();
        out.printf(
            Locale.ROOT,
            "| %d | %,d | %d | %.0f | %.0f | %s | %,d | %d |%n",
            Files.size(source.member(0).dataDir().resolve("member/snap/db")) >> 20,
            rate,
            predicted,
            waits.betweenAll(),
            waits.slowest(),
            steps(run),
            writers.writes().requireAllAt(newcomer.endpoints().get(0)),
            run.peakBytes() >> 20);
        return new Cost(waits.betweenAll(), run.peakBytes() >> 20);
      }
    }
  }

  /** What a wait was made of. */
  static String steps(MoveRun run) throws IOException {
    return String.format(
        Locale.ROOT,
        "%d, %d, %d, %d, %d, %d, %d",
        run.millis(Phase.FENCE),
        run.millis(Phase.DRAIN),
        run.millis(Phase.LATE_SEED),
        run.millis(Phase.ALIGN),
        run.millis(Phase.CONSISTENCY_CHECK),
        run.millis(Phase.HANDOVER),
        run.millis(Phase.CUTOVER));
  }
}
