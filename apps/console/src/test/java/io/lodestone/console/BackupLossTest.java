package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MetricsScraper;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.EmbeddedStore;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console says of a backup when the agent, or the whole cluster, is lost. */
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
      assertThat(api.json("/clusters/prod").at("/restore/answer").asText())
          .isEqualTo("not-the-latest");
      store.put("not stored", "1");

      awaitSummary(api, summary -> summary.path("recoveryPointSeconds").asDouble() > 1);
    }
  }

  @Test
  void refusesToCompactWhileBackupCannotBeRead(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      String endpoint = stage.etcd("etcd", 1).endpoints().get(0);
      Client client = stage.client(endpoint);
      client.put("key", "1");
      Map<String, String> form = Map.of("revision", Long.toString(client.put("key", "2")));
      Files.createFile(folder.resolve("backups"));
      stage.settings(
          "clusters: {prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups'}}",
          endpoint);
      stage.console();
      Script api = Script.loggedIn(stage.link());
      awaitSummary(api, summary -> summary.toString().contains("backup-fails"));

      for (String action : List.of("compact", "free-space")) {
        HttpResponse<String> answer = api.post("/api/v1/clusters/prod/actions/" + action, form);

        assertThat(answer.statusCode()).as(action).isEqualTo(409);
        assertThat(answer.body()).contains("it cannot be read");
      }
    }
  }

  @Test
  void damageThatACheckHasFoundIsAProblemUntilALaterCheckPasses(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder)) {
      String endpoint = stage.store("store").endpoint();
      stage.settings(
          "clusters: {prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups'}}",
          endpoint);
      AgentDaemon agent = stage.agent();
      byte[] large = new byte[1_300_000]; // so that it is in a part, which only a check reads
      new Random(1).nextBytes(large);
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("large"))
              .setValue(ByteString.copyFrom(large))
              .build();
      stage.awaitBackup(
          "backups",
          stage
              .client(endpoint)
              .connection()
              .read(KVGrpc.getPutMethod(), put)
              .getHeader()
              .getRevision());
      agent.close();
      Path part;
      try (Stream<Path> files = Files.walk(folder.resolve("backups"))) {
        part = files.filter(file -> file.endsWith("000001")).findFirst().orElseThrow();
      }
      byte[] intact = Files.readAllBytes(part);
      Files.delete(part);
      Files.write(part, new byte[intact.length]);
      stage.console();
      Script api = Script.loggedIn(stage.link());
      awaitSummary(api, summary -> summary.at("/backupVerdict/restorable/revision").asLong() == 2);

      api.post("/api/v1/clusters/prod/actions/verify", Map.of());

      awaitSummary(api, summary -> summary.path("verdict").asText().equals("problem"));
      assertThat(
              api.json("/clusters/prod/backups")
                  .at("/backup/backupVerdict/findings/0/kind")
                  .asText())
          .isEqualTo("newest-damaged");
      assertThat(api.json("/clusters/prod").at("/restore/answer").asText())
          .isIn("no", "needs-attention");
      assertThat(api.get("/clusters/prod/backups").body()).contains("needs a damaged object");

      Files.write(part, intact);
      await()
          .atMost(Stage.PATIENCE)
          .untilAsserted(
              () -> {
                api.post("/api/v1/clusters/prod/actions/verify", Map.of());
                assertThat(
                        api.json("/clusters/prod")
                            .at("/summary/backupVerdict/findings")
                            .findValuesAsText("kind"))
                    .isSubsetOf("delayed", "unproved");
              });
    }
  }

  @Test
  void afterALossOfDataATimeFindsTheOldLineageAndTheNewestIsNotOffered(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder)) {
      int port = FreePorts.take();
      stage.settings(
          "clusters: {prod: {source: {endpoints: 127.0.0.1:%s}, repository: 'file:FOLDER/backups'}}",
          port);
      Instant before;
      try (EmbeddedStore lost = EmbeddedStore.builder().port(port).start()) {
        AgentDaemon agent = stage.agent();
        Client store = stage.client(lost.endpoint());
        store.put("precious", "kept");
        stage.awaitBackup("backups", store.put("precious", "still kept"));
        agent.close();
        before = Instant.now();
      }
      try (EmbeddedStore empty = EmbeddedStore.builder().port(port).start()) {
        stage.client(empty.endpoint()).put("session", "new");
        AgentDaemon agent = stage.agent();
        stage.console();
        Script api = Script.loggedIn(stage.link());

        awaitSummary(api, summary -> summary.toString().contains("its revision fell from 3 to 2"));

        assertThat(api.json("/clusters/prod").at("/summary/recoveryPointSeconds").isNumber())
            .isFalse();
        assertThat(api.get("/api/v1/clusters/prod/restore").body())
            .contains("has lost data")
            .doesNotContain("--at");
        assertThat(api.json("/clusters/prod/restore?at=" + before).path("lineage").asText())
            .endsWith("-1");
        assertThat(api.get("/clusters/prod/restore?target=etcd&at=" + before).body())
            .contains("the last of its lineage", "was replaced after this point")
            .doesNotContain("the newest in the backup");
        assertThat(api.get("/clusters/prod/keys?at=" + before).body())
            .contains("precious")
            .containsPattern("lineage=\\w+-1");
        agent.close();
      }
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
        awaitSummary(
            api, summary -> summary.toString().contains("no backup of this cluster was found"));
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

  @Test
  void aMomentIsListedByTheClusterOnlyWhileThatHasTheSameHistory(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder)) {
      int port = FreePorts.take();
      stage.settings(
          "clusters: {prod: {source: {endpoints: 127.0.0.1:%s}, repository: 'file:FOLDER/backups', flush-interval: 100ms, idle-interval: 200ms}}",
          port);
      long revision;
      String id;
      Script api;
      try (EmbeddedStore lost = EmbeddedStore.builder().port(port).start()) {
        Client store = stage.client(lost.endpoint());
        revision = store.put("precious", "kept");
        AgentDaemon agent = stage.agent();
        stage.awaitBackup("backups", revision);
        stage.console();
        api = Script.loggedIn(stage.link());
        id = api.json("/clusters/prod").path("id").asText();
        long later = store.deletePrefix("precious");
        await()
            .atMost(Stage.PATIENCE)
            .untilAsserted(
                () -> {
                  double before = reads(lost);
                  assertThat(keysAt(api, revision)).containsExactly("precious");
                  assertThat(reads(lost) - before).as("ranges of the tree").isGreaterThan(20);
                });

        stage.awaitBackup("backups", later);
        store.connection().compact(later);
        assertThat(keysAt(api, revision)).containsExactly("precious");
        agent.close();
      }
      awaitSummary(api, summary -> summary.path("answering").asInt() == 0);

      try (EmbeddedStore other = EmbeddedStore.builder().port(port).start()) {
        assertThat(stage.client(other.endpoint()).put("other", "history")).isEqualTo(revision);
        awaitSummary(api, summary -> summary.path("answering").asInt() == 1);

        assertThat(api.json("/clusters/prod").path("id").asText()).isEqualTo(id);
        assertThat(keysAt(api, revision)).containsExactly("precious");
      }
    }
  }

  private static List<String> keysAt(Script api, long revision) throws Exception {
    return api.json("/clusters/prod/keys?at=" + revision).findValuesAsText("path");
  }

  private static double reads(EmbeddedStore store) throws IOException {
    String counter = "etcd_mvcc_range_total";
    return new MetricsScraper(ClientOptions.of(store.endpoint()))
        .sums(Endpoint.parse(store.endpoint()), Set.of(counter))
        .get(counter);
  }

  private static void awaitSummary(Script api, Predicate<JsonNode> condition) {
    await()
        .atMost(Stage.PATIENCE)
        .until(() -> api.json("/clusters/prod").path("summary"), condition);
  }
}
