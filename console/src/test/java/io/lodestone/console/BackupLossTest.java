package io.lodestone.console;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.peers.FreePorts;
import io.lodestone.server.EmbeddedStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console says of a backup when the agent, or the whole cluster, is lost. */
@Tag("once")
final class BackupLossTest {
  @Test
  void theRecoveryPointGrowsOnlyWithWritesThatNoAgentStores(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      String endpoint = stage.store("store").endpoint();
      Client store = stage.client(endpoint);
      stage.settings(
          "clusters: {prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups'}}",
          endpoint);
      stage.console();
      Script api = Script.loggedIn(stage.link());
      awaitSummary(api, summary -> summary.toString().contains("backup-fails"));
      AgentDaemon agent = stage.agent();
      stage.awaitBackup("backups", store.put("stored", "1"));
      agent.close();

      awaitSummary(
          api,
          summary ->
              summary.toString().contains("no-agent")
                  && summary.path("recoveryPointSeconds").asDouble(-1) == 0);
      store.put("not stored", "1");

      awaitSummary(api, summary -> summary.path("recoveryPointSeconds").asDouble() > 1);
    }
  }

  @Test
  void aClusterThatComesBackEmptyGetsItsKeysFromTheOldLineage(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder)) {
      int port = FreePorts.take();
      stage.settings(
          "clusters: {prod: {source: {endpoints: 127.0.0.1:%s}, repository: 'file:FOLDER/backups'}}",
          port);
      long revision;
      try (EmbeddedStore lost =
          EmbeddedStore.builder().port(port).flags("--initial-cluster-token=lost").start()) {
        AgentDaemon agent = stage.agent();
        revision = stage.client(lost.endpoint()).put("precious", "kept");
        stage.awaitBackup("backups", revision);
        agent.close();
      }
      stage.console();
      Script api = Script.loggedIn(stage.link());
      await()
          .atMost(Stage.PATIENCE)
          .until(
              () ->
                  api.get("/api/v1/clusters/prod/keys?at=" + revision).body().contains("precious"));
      String lineage = api.json("/clusters/prod/backups").at("/backup/lineage").asText();

      try (EmbeddedStore empty =
          EmbeddedStore.builder().port(port).flags("--initial-cluster-token=new").start()) {
        awaitSummary(api, summary -> summary.toString().contains("no backup of it was found"));
        api.post(
            "/api/v1/clusters/prod/actions/restore-prefix",
            Map.of("at", Long.toString(revision), "lineage", lineage));

        Client store = stage.client(empty.endpoint());
        await()
            .atMost(Stage.PATIENCE)
            .until(() -> store.get("precious").equals(Optional.of("kept")));
      }
    }
  }

  private static void awaitSummary(Script api, Predicate<JsonNode> condition) {
    await()
        .atMost(Stage.PATIENCE)
        .until(() -> api.json("/clusters/prod").path("summary"), condition);
  }
}
