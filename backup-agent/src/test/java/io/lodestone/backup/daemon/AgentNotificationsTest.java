package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.notify.WebhookServer;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class AgentNotificationsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir Path folder;

  @Test
  void anOutageGivesOneMessageWhenItBeginsAndOneWhenItEndsAndNoPingBetween() throws Exception {
    try (WebhookServer server = new WebhookServer();
        EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        RunningDaemon agent =
            new RunningDaemon(
                folder,
                "one",
                "clusters:",
                "  prod:",
                "    source: {endpoints: " + etcd.endpoints() + "}",
                "    repository: " + folder.resolve("repository"),
                "    flush-interval: 100ms",
                "    notify:",
                "      webhook-file: " + Files.writeString(folder.resolve("a"), server.url("hook")),
                "      ping-file: " + Files.writeString(folder.resolve("b"), server.url("ping")),
                "      ping-interval: 100ms",
                "      after: 4s")) {
      List<String> messages = server.bodiesOf("hook");
      List<String> pings = server.bodiesOf("ping");
      agent.awaitDurable("prod", 1);
      // On a busy machine, the start may have taken long enough to be reported.
      await().atMost(PATIENCE).until(() -> !pings.isEmpty() && messages.size() % 2 == 0);
      int before = messages.size();
      server.refuse(1);

      etcd.member(0).kill();

      await().atMost(PATIENCE).until(() -> messages.size() > before);
      assertThat(messages.get(before))
          .contains(
              "\"event\":\"broken\"", "\"kind\":\"behind\"", "nothing has been backed up since");
      int pinged = pings.size();
      await()
          .during(Duration.ofSeconds(2))
          .atMost(PATIENCE)
          .until(() -> pings.size() == pinged && messages.size() == before + 1);

      etcd.member(0).start();

      await().atMost(PATIENCE).until(() -> messages.size() > before + 1 && pings.size() > pinged);
      assertThat(messages.get(before + 1)).contains("\"event\":\"healed\"", "\"kind\":\"behind\"");
    }
  }
}
