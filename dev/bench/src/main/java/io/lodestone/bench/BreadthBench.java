package io.lodestone.bench;

import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableMap;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Times the commands, console pages and Java entries on a churned, Kubernetes-like cluster and its
 * encrypted backup in a bucket, once for each size. Ends with a table of all sizes, and with the
 * commands and pages that it has not timed. Exit code 1 if anything has failed.
 *
 * <p>Arguments: a new folder, and then any of these words:
 *
 * <ul>
 *   <li>{@code keys=30000,300000}: the sizes. There is a lease for 15 keys, and the log has two
 *       changes for three keys.
 *   <li>{@code rounds=3}: how often to run what can be repeated. Figures are medians.
 *   <li>{@code members=3}: the members of the cluster.
 *   <li>{@code delay=0}: milliseconds to the bucket, and to both clusters in the part {@code
 *       leases}.
 *   <li>the names of parts; all if there is none.
 * </ul>
 */
@NullMarked
public final class BreadthBench {
  private interface Part {
    void run(BreadthScene scene) throws Exception;
  }

  /** In the order in which they run: the last ones change the backup or the cluster for good. */
  private static final Map<String, Part> PARTS =
      ImmutableMap.<String, Part>builder()
          .put("questions", scene -> new BackupTimings(scene).questions(""))
          .put("reads", scene -> new BackupTimings(scene).reads())
          .put("restores", scene -> new BackupTimings(scene).restores())
          .put("maintenance", scene -> new BackupTimings(scene).maintenance())
          .put("console", scene -> new ConsoleTimings(scene).allPages())
          .put("merged", scene -> new BackupTimings(scene).questionsAfterMerging())
          .put("leases", scene -> new MigrationTimings(scene).leases())
          .put("idle", scene -> new BackupTimings(scene).idleAgent())
          .put("backups", scene -> new BackupTimings(scene).backups())
          .put("servers", scene -> new ServerTimings(scene).all())
          .put("java", JavaEntries::timeAll)
          .put("tools", scene -> new ServerTimings(scene).tools())
          .put("demo", scene -> scene.meter.once("demo", "demo"))
          .put("migration", scene -> new MigrationTimings(scene).migrations())
          .buildOrThrow();

  private BreadthBench() {}

  public static void main(String[] arguments) throws Exception {
    Map<String, String> options =
        new HashMap<>(Map.of("keys", "30000,300000", "rounds", "3", "members", "3", "delay", "0"));
    Set<String> parts = new HashSet<>();
    for (String word : List.of(arguments).subList(1, arguments.length)) {
      List<String> pair = Splitter.on('=').splitToList(word);
      if (PARTS.containsKey(word)) {
        parts.add(word);
      } else if (pair.size() != 2 || options.replace(pair.get(0), pair.get(1)) == null) {
        throw new IllegalArgumentException(
            word + " is none of the parts " + PARTS.keySet() + " and options " + options);
      }
    }
    BreadthReport report = new BreadthReport();
    for (String keys : Splitter.on(',').split(Objects.requireNonNull(options.get("keys")))) {
      Path folder = Path.of(arguments[0], keys).toAbsolutePath();
      try (BucketSetup setup = new BucketSetup(folder, number(options, "members"))) {
        Meter meter = new Meter(setup, number(options, "rounds"), report, keys);
        Duration delay = Duration.ofMillis(number(options, "delay"));
        BreadthScene scene = BreadthScene.create(setup, meter, Integer.parseInt(keys), delay);
        run(scene, parts.isEmpty() ? PARTS.keySet() : parts, report);
      }
    }
    report.print();
    System.exit(report.hasFailures() ? 1 : 0);
  }

  private static int number(Map<String, String> options, String name) {
    return Integer.parseInt(Objects.requireNonNull(options.get(name)));
  }

  private static void run(BreadthScene scene, Set<String> wanted, BreadthReport report)
      throws Exception {
    for (Map.Entry<String, Part> part : PARTS.entrySet()) {
      if (wanted.contains(part.getKey())) {
        Stopwatch elapsed = Stopwatch.createStarted();
        try {
          part.getValue().run(scene);
        } catch (IOException | LodestoneException e) {
          report.failed("the part " + part.getKey() + " has stopped: " + e);
        }
        scene.deleteScratch();
        System.out.println("# " + part.getKey() + " took " + elapsed.elapsed().toSeconds() + " s");
      }
    }
  }
}
