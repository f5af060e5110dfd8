package io.lodestone.bench;

import com.google.common.base.Preconditions;
import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Measures encrypted backups from cron into a bucket, and their restore into a data directory. The
 * peer is the script that Lodestone replaces: {@code etcdctl snapshot save} and restic, then restic
 * and {@code etcdutl snapshot restore}. {@link BareClients} gives a floor. Each round has a new
 * cluster and a new bucket. Arguments: a new folder, the members, the rounds, and for each size its
 * number of keys of 1 KiB.
 */
@NullMarked
public final class ResticBench {
  private static final List<Integer> DEFAULT_KEYS = List.of(40_000, 300_000);
  private static final Path LIBRARIES = Path.of("apps/cli/target/app/lib").toAbsolutePath();
  private static final int VALUE_BYTES = 1_024;
  private static final int KEYS_PER_TXN = 128;

  /** The goals are higher from this size on, where the start of Java matters less. */
  private static final int MANY_KEYS = 200_000;

  private enum Work {
    FIRST_BACKUP("first backup", 0.6, 1, BareClients.Task.SNAPSHOT),
    FIRST_RESTORE("its restore", 0, 0, BareClients.Task.DOWNLOAD),
    FEW_CHANGED("next backup, after 1 % of the keys changed", 1, 2.5, BareClients.Task.HASH),
    ALL_CHANGED("next backup, after all keys changed", 0.7, 1, BareClients.Task.SNAPSHOT),
    LAST_RESTORE("restore after that", 1, 2, BareClients.Task.DOWNLOAD);

    final String text;
    final double smallGoal;
    final double largeGoal;
    final BareClients.Task floor;

    Work(String text, double smallGoal, double largeGoal, BareClients.Task floor) {
      this.text = text;
      this.smallGoal = smallGoal;
      this.largeGoal = largeGoal;
      this.floor = floor;
    }
  }

  /** A command, with the processor seconds that it and the servers took meanwhile. */
  private record Run(MeasuredProcess process, double ownSeconds, double serverSeconds) {}

  private final Path restic;
  private final int keys;
  private final ListMultimap<Work, Run> ours = ArrayListMultimap.create();
  private final ListMultimap<Work, Run> theirs = ArrayListMultimap.create();
  private final ListMultimap<Work, MeasuredProcess> floors = ArrayListMultimap.create();
  private long databaseBytes;

  private ResticBench(Path restic, int keys) {
    this.restic = restic;
    this.keys = keys;
  }

  public static void main(String[] arguments) throws Exception {
    Path restic =
        ProgramFolders.find("restic", "bin", "restic")
            .orElseThrow(() -> new IOException("install restic, for example from conda-forge"));
    int members = Integer.parseInt(arguments[1]);
    int rounds = Integer.parseInt(arguments[2]);
    List<Integer> sizes = Arrays.stream(arguments).skip(3).map(Integer::valueOf).toList();
    System.out.println(
        "| work | database | Lodestone | peer | floor | ratio | goal met | Lodestone's MiB"
            + " | CPU s: Lodestone + servers | CPU s: peer + servers |");
    for (int keys : sizes.isEmpty() ? DEFAULT_KEYS : sizes) {
      ResticBench bench = new ResticBench(restic, keys);
      for (int round = 1; round <= rounds; round++) {
        Path folder = Path.of(arguments[0], keys + "-" + round).toAbsolutePath();
        try (BucketSetup setup = new BucketSetup(folder, members)) {
          bench.measureRound(setup);
        }
        Bench.delete(folder);
      }
      Arrays.stream(Work.values()).map(bench::row).forEach(System.out::println);
    }
  }

  private void measureRound(BucketSetup setup) throws Exception {
    // Both keys are made once, so that is not timed. Our init also backs up the empty cluster.
    setup.init(setup.address("empty-cluster", setup.bucket.endpoint()));
    setup.editSettings("empty-cluster", "lodestone");
    MeasuredProcess unused = script(setup, "\"$RESTIC\" init");

    Load load = new Load(setup.etcd.channel(0));
    load.fill(keys, VALUE_BYTES, KEYS_PER_TXN);
    backUp(setup, Work.FIRST_BACKUP);
    restore(setup, Work.FIRST_RESTORE);
    load.change(keys / 100, keys, VALUE_BYTES, KEYS_PER_TXN);
    backUp(setup, Work.FEW_CHANGED);
    load.fill(keys, VALUE_BYTES, KEYS_PER_TXN);
    backUp(setup, Work.ALL_CHANGED);
    restore(setup, Work.LAST_RESTORE);
  }

  private void backUp(BucketSetup setup, Work work) throws Exception {
    setup.etcd.awaitReady();
    ours.put(work, measure(() -> setup.run("backup", "run", "--until-caught-up")));
    theirs.put(
        work,
        measure(
            () ->
                script(
                    setup, "\"$ETCDCTL\" snapshot save s.db; \"$RESTIC\" backup s.db; rm s.db")));
    floors.put(work, floor(setup, work));
  }

  private void restore(BucketSetup setup, Work work) throws Exception {
    Path restored = setup.folder.resolve("restored");
    Path database = restored.resolve("member/snap/db");
    // Like the peer, it restores one member.
    ours.put(
        work,
        measure(() -> setup.run("restore", "--data-dir", restored.toString(), "--name", "m1")));
    Preconditions.checkState(Files.size(database) > (long) keys * VALUE_BYTES);
    Bench.delete(restored);
    theirs.put(
        work,
        measure(
            () ->
                script(
                    setup,
                    "\"$RESTIC\" restore latest --target .;"
                        + " \"$ETCDUTL\" snapshot restore s.db --data-dir restored; rm s.db")));
    if (work == Work.FIRST_RESTORE) {
      databaseBytes = Files.size(database);
    }
    Bench.delete(restored);
    floors.put(work, floor(setup, work));
  }

  /**
   * Runs {@link BareClients} through the launcher, so that it has the JVM options and the class
   * archive of the real command. Java takes the launcher's own main class for an argument.
   */
  private MeasuredProcess floor(BucketSetup setup, Work work)
      throws IOException, InterruptedException {
    List<String> jars;
    try (Stream<Path> files = Files.list(LIBRARIES)) {
      jars = files.map(Path::toString).filter(name -> name.endsWith(".jar")).sorted().toList();
    }
    Map<String, String> variables = new HashMap<>(setup.environment());
    variables.put(
        "LODESTONE_JAVA_OPTS",
        String.join(
            " ",
            // Unlike the default, this fails if the archive does not fit the class path.
            "-Xshare:on -cp",
            LIBRARIES.resolve("libraries.jar")
                + ":"
                + String.join(":", jars)
                + ":dev/bench/target/classes",
            BareClients.class.getName(),
            work.floor.name(),
            String.join(",", setup.etcd.endpoints()),
            setup.bucket.endpoint(),
            setup.bucket.bucket(),
            setup.folder.toString(),
            // Without a compaction, etcd appends the changes to its file.
            Long.toString(work.compareTo(Work.ALL_CHANGED) < 0 ? 0 : databaseBytes)));
    return MeasuredProcess.of(
        setup.folder,
        variables,
        work.floor == BareClients.Task.DOWNLOAD
            ? List.of("./lodestone", "restore")
            : List.of("./lodestone", "backup", "run", "--until-caught-up"));
  }

  private MeasuredProcess script(BucketSetup setup, String script)
      throws IOException, InterruptedException {
    EtcdRelease release = EtcdRelease.of("3.5");
    String repository = setup.bucket.endpoint() + "/" + setup.bucket.bucket() + "/restic";
    return MeasuredProcess.of(
        setup.folder,
        Map.of(
            "FOLDER", setup.folder.toString(),
            "ETCDCTL", release.etcdctl().toString(),
            "ETCDUTL", release.snapshotTool().toString(),
            "ETCDCTL_ENDPOINTS", setup.etcd.endpoints().get(0),
            "RESTIC", restic.toString(),
            "RESTIC_REPOSITORY", "s3:" + repository,
            "RESTIC_PASSWORD", "bench",
            "RESTIC_CACHE_DIR", setup.folder.resolve("restic-cache").toString(),
            "AWS_ACCESS_KEY_ID", setup.bucket.accessKey(),
            "AWS_SECRET_ACCESS_KEY", setup.bucket.secretKey()),
        List.of("bash", "-ec", "cd \"$FOLDER\"; " + script));
  }

  private static Run measure(Callable<MeasuredProcess> command) throws Exception {
    double ended = secondsOfEndedChildren();
    double running = secondsOfRunningChildren();
    MeasuredProcess process = command.call();
    return new Run(process, secondsOfEndedChildren() - ended, secondsOfRunningChildren() - running);
  }

  /** The fields cutime and cstime of proc_pid_stat(5), which count hundredths of a second. */
  private static double secondsOfEndedChildren() throws IOException {
    List<String> fields =
        Splitter.on(' ').splitToList(Files.readString(Path.of("/proc/self/stat")));
    return (Long.parseLong(fields.get(15)) + Long.parseLong(fields.get(16))) / 100.0;
  }

  private static double secondsOfRunningChildren() {
    return ProcessHandle.current()
            .descendants()
            .flatMap(server -> server.info().totalCpuDuration().stream())
            .mapToLong(Duration::toMillis)
            .sum()
        / 1000.0;
  }

  private String row(Work work) {
    PeerComparison times =
        new PeerComparison(
            work.text,
            "restic",
            ours.get(work).stream().map(Run::process).toList(),
            theirs.get(work).stream().map(Run::process).toList(),
            keys >= MANY_KEYS ? work.largeGoal : work.smallGoal);
    return String.format(
        Locale.ROOT,
        "| %s | %d MiB | %s | %s | %s | %.2f | %s | %d | %s | %s |",
        work.text,
        databaseBytes >> 20,
        PeerComparison.spread(times.ours()),
        PeerComparison.spread(times.theirs()),
        PeerComparison.spread(floors.get(work)),
        times.ratio(),
        times.verdict(),
        times.ours().stream().mapToLong(MeasuredProcess::peakBytes).max().orElseThrow() >> 20,
        processorSeconds(ours.get(work)),
        processorSeconds(theirs.get(work)));
  }

  private static String processorSeconds(List<Run> runs) {
    return String.format(
        Locale.ROOT,
        "%.1f + %.1f",
        median(runs, Run::ownSeconds),
        median(runs, Run::serverSeconds));
  }

  private static double median(List<Run> runs, ToDoubleFunction<Run> figure) {
    return runs.stream().mapToDouble(figure).sorted().toArray()[runs.size() / 2];
  }
}
