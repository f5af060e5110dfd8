package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.sandbox.EtcdCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares what the console says and does with the truth. */
@Tag("slow")
final class StatementsTest {
  private static final String PROD = "/clusters/prod";

  private Stage stage;
  private EtcdCluster cluster;
  private Client etcd;
  private AgentDaemon agent;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    stage = new Stage(folder);
    cluster = stage.etcd("etcd", 1, "--bcrypt-cost=4");
    etcd = stage.client(cluster.member(0).endpoint());
    stage.settings(
        "clusters: {prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups', flush-interval: 100ms}}",
        cluster.member(0).endpoint());
    agent = stage.agent();
    stage.awaitBackup("backups", etcd.put("/first", "1"));
  }

  @AfterEach
  void stop() throws IOException {
    stage.close();
  }

  private Script console() throws Exception {
    stage.console();
    return Script.loggedIn(stage.link());
  }

  private static JsonNode moments(Script api, String query) {
    return await()
        .atMost(Stage.PATIENCE)
        .until(
            () -> api.json(PROD + "/moments" + query), page -> page.path("complete").asBoolean());
  }

  @Test
  void marksTimesAtWhichAnAbsentAgentCaughtUp() throws Exception {
    etcd.fill("/routes/", 200);
    long before = etcd.put("/kept", "1");
    stage.awaitBackup("backups", before);
    agent.close();
    etcd.deletePrefix("/routes/");
    long missed = etcd.put("/missed", "1");
    Instant back = Instant.now().plusSeconds(6);
    await().until(() -> Instant.now().isAfter(back));
    stage.agent();
    Instant quiet = stage.awaitBackup("backups", missed).plusSeconds(3);
    await().until(() -> Instant.now().isAfter(quiet));
    stage.awaitBackup("backups", etcd.put("/seen", "1"));
    Script api = console();

    String changes = PROD + "/changes?at=" + before + "&prefix=";
    assertThat(api.get(changes + "/routes/").body()).contains("UTC or earlier");
    assertThat(api.get(changes + "/seen").body()).contains("/seen").doesNotContain("or earlier");
    assertThat(api.get(PROD + "/history?key=/missed").body()).contains("UTC or earlier");
    assertThat(api.get(PROD + "/key?key=/missed&details=true").body()).contains("UTC or earlier");
    assertThat(moments(api, "").at("/massDeletions/0/capturedLate").asBoolean()).isTrue();
  }

  @Test
  void saysWhenItCutsAListOrHasNotReadEverything() throws Exception {
    IntStream.range(0, 60).forEach(i -> etcd.put("/mixed/a" + i, "x".repeat(100_000)));
    etcd.fill("/mixed/b", 3000);
    etcd.fill("/routes/", 150);
    IntStream.range(0, 14).forEach(i -> etcd.put("/f" + i + "/key", "1"));
    IntStream.range(0, 14).forEach(i -> etcd.deletePrefix("/f" + i + "/key"));
    long deleted = etcd.deletePrefix("/routes/");
    stage.awaitBackup("backups", deleted);
    Script api = console();

    JsonNode size = api.json(PROD + "/keys?prefix=/mixed&details=true").at("/details/0");
    assertThat(size.path("keys").asLong()).isEqualTo(3060);
    assertThat(size.path("bytes").asLong()).isLessThanOrEqualTo(6_000_000);
    assertThat(size.path("precision").asText()).isEqualTo("partial");
    assertThat(moments(api, "").at("/deletions/truncated").asBoolean()).isTrue();
    assertThat(api.get(PROD + "/moments").body()).contains("Showing only 10 of the deletions");
    assertThat(moments(api, "?all=true").at("/deletions/items")).hasSize(15);
    assertThat(api.get(PROD + "/actions/restore-prefix?prefix=/routes/&at=" + (deleted - 1)).body())
        .contains("Showing the first 100 of 150");
  }

  @Test
  void warnsThatPermissionsHaveNoEffectWithoutAuthentication() throws Exception {
    cluster.etcdctl("user", "add", "ada:pear");

    assertThat(console().get(PROD + "/users").body()).contains("Authentication is off");
  }

  @Test
  void takesTheMembersOfAClusterThatIsDownFromItsBackup() throws Exception {
    String peer = etcd.connection().memberList().get(0).getPeerURLs(0);
    agent.close();
    cluster.close();

    assertThat(console().json(PROD + "/restore?target=etcd").path("initialCluster").asText())
        .isEqualTo("m1=" + peer);
  }

  @Test
  void neverOverwritesFromTheFormForANewKey() throws Exception {
    Map<String, String> form = Map.of("key", "/first", "revision", "0", "value", "2");

    assertThat(console().post(PROD + "/edit", form).body())
        .contains("exists already", "name=\"revision\" value=\"0\"")
        .doesNotContain("Someone else");
    assertThat(etcd.get("/first")).contains("1");
  }

  @Test
  void refusesAnActionWhosePageShowedAnotherCluster() throws Exception {
    Script api = console();
    String action = PROD + "/actions/delete-key";
    long revision = etcd.row("/first").orElseThrow().getModRevision();
    Map<String, String> form = new HashMap<>();
    api.json(action + "?key=/first&revision=" + revision)
        .path("parameters")
        .forEachEntry((name, value) -> form.put(name, value.asText()));

    String shown = form.put("clusterId", "1234");
    HttpResponse<String> answer = api.post("/api/v1" + action, form);

    assertThat(shown).isEqualTo(etcd.connection().clusterId().toString());
    assertThat(answer.statusCode()).isEqualTo(409);
    assertThat(answer.body()).contains("the page showed cluster 1234");
    assertThat(etcd.get("/first")).isPresent();
  }

  @Test
  void answersAFormThatIsSentTwiceWithOneJob() throws Exception {
    Script api = console();
    String revision = Long.toString(etcd.row("/first").orElseThrow().getModRevision());
    Map<String, String> form = Map.of("key", "/first", "revision", revision, "form", "one");

    HttpResponse<String> first = api.post(PROD + "/actions/delete-key", form);
    HttpResponse<String> second = api.post(PROD + "/actions/delete-key", form);

    assertThat(second.statusCode()).isEqualTo(303);
    assertThat(second.headers().firstValue("Location"))
        .isEqualTo(first.headers().firstValue("Location"));
    assertThat(stage.audit()).hasSize(2);
  }
}
