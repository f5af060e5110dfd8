package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Channel;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.store.ServedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Plays the act of {@link Demo} that moves a store to another while a client writes. Afterwards it
 * checks the migration's result independently.
 */
@NullMarked
final class MigrationDemo {
  /** The cutover command creates this file, and the client then changes sides. */
  private static final String SWITCH_FILE = "use-new-cluster";

  private final DemoStage stage;

  MigrationDemo(DemoStage stage) {
    this.stage = stage;
  }

  /** Adds a row to the report. Returns whether the hashes agree and no order is missing. */
  boolean play(Report report) throws IOException, InterruptedException {
    stage.print("\n3. Migrate to a new cluster, while a client writes");
    Path switched = stage.resolve(SWITCH_FILE);
    try (ServedStore source = ServedStore.start(stage.resolve("old"));
        ServedStore destination =
            ServedStore.start(stage.resolve("new"), "--initial-cluster-token=new");
        OrderWriter client =
            OrderWriter.start(() -> (Files.exists(switched) ? destination : source).channel())) {
      JsonNode migrated =
          stage.run(
              Map.of(),
              List.of(
                  "migrate",
                  "run",
                  "--endpoints",
                  source.endpoint(),
                  "--to-endpoints",
                  destination.endpoint(),
                  "--to-running",
                  "--cutover-when-steady",
                  "--cutover-command",
                  "echo yes > " + SWITCH_FILE,
                  "--lease-grace",
                  "1s"));
      return check(source.channel(), destination.channel(), client.finish(), migrated, report);
    }
  }

  private boolean check(
      Channel source, Channel destination, long orders, JsonNode migrated, Report report) {
    long cutover = KeyspaceState.newestRevision(source);
    long waitedMillis = migrated.required("writersWaitedMillis").asLong();
    KeyspaceState before = KeyspaceState.of(source, cutover);
    KeyspaceState after = KeyspaceState.of(destination, cutover);
    long arrived = KeyspaceState.of(destination, KeyspaceState.newestRevision(destination)).keys();
    boolean equal = after.equals(before) && arrived == orders;
    stage.print(
        "  Cut over at revision %s; the client waited %s ms".formatted(cutover, waitedMillis));
    stage.print(after.comparedWith(before));
    stage.print(
        "  The client went on writing; the new cluster has %s of its %s orders"
            .formatted(arrived, orders));
    report.row(
        "migration",
        "revision",
        cutover,
        "proof",
        migrated.required("proof").asText(),
        "writersWaitedMillis",
        waitedMillis,
        "acknowledgedWrites",
        orders,
        "keys",
        arrived,
        "hashKvBefore",
        before.hashText(),
        "hashKvAfter",
        after.hashText(),
        "equal",
        equal);
    return equal;
  }
}
