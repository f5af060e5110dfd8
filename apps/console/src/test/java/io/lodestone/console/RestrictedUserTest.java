package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.client.ClientOptions;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user who may use one prefix only, whose backup is encrypted and in S3. */
@Tag("slow")
final class RestrictedUserTest {
  @Test
  void theConsoleShowsAndBringsBackThatPrefix(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder);
        S3Server s3 = S3Server.start(folder.resolve("s3"))) {
      EtcdCluster etcd = stage.etcd("etcd", 1, "--bcrypt-cost=4");
      for (String command :
          List.of(
              "put /other/key 0",
              "user add root:root",
              "user grant-role root root",
              "role add app",
              "role grant-permission app --prefix readwrite /app/",
              "user add app:secret",
              "user grant-role app app",
              "auth enable")) {
        etcd.etcdctl(command.split(" "));
      }
      Client app =
          stage.client(ClientOptions.of(etcd.member(0).endpoint()).withUser("app", "secret"));
      long intact = app.put("/app/key", "1");
      writeSettings(stage, etcd, s3);
      stage.console();
      Script api = Script.loggedIn(stage.link());
      AgentDaemon agent = stage.agent();
      await()
          .atMost(Stage.PATIENCE)
          .until(
              () -> api.json("/clusters/app"),
              page -> page.at("/summary/verdict").asText().equals("fine"));
      agent.close();
      assertThat(api.json("/clusters/app/keys").findValuesAsText("path"))
          .containsExactly("/app/key");
      assertThat(api.get("/api/v1/clusters/app/keys?prefix=/other/").body())
          .contains("permission denied");
      assertThat(api.json("/clusters/app/search?text=key").findValuesAsText("key"))
          .containsExactly("/app/key");
      assertThat(api.get("/api/v1/clusters/app/search?text=key&prefix=/other/").body())
          .contains("permission denied");
      app.deletePrefix("/app/");

      JsonNode plan = api.json("/clusters/app/actions/restore-prefix?prefix=/app/&at=" + intact);
      api.post(
          "/api/v1/clusters/app/actions/restore-prefix",
          Map.of("prefix", "/app/", "at", Long.toString(intact)));

      await().atMost(Stage.PATIENCE).until(() -> app.get("/app/key").equals(Optional.of("1")));
      assertThat(plan.at("/plan/command").asText())
          .contains("--keyset " + stage.path("keyset"), "--user app")
          .doesNotContain("secret");
      assertThat(
              api.get("/api/v1/clusters/app/actions/restore-prefix?deleteExtra=true&at=" + intact)
                  .statusCode())
          .isEqualTo(422);
    }
  }

  private static void writeSettings(Stage stage, EtcdCluster etcd, S3Server s3) throws IOException {
    Files.writeString(stage.path("password"), "secret");
    Files.writeString(stage.path("access"), s3.accessKey());
    Files.writeString(stage.path("key"), s3.secretKey());
    Files.writeString(stage.path("keyset"), Keyset.generate().toJson());
    stage.settings(
        """
        clusters:
          app:
            source: {endpoints: %s, user: app, password-file: FOLDER/password}
            prefix: /app/
            repository:
              address: s3://%s/app?endpoint=%s&region=us-east-1&path-style=true
              access-key-file: FOLDER/access
              secret-key-file: FOLDER/key
              keyset: FOLDER/keyset
        """,
        etcd.endpoints(), s3.bucket(), s3.endpoint());
  }
}
