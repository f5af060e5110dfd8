package io.lodestone.bench;

import com.google.common.collect.Streams;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The parts of {@link BreadthBench} that write, read, restore and maintain the backup. */
@NullMarked
final class BackupTimings {
  private static final String PREFIX = BreadthScene.DELETED_PREFIX;
  private static final String KEY = BreadthScene.KEY;
  private static final Duration IDLE = Duration.ofSeconds(60);

  private final BreadthScene scene;
  private final Meter meter;

  BackupTimings(BreadthScene scene) {
    this.scene = scene;
    this.meter = scene.meter;
  }

  /** Questions whose answers are small, and the diff of the whole log. */
  void questions(String suffix) throws Exception {
    long end = scene.end;
    meter.ask("diff of ten revisions" + suffix, "backup diff --from", end - 10, "--to", end);
    new ConsoleTimings(scene).changesPage(suffix);
    meter.ask("list 100 keys" + suffix, "backup get --prefix", PREFIX, "--at", end);
    meter.repeat(
        "restore 100 keys" + suffix,
        round ->
            meter.configured(
                "restore keys --prefix",
                PREFIX,
                "--at",
                end,
                "--rename",
                PREFIX + "=/" + scene.name("restored") + "/"));
    meter.ask(
        "find their deletion" + suffix,
        "backup get --keys-only --prefix",
        PREFIX,
        "--at",
        "before the last deletion");
    meter.ask("history of one key" + suffix, "backup history", KEY);
    meter.ask("diff of the whole log" + suffix, "backup diff --from", scene.base, "--to", end);
  }

  /** Merges the log as an agent would have, had the log taken half an hour. */
  void questionsAfterMerging() throws Exception {
    Duration second = Duration.ofMillis(Math.max(1, scene.logTime.toMillis() / 1_800));
    List<Duration> windows =
        CompactionLevels.DEFAULT.windows().stream()
            .map(window -> second.multipliedBy(window.toSeconds()))
            .toList();
    try (Repository repository = scene.setup.open(BreadthScene.REPOSITORY)) {
      System.out.println(
          "# "
              + LogCompactor.compact(
                  repository,
                  repository.lineages().get(0),
                  new CompactionLevels(windows, CompactionLevels.DEFAULT.groupBytes()),
                  WriterSettings.DEFAULT));
    }
    questions(", merged");
    meter.repeat("restore, merged", round -> restore("--latest"));
  }

  void reads() throws Exception {
    for (String command :
        List.of(
            "status",
            "backup list",
            "backup describe",
            "restore plan",
            "backup verify",
            "backup export",
            "inspect",
            "inspect history")) {
      meter.ask(command, command);
    }
    meter.ask("get one key, at the base", "backup get", KEY, "--at", scene.base);
    meter.ask("get one key, after the log", "backup get", KEY, "--at", scene.end);
    meter.ask("list 100 keys, at the base", "backup get --prefix", PREFIX, "--at", scene.base);
    meter.ask("history of a busy key", "backup history", ChurnedCluster.HOT_KEY);
    meter.ask(
        "diff of one namespace",
        "backup diff configmaps -n team-0 --from",
        scene.base,
        "--to",
        scene.end);
    meter.repeat(
        "get one key, from a file",
        round -> Meter.lodestone("backup get", KEY, "--repository", scene.snapshot));
  }

  void restores() throws Exception {
    meter.repeat("restore, at the base", round -> restore("--at=" + scene.base));
    meter.repeat("restore, after the log", round -> restore("--latest"));
    meter.repeat(
        "restore, from a file",
        round ->
            Meter.lodestone(
                "restore --from-snapshot-file", scene.snapshot, "--data-dir", emptyScratch()));
    meter.repeat(
        "restore, into a file",
        round -> meter.configured("restore --latest --output-file", emptyScratch()));
    meter.repeat(
        "restore, into a store",
        round -> meter.configured("restore --latest --store-dir", emptyScratch()));
    meter.repeat(
        "restore salvage",
        round ->
            Meter.lodestone("restore salvage", scene.snapshot, "--output-file", emptyScratch()));
    meter.ask("restore drill", "restore drill");
  }

  private List<String> restore(String point) throws IOException {
    return meter.configured("restore", point, "--data-dir", emptyScratch());
  }

  private Path emptyScratch() throws IOException {
    scene.deleteScratch();
    return scene.scratch("restored");
  }

  /** Works on a copy, so that the other parts find the log as the agent has left it. */
  void maintenance() throws Exception {
    String name = scene.name("copy");
    String copy = scene.setup.distant(name);
    List<String> copying =
        Meter.lodestone(
            "backup copy --from",
            scene.setup.distant(BreadthScene.REPOSITORY),
            "--to",
            copy,
            "--keyset",
            scene.keyset);
    meter.once("backup copy", copying);
    meter.repeat("backup copy, nothing new", round -> copying);
    onceIn(copy, "backup mark", "--at", scene.end);
    onceIn(copy, "backup unmark", scene.end);
    onceIn(copy, "backup upgrade");
    onceIn(copy, "backup compact");
    onceIn(copy, "backup synthesize");
    onceIn(copy, "backup expire", "--keep", "1 bases");
    onceIn(copy, "backup accept");
    try (Repository repository = scene.setup.open(name)) {
      onceIn(copy, "backup drop", "--yes", "--lineage", repository.lineages().get(0));
    }
    onceIn(scene.setup.distant(scene.name("imported")), "backup import", scene.snapshot);
    meter.repeat(
        "backup keygen", round -> Meter.lodestone("backup keygen --file", scene.scratch("keys")));
  }

  private void onceIn(String repository, String words, Object... arguments) throws Exception {
    List<String> command = Meter.lodestone(words, arguments);
    command.addAll(List.of("--repository", repository, "--keyset", scene.keyset.toString()));
    meter.once(words, command);
  }

  void backups() throws Exception {
    meter.repeat(
        "backup snapshot, the first",
        round ->
            Meter.lodestone(
                "backup snapshot --endpoints",
                scene.endpoints,
                "--repository",
                scene.setup.distant(scene.name("first")),
                "--keyset",
                scene.keyset));
    meter.repeat(
        "backup run, after 1,000 changes",
        round -> {
          scene.data.change(1_000, 4_000);
          return meter.configured("backup run --until-caught-up");
        });
    meter.ask("backup run, nothing new", "backup run --until-caught-up");
  }

  /** Waits until the agent has read every lease once, and then watches the log grow. */
  void idleAgent() throws Exception {
    long revision = scene.revision();
    String settings = Files.readString(scene.setup.folder.resolve("agent.yaml"));
    // A task that is due would count as the cost of doing nothing.
    Path idle = Files.writeString(scene.scratch("settings"), withoutTasks(settings));
    try (Meter.Running agent = meter.start(Meter.lodestone("backup agent --config", idle))) {
      agent.until(
          "backup agent: its start", () -> scene.setup.metric("durable_revision") >= revision);
      TimeUnit.SECONDS.sleep(20 + scene.data.leaseCount() / 150);
      long before = logBytes();
      agent.during(
          "backup agent: a minute idle",
          "backup agent",
          () -> TimeUnit.SECONDS.sleep(IDLE.toSeconds()));
      System.out.printf(
          Locale.ROOT,
          "# with %d leases, the idle log grows by %.1f MiB a day%n",
          scene.data.leaseCount(),
          (logBytes() - before) * 86_400.0 / IDLE.toSeconds() / (1 << 20));
    }
  }

  private String withoutTasks(String settings) {
    return """
        %s
        spool-directory: %s
        clusters:
          default:
            source: {endpoints: [%s]}
            repository: {address: '%s', keyset: '%s'}
            schedules: {compact: never, drill: never, verify: never}
        """
        .formatted(
            settings.lines().filter(line -> line.startsWith("listen:")).findFirst().orElseThrow(),
            scene.setup.folder,
            scene.endpoints,
            scene.setup.distant(BreadthScene.REPOSITORY),
            scene.keyset);
  }

  private long logBytes() throws IOException {
    try (ObjectStore store = scene.setup.store(BreadthScene.REPOSITORY)) {
      return Streams.stream(store.list("lineages/", "")).mapToLong(StoredObject::sizeBytes).sum();
    }
  }
}
