package io.lodestone.bench;

import com.google.common.io.MoreFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Runs each job on a large database and on a tenth of it, to show how time and memory grow.
 *
 * <p>Arguments: a new folder, and the keys of 1 KiB (default 12,500,000, which make 16 GiB and need
 * 60 GiB of disk). A tenth as many changes follow the base.
 */
@NullMarked
public final class ScaleBench {
  private final Path lodestone =
      Path.of(System.getProperty("lodestone.home", "."), "lodestone").toAbsolutePath();
  private final Path folder;
  private final Path scratch;
  private final String repository;

  private ScaleBench(Path folder) throws IOException {
    this.folder = Files.createDirectory(folder);
    this.scratch = folder.resolve("scratch");
    this.repository = "--repository=file:" + folder.resolve("repository");
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]).toAbsolutePath().normalize();
    int keys = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 12_500_000;
    new ScaleBench(folder).run(keys / 10);
    new ScaleBench(folder).run(keys);
  }

  private void run(int keys) throws Exception {
    // By default, etcd would keep all of these large Raft entries in memory.
    EtcdCluster.Plan plan =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source"))
            .flags("--quota-backend-bytes=" + (64L << 30), "--snapshot-count=1000");
    try (EtcdCluster source = plan.start()) {
      Load load = new Load(source.channel(0));
      load.fill(keys, 1024, 128);
      long bytes = Files.size(source.member(0).dataDir().resolve("member/snap/db"));
      System.out.printf(
          Locale.ROOT,
          "%n| %,d keys, %,d MiB | seconds | peak MiB |%n|---|---|---|%n",
          keys,
          bytes >> 20);
      String endpoints = "--endpoints=" + source.member(0).endpoint();
      report(
          "replica",
          new ReplicaBulkBench(lodestone, Files.createDirectory(scratch), 0, System.out)
              .serve(source, "watch", FreePorts.take(), ""));
      measure("base", "backup", "snapshot", endpoints, "--spool-dir=" + scratch);
      load.fill(keys / 10, 100, 16);
      measure("log", "backup", "run", "--until-caught-up", endpoints, "--spool-dir=" + scratch);
    }
    MoreFiles.deleteRecursively(folder.resolve("source"));
    measure("verify", "backup", "verify");
    measure("restore for etcd", "restore", "--data-dir=" + scratch);
    measure("restore for a store", "restore", "--store-dir=" + scratch);
    measure("drill", "restore", "drill", "--work-dir=" + scratch);
    MoreFiles.deleteRecursively(folder);
  }

  private void measure(String what, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(lodestone.toString()));
    command.addAll(List.of(arguments));
    command.add(repository);
    report(what, MeasuredProcess.of(folder, command.toArray(String[]::new)));
  }

  private void report(String what, MeasuredProcess run) throws IOException {
    System.out.printf(
        Locale.ROOT, "| %s | %.1f | %d |%n", what, run.seconds(), run.peakBytes() >> 20);
    if (Files.exists(scratch)) {
      MoreFiles.deleteRecursively(scratch);
    }
  }
}
