package io.lodestone.bench;

import com.google.common.base.Preconditions;
import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.RateLimiter;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.etcdserverpb.SnapshotResponse;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.sandbox.ChildProcess;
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
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how much routine backup work on etcd's own disk delays etcd's clients. Arguments: a new
 * folder, the keys of 1 KiB, and the puts a second.
 *
 * <p>The floor is a bare client that downloads a snapshot at 50 MiB/s and syncs each MiB.
 */
@NullMarked
public final class ImpactBench {
  private static final int MIB = 1 << 20;
  private static final long IDLE_SECONDS = 8;
  private static final long LONGEST_SECONDS = 900;

  private final BucketSetup setup;
  private final PacedWriter writer;
  private final Path snapshot;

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
      setup.editSettings("create-repository: false", "create-repository: true");
      new Load(setup.etcd.channel(0)).fill(Integer.parseInt(arguments[1]), 1_024, 128);
      setup.run("backup", "snapshot");
      try (PacedWriter writer =
          new PacedWriter(setup.etcd.channel(0), Integer.parseInt(arguments[2]))) {
        new ImpactBench(setup, writer).measureAll();
      }
    }
  }

  private void measureAll() throws Exception {
    System.out.println(
        "| during | seconds | p99 of the puts, ms | slowest put, ms | etcd grew by, MiB |");
    try (ChildProcess agent = setup.start("backup", "agent")) {
      setup.awaitMetric(agent, "durable_revision", 1);
      setup.awaitMetric(agent, "durable_revision", (double) writer.lastRevision());
      TimeUnit.SECONDS.sleep(IDLE_SECONDS); // The puts' client and the agent warm up.
      measure("the agent following", () -> TimeUnit.SECONDS.sleep(IDLE_SECONDS));
      measure("the floor", this::downloadAtFloorRate);
      measure(
          "`etcdctl snapshot save`",
          () -> setup.etcd.etcdctl("snapshot", "save", snapshot.toString()));
      measure("a base", () -> run("backup", "snapshot"));
      measure("its comparison", () -> awaitComparison(agent));
      measure("a drill", () -> run("restore", "drill"));
      measure("`verify`", () -> run("backup", "verify"));
    }
    measure("`synthesize`", () -> run("backup", "synthesize"));
  }

  private void measure(String what, Work work) throws Exception {
    Files.deleteIfExists(snapshot);
    ProgramRunner.run(List.of("sync"));
    TimeUnit.SECONDS.sleep(1);
    long sizeBefore = databaseBytes();
    Histogram unused = writer.takeLatencies();
    Stopwatch time = Stopwatch.createStarted();
    work.run();
    double seconds = time.elapsed().toMillis() / 1e3;
    Histogram latencies = writer.takeLatencies();
    System.out.printf(
        Locale.ROOT,
        "| %s | %.0f | %.1f | %.0f | %d |%n",
        what,
        seconds,
        latencies.getValueAtPercentile(99) / 1e6,
        latencies.getMaxValue() / 1e6,
        (databaseBytes() - sizeBefore) / MIB);
  }

  private long databaseBytes() {
    return MaintenanceGrpc.newBlockingStub(setup.etcd.channel(0))
        .status(StatusRequest.getDefaultInstance())
        .getDbSize();
  }

  private void run(String... arguments) throws IOException, InterruptedException {
    try (ChildProcess command = setup.start(arguments)) {
      Preconditions.checkState(command.waitFor(LONGEST_SECONDS) == 0, "%s", command.output());
    }
  }

  private void awaitComparison(ChildProcess agent) throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (!agent.output().contains("compared the backup with the new snapshot")) {
      if (agent.endsWithin(Duration.ofMillis(200))
          || waited.elapsed().toSeconds() > LONGEST_SECONDS) {
        throw new IOException("the base was not compared:\n" + agent.output());
      }
    }
  }

  /** Has its own connection, so that the puts do not queue behind the snapshot. */
  private void downloadAtFloorRate() throws IOException {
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
