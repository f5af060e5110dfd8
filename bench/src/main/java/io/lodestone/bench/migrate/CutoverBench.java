package io.lodestone.bench.migrate;

import com.google.common.base.Stopwatch;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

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

  private final Path lodestone;
  private final Path folder;
  private final int members;
  private final List<String> settings;
  private final PrintStream out;

  /**
   * @param settings further lines of each migration's settings
   */
  CutoverBench(Path lodestone, Path folder, int members, List<String> settings, PrintStream out) {
    this.lodestone = lodestone;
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
    List<Double> waits = new ArrayList<>();
    for (int round = 0; round < migrations; round++) {
      Path place = folder.resolve("move-" + round);
      Newcomer newcomer =
          kind.equals("store")
              ? Newcomer.store(lodestone, place.resolve("destination"))
              : Newcomer.etcd("3.5", members, place.resolve("destination"));
      waits.add(
          move(kind.equals("store") ? "3.5" : kind, mib, newcomer, place, perSecond, metricsPort));
      DurableFiles.deleteTree(place);
    }
    Collections.sort(waits);
    out.printf(
        Locale.ROOT,
        "median %.0f ms, worst %.0f ms%n",
        waits.get(waits.size() / 2),
        waits.get(waits.size() - 1));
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

  private double move(
      String from, int mib, Newcomer newcomer, Path place, int perSecond, int metricsPort)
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
        return waits.betweenAll();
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
