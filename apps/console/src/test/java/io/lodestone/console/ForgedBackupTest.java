package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.repository.keys.Keyset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class ForgedBackupTest {
  private static final String SETTINGS =
      """
      clusters:
        app:
          source: {endpoints: [%s]}
          repository: {address: "file:FOLDER/backup"%s}
      """;

  @TempDir Path folder;

  @Test
  void showsNoKeysOfPlainBackupIfSettingsHaveKeyset() throws Exception {
    try (Stage stage = new Stage(folder)) {
      String endpoint = stage.store("store").target();
      long revision = stage.client(endpoint).put("/admins", "theirs");
      stage.settings(SETTINGS, endpoint, "");
      AgentDaemon agent = stage.agent();
      var unused = stage.awaitBackup("backup", revision);
      agent.close();
      stage.client(endpoint).put("/admins", "ours");
      Files.writeString(stage.path("keyset"), Keyset.generate().toJson());
      stage.settings(SETTINGS, endpoint, ", keyset: " + stage.path("keyset"));
      stage.console();
      Script api = Script.loggedIn(stage.link());

      await()
          .atMost(Stage.PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(api.get("/api/v1/clusters/app/keys?at=" + revision).body())
                      .contains("the keyset does not vouch"));
    }
  }
}
