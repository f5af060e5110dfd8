package io.lodestone.bench;

import com.google.common.base.Preconditions;
import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.RateLimiter;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/**
 * Measures bases with the settings of {@code init}. Arguments: a new folder, the keys of 1 KiB, the
 * line's Mbit/s, and the writes a second.
 *
 * <p>First it times a base and a restore over the line, beside etcd's tools with zstd and curl.
 * Then it runs an agent under writes, and prints the writes at risk and the clients' latency during
 * each kind of base.
 */
@NullMarked
public final class BaseBench {
  private static final Duration SAMPLE = Duration.ofMillis(200);
  private static final Duration LONGEST_PHASE = Duration.ofMinutes(15);

  private final BucketSetup setup;

  private BaseBench(BucketSetup setup) {
    this.setup = setup;
  }

  public static void main(String[] arguments) throws Exception {
    try (BucketSetup setup = new BucketSetup(Path.of(arguments[0]).toAbsolutePath())) {
      // A drill of the large database would only take time.
      setup.init(setup.distant("empty"));
      setup.editSettings("/empty", "/large");
      new Load(setup.etcd.channel(0)).fill(Integer.parseInt(arguments[1]), 1_024, 128);
      setup.line.limitBandwidth(Long.parseLong(arguments[2]) * 1_000_000);
      BaseBench bench = new BaseBench(setup);
      bench.compareTransfers();
      setup.run("backup", "upgrade");
      bench.measureRisk(Integer.parseInt(arguments[3]));
    }
  }

  private void compareTransfers() throws Exception {
    Path restored = setup.folder.resolve("restored");
    print(
        "base",
        setup.run("backup", "snapshot"),
        byScript(
            "\"$ETCDCTL\" snapshot save s.db; zstd -q -1 -T0 --rm s.db; s3 -T s.db.zst; rm s.db.zst"));
    print(
        "restore",
        setup.run("restore", "--data-dir", restored.toString()),
        byScript(
            "s3 | zstd -qd -o s.db; \"$ETCDUTL\" snapshot restore s.db --data-dir restored/peer"));
    Bench.delete(restored);
    Files.delete(setup.folder.resolve("s.db"));
  }

  private MeasuredProcess byScript(String script) throws IOException, InterruptedException {
    EtcdRelease release = EtcdRelease.of("3.5");
    String prelude =
        "cd \"$FOLDER\"; s3() { curl -fsS --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 -u \"$KEYS\""
            + " -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \"$@\" \"$OBJECT\"; }; ";
    return MeasuredProcess.of(
        setup.folder,
        Map.of(
            "FOLDER",
            setup.folder.toString(),
            "ETCDCTL",
            release.etcdctl().toString(),
            "ETCDUTL",
            release.snapshotTool().toString(),
            "ETCDCTL_ENDPOINTS",
            setup.etcd.endpoints().get(0),
            "KEYS",
            setup.bucket.accessKey() + ":" + setup.bucket.secretKey(),
            "OBJECT",
            "http://" + setup.line.endpoint() + "/" + setup.bucket.bucket() + "/s.db.zst"),
        List.of("bash", "-eo", "pipefail", "-c", prelude + script));
  }

  private static void print(String what, MeasuredProcess ours, MeasuredProcess theirs) {
    System.out.println(
        new PeerComparison(what, "etcd's tools", List.of(ours), List.of(theirs), 1).row());
  }

  private void measureRisk(int rate) throws Exception {
    try (ChildProcess agent = setup.start("backup", "agent");
        PacedWriter writer = new PacedWriter(setup.etcd.channel(0), rate)) {
      awaitCaughtUp(agent, writer);
      System.out.println(
          "| during | seconds | writes a second | most seconds at risk | p99 of puts, ms | agent's MiB |");
      Instant end = Instant.now().plusSeconds(15);
      observe("no base", agent, writer, () -> Instant.now().isAfter(end));
      try (ChildProcess request = setup.start("backup", "snapshot")) {
        observe("a base", agent, writer, () -> !request.isAlive());
        Preconditions.checkState(request.waitFor(1) == 0, "%s", request.output());
      }
      try (Repository repository = setup.open("large")) {
        Lineage lineage = repository.lineages().get(0);
        Optional<Instant> before = LogTail.newestBase(repository.log(lineage));
        RateLimiter looks = RateLimiter.create(0.2);
        setup.etcd.etcdctl("user", "add", "ann:secret");
        observe(
            "a change of users",
            agent,
            writer,
            () ->
                looks.tryAcquire() && !LogTail.newestBase(repository.log(lineage)).equals(before));
      }
    }
    LocalTime due = LocalTime.now(ZoneOffset.UTC).plusSeconds(35);
    setup.editSettings(
        "base: .*", "synthesize: " + due.getSecond() + " " + due.getMinute() + " * * * ?");
    try (ChildProcess agent = setup.start("backup", "agent");
        PacedWriter writer = new PacedWriter(setup.etcd.channel(0), rate)) {
      awaitCaughtUp(agent, writer);
      observe(
          "synthesize",
          agent,
          writer,
          () -> setup.metric("task_success_timestamp_seconds.*synthesize") > 0);
    }
  }

  /** The agent first reads what was written while it started. */
  private void awaitCaughtUp(ChildProcess agent, PacedWriter writer) throws Exception {
    setup.awaitMetric(agent, "durable_revision", 1);
    for (int round = 0; round < 4; round++) {
      setup.awaitMetric(agent, "durable_revision", (double) writer.lastRevision());
    }
  }

  private void observe(
      String phase, ChildProcess agent, PacedWriter writer, Callable<Boolean> isOver)
      throws Exception {
    Stopwatch time = Stopwatch.createStarted();
    Histogram unused = writer.takeLatencies();
    double atRisk = 0;
    while (!isOver.call()) {
      if (agent.endsWithin(SAMPLE) || time.elapsed().compareTo(LONGEST_PHASE) > 0) {
        throw new IOException(phase + " did not finish:\n" + agent.output());
      }
      atRisk = Math.max(atRisk, writer.secondsSinceNext((long) setup.metric("durable_revision")));
    }
    Histogram latencies = writer.takeLatencies();
    double seconds = time.elapsed().toMillis() / 1e3;
    System.out.printf(
        Locale.ROOT,
        "| %s | %.0f | %.0f | %.1f | %.0f | %d |%n",
        phase,
        seconds,
        latencies.getTotalCount() / seconds,
        atRisk,
        latencies.getValueAtPercentile(99) / 1e6,
        MeasuredProcess.highWaterMark(agent.pid()) >> 20);
  }
}
