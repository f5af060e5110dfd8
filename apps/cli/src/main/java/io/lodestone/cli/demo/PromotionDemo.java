package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.store.ServedStore;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Plays the act of {@link Demo} that shows failover. A replica follows a lodestone store while
 * clients write to it, and both are compared. Then the store fails, and the replica takes its
 * place.
 */
final class PromotionDemo {
  /** So many orders reach the replica after its first copy. */
  private static final int FOLLOWED_ORDERS = 5;

  private final DemoStage stage;
  private final Path copy;
  private final Path heir;
  private final Path source;
  private final String replica = "127.0.0.1:" + FreePorts.take();

  /** The state of the source at its last revision. */
  private record Last(String endpoint, long revision, KeyspaceState state) {}

  PromotionDemo(DemoStage stage) {
    this.stage = stage;
    this.source = stage.resolve("primary");
    this.copy = stage.resolve("replica");
    this.heir = stage.resolve("promoted");
  }

  /** Plays the act, and adds a row to the report. Returns whether the hashes agree. */
  boolean play(Report report) throws IOException, InterruptedException {
    stage.print("\n4. Keep a replica, and fail over to it");
    Last last = follow();
    stage.print("  The store is gone; its replica takes its place");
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
        OrderWriter client = OrderWriter.start(store::channel);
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
      stage.await("the replica", following, this::isServing);
      long copied = client.acknowledged();
      stage.await(
          "more orders", following, () -> client.acknowledged() >= copied + FOLLOWED_ORDERS);
      stage.print("  " + client.finish() + " writes so far");
      JsonNode proof =
          stage.run(
              Map.of(),
              List.of("replica", "verify", "--replica", replica, "--endpoints", store.endpoint()));
      long revision = proof.path("revision").asLong();
      stage.print("  Both are equal at revision " + revision);
      return new Last(store.endpoint(), revision, KeyspaceState.of(store.channel(), revision));
    }
  }

  private boolean isServing() {
    ManagedChannel channel = ServedStore.channel(replica);
    try {
      return KeyspaceState.newestRevision(channel) > 0;
    } catch (StatusRuntimeException e) {
      return false; // it is still starting, and the caller reports a failure
    } finally {
      channel.shutdownNow();
    }
  }

  private boolean compare(Last last, KeyspaceState after, Report report) {
    boolean equal = after.equals(last.state());
    stage.print(after.comparedWith(last.state()));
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
