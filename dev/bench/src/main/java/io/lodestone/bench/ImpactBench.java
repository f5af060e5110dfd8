package io.lodestone.bench;

import com.google.common.base.Preconditions;
import com.google.common.base.Stopwatch;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
import com.google.common.util.concurrent.RateLimiter;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.etcdserverpb.SnapshotResponse;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.bench.migrate.MigrationSteps;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how much routine work on etcd's own disk delays etcd's clients. Arguments: a new folder,
 * the keys of 1 KiB, the puts a second, and optionally {@code pacing}, which compares a base and a
 * drill with and without it.
 *
 * <p>The floor is a bare client that downloads a snapshot at 50 MiB/s and syncs each MiB.
 */
@NullMarked
public final class ImpactBench {
  private static final int MIB = 1 << 20;
  private static final int ROUNDS = 3;
  private static final String FLOOR = "the floor";
  private static final long IDLE_SECONDS = 8;
  private static final long LONGEST_SECONDS = 900;
  private static final Duration SAMPLE = Duration.ofMillis(300);

  private final BucketSetup setup;
  private final PacedWriter writer;
  private final Path snapshot;

  /** The greatest age of a put that the agent had not stored yet, since the last row. */
  private double secondsAtRisk;

  private double floorMillis;
  private Map<String, String> variables = Map.of();

  /** All rounds of each row, in the order of their first. */
  private final ListMultimap<String, Round> rounds = LinkedListMultimap.create();

  private record Round(double seconds, double p99Millis) {}

  private interface Work {
    void run() throws Exception;
  }

  private ImpactBench(BucketSetup setup, PacedWriter writer) {
    this.setup = setup;
    this.writer = writer;
    this.snapshot = setup.folder.resolve("snapshot.db");
  }

  public static void main(String[] arguments) throws Exception {
    try (BucketSetup setup = new BucketSetup(Path.of(arguments[0]).toAbsolutePath())) {
      // A drill of the large database would only take time.
      setup.init(setup.folder.resolve("repository/empty").toString());
      setup.editSettings("/empty", "/large");
      new Load(setup.etcd.channel(0)).fill(Integer.parseInt(arguments[1]), 1_024, 128);
      setup.run("backup", "snapshot");
      try (PacedWriter writer =
          new PacedWriter(setup.etcd.channel(0), Integer.parseInt(arguments[2]))) {
        ImpactBench bench = new ImpactBench(setup, writer);
        System.out.println(
            "| during | seconds | p99, ms | times the floor | slowest put, ms | at risk, s | etcd grew by, MiB |");
        if (List.of(arguments).contains("pacing")) {
          bench.comparePacing();
        } else {
          bench.measureAll();
        }
      }
    }
  }

  private void comparePacing() throws Exception {
    downloadAtFloorRate(); // A cold client would raise the floor.
    for (int round = 0; round < ROUNDS; round++) {
      measure(FLOOR, this::downloadAtFloorRate);
      measureBaseAndDrill("paced", "always");
      measureBaseAndDrill("unpaced", "never");
    }
    System.out.println("\n| medians | seconds | p99, ms | times the floor |");
    for (String what : rounds.keySet()) {
      System.out.printf(
          Locale.ROOT,
          "| %s | %.1f | %.1f | %.1f |%n",
          what,
          median(what, Round::seconds),
          median(what, Round::p99Millis),
          median(what, Round::p99Millis) / median(FLOOR, Round::p99Millis));
    }
  }

  private void measureBaseAndDrill(String label, String pace) throws Exception {
    variables = Map.of("LODESTONE_PACE", pace);
    try (ChildProcess agent = setup.start(variables, "backup", "agent")) {
      setup.awaitMetric(agent, "durable_revision", (double) writer.lastRevision());
      measure("a base, " + label, () -> run("backup", "snapshot"));
      awaitComparison(agent);
      measure("a drill, " + label, () -> run("restore", "drill"));
    }
  }

  private double median(String what, ToDoubleFunction<Round> figure) {
    return Quantiles.median().compute(rounds.get(what).stream().mapToDouble(figure).toArray());
  }

  private void measureAll() throws Exception {
    try (ChildProcess agent = setup.start("backup", "agent")) {
      setup.awaitMetric(agent, "durable_revision", 1);
      setup.awaitMetric(agent, "durable_revision", (double) writer.lastRevision());
      TimeUnit.SECONDS.sleep(2 * IDLE_SECONDS); // The puts' client and the agent warm up.
      downloadAtFloorRate(); // A cold client would raise the floor.
      measure(FLOOR, this::downloadAtFloorRate);
      measure("the agent following", () -> TimeUnit.SECONDS.sleep(IDLE_SECONDS));
      measure(
          "`etcdctl snapshot save`",
          () -> setup.etcd.etcdctl("snapshot", "save", snapshot.toString()));
      measure("a base", () -> run("backup", "snapshot"));
      awaitComparison(agent);
      measure("a drill", () -> run("restore", "drill"));
      measure("`verify`", () -> run("backup", "verify"));
    }
    measure("`synthesize`", () -> run("backup", "synthesize"));
    Path lodestone = Path.of("lodestone").toAbsolutePath();
    ReplicaBulkBench replica = new ReplicaBulkBench(lodestone, setup.folder, 0, System.out);
    measure(
        "a replica's bootstrap",
        () ->
            replica.serve(
                setup.etcd, "watch", FreePorts.take(), "", Duration.ofSeconds(IDLE_SECONDS)));
    try (MigrationSteps migration =
        new MigrationSteps(lodestone, setup.folder.resolve("move"), setup.etcd)) {
      measure("a migration's seed", migration::seed);
      migration.catchUp();
      measure("its proof", migration::prove);
    }
  }

  private void measure(String what, Work work) throws Exception {
    Files.deleteIfExists(snapshot);
    ProgramRunner.run(List.of("sync"));
    // A virtual machine can stall a little later, when it returns freed memory to its host.
    TimeUnit.SECONDS.sleep(4);
    long sizeBefore = databaseBytes();
    Histogram unused = writer.takeLatencies();
    Stopwatch time = Stopwatch.createStarted();
    secondsAtRisk = 0;
    work.run();
    double seconds = time.elapsed().toMillis() / 1e3;
    Histogram latencies = writer.takeLatencies();
    double millis = latencies.getValueAtPercentile(99) / 1e6;
    floorMillis = what.equals(FLOOR) ? millis : floorMillis;
    rounds.put(what, new Round(seconds, millis));
    System.out.printf(
        Locale.ROOT,
        "| %s | %.0f | %.1f | %.1f | %.0f | %s | %d |%n",
        what,
        seconds,
        millis,
        millis / floorMillis,
        latencies.getMaxValue() / 1e6,
        secondsAtRisk == 0 ? "" : String.format(Locale.ROOT, "%.1f", secondsAtRisk),
        (databaseBytes() - sizeBefore) / MIB);
  }

  private long databaseBytes() {
    return MaintenanceGrpc.newBlockingStub(setup.etcd.channel(0))
        .status(StatusRequest.getDefaultInstance())
        .getDbSize();
  }

  private void run(String... arguments) throws IOException, InterruptedException {
    try (ChildProcess command = setup.start(variables, arguments)) {
      Stopwatch waited = Stopwatch.createStarted();
      while (!command.endsWithin(SAMPLE) && waited.elapsed().toSeconds() < LONGEST_SECONDS) {
        sampleRisk();
      }
      Preconditions.checkState(command.waitFor(1) == 0, "%s", command.output());
    }
  }

  private void sampleRisk() throws IOException, InterruptedException {
    long durable = (long) setup.metric("durable_revision");
    if (durable > 0) {
      secondsAtRisk = Math.max(secondsAtRisk, writer.secondsSinceNext(durable));
    }
  }

  private void awaitComparison(ChildProcess agent) throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (!agent.output().contains("compared the backup with the new snapshot")) {
      sampleRisk();
      if (agent.endsWithin(SAMPLE) || waited.elapsed().toSeconds() > LONGEST_SECONDS) {
        throw new IOException("the base was not compared:\n" + agent.output());
      }
    }
  }

  /** Has its own connection, so that the puts do not queue behind the snapshot. */
  private void downloadAtFloorRate() throws IOException {
    Files.deleteIfExists(snapshot);
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(setup.etcd.endpoints().get(0).replace("http://", ""))
            .usePlaintext()
            .build();
    RateLimiter mebibytes = RateLimiter.create(50);
    try (FileChannel file =
        FileChannel.open(snapshot, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      Iterator<SnapshotResponse> parts =
          MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
      long synced = 0;
      while (parts.hasNext()) {
        ByteBuffer bytes = parts.next().getBlob().asReadOnlyByteBuffer();
        while (bytes.hasRemaining()) {
          file.write(bytes);
        }
        if (file.position() - synced >= MIB) {
          file.force(false);
          synced = file.position();
          double unused = mebibytes.acquire();
        }
      }
    } finally {
      channel.shutdownNow();
    }
  }
}
