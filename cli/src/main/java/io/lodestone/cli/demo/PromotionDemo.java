package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.LodestoneException;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.store.ServedStore;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Plays the act of {@link Demo} that shows failover. A replica follows a lodestone store while
 * clients write to it, and both are compared. Then the store fails, and the replica takes its
 * place.
 */
final class PromotionDemo {
  private static final Duration UNDER_WRITES = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final DemoStage stage;
  private final Path copy;
  private final Path heir;
  private final Path source;
  private final String replica = "127.0.0.1:" + FreePorts.take();

  /** The state of the source at its last revision. */
  private record Last(String endpoint, long revision, KeyspaceState state) {}

  PromotionDemo(DemoStage stage) throws IOException {
    this.stage = stage;
    Path folder = stage.folder("heir");
    this.source = folder.resolve("store");
    this.copy = folder.resolve("replica");
    this.heir = folder.resolve("promoted");
  }

  /** Plays the act, and adds a row to the report. Returns whether the hashes agree. */
  boolean play(Report report) throws IOException, InterruptedException {
    stage.print("\nStarting a replica of a busy store");
    Last last = follow();
    stage.print("\nThe store is gone; its replica takes its place");
    stage.run(
        Map.of(),
        List.of(
            "replica",
            "promote",
            "--data-dir",
            copy.toString(),
            "--store-dir",
            heir.toString(),
            "--bump-revision",
            "0",
            "--endpoints",
            last.endpoint(),
            "--command-timeout",
            "1"));
    try (ServedStore promoted = ServedStore.start(heir)) {
      return compare(last, KeyspaceState.of(promoted.channel(), last.revision()), report);
    }
  }

  private Last follow() throws IOException, InterruptedException {
    try (ServedStore store = ServedStore.start(source);
        ChildProcess following =
            stage.start(
                Map.of(),
                List.of(
                    "replica",
                    "--endpoints",
                    store.endpoint(),
                    "--data-dir",
                    copy.toString(),
                    "--listen-client-urls",
                    "http://" + replica))) {
      awaitStart(store, following);
      try (Workload writers =
          Workload.start(2, 2, false, List.of(store.channel(), store.channel()))) {
        TimeUnit.MILLISECONDS.sleep(UNDER_WRITES.toMillis());
        stage.print("  " + writers.writes() + " writes so far");
      }
      JsonNode proof = stage.run(Map.of(), startReplica(store, "verify"));
      long revision = proof.path("revision").asLong();
      stage.print("  both are equal at revision " + revision);
      return new Last(store.endpoint(), revision, KeyspaceState.of(store.channel(), revision));
    }
  }

  private void awaitStart(ServedStore store, ChildProcess following)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!stage.succeeds(startReplica(store, "status"))) {
      if (!following.isAlive() || System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
            "the replica did not start:\n" + following.output(),
            "the demo ends here; see the replica's message above");
      }
    }
  }

  private List<String> startReplica(ServedStore store, String command) {
    return List.of("replica", command, "--replica", replica, "--endpoints", store.endpoint());
  }

  private boolean compare(Last last, KeyspaceState after, Report report) {
    boolean equal = after.equals(last.state());
    stage.print(
        String.format(
            Locale.ROOT,
            "  %d keys at revision %d; HashKV was %s and is %s",
            after.keys(),
            last.revision(),
            last.state().hashText(),
            after.hashText()));
    report.row(
        "heir",
        "revision",
        last.revision(),
        "keys",
        after.keys(),
        "hashKvBefore",
        last.state().hashText(),
        "hashKvAfter",
        after.hashText(),
        "equal",
        equal);
    return equal;
  }
}
