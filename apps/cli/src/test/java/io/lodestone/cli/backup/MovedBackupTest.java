package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.cli.Cli;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent that is told where its cluster moves, beside a migration that ships the log. */
@Tag("slow")
final class MovedBackupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path folder;

  @Test
  void everyRevisionAroundTheCutoverIsRestoredAlsoAfterTheSourceIsGone() throws Exception {
    EtcdCluster.Plan plan =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("new")).token("new");
    try (EtcdCluster source =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("old")).start()) {
      Path settings =
          Files.writeString(
              folder.resolve("agent.yaml"),
              """
              spool-directory: %s/spool
              clusters:
                prod:
                  source: {endpoints: %s}
                  moves-to: {endpoints: %s}
                  repository: %1$s/backup
              """
                  .formatted(folder, source.endpoints(), plan.endpoints()));
      ChildProcess agent = startAgent(settings);
      try (agent) {
        source.etcdctl("put", "revision", "2");
        awaitBackupOf(2);
        // In the common pool on purpose: an embedding program may do that, and leave it no free
        // thread.
        CompletableFuture<Cli.Outcome> migration =
            CompletableFuture.supplyAsync(() -> migrate(source, plan));
        await().atMost(TIMEOUT).until(() -> migration.isDone() || Files.exists(plan.dataDir("m1")));
        try (EtcdCluster destination = plan.start()) {
          assertThat(migration.join().succeeded().json().path("proof").asText())
              .isEqualTo("HASH_KV");
          destination.etcdctl("put", "revision", "3");
          destination.etcdctl("put", "revision", "4");
          awaitBackupOf(4);
          assertThat(agent.output())
              .containsPattern("clients have moved.*" + plan.endpoints().get(0));
          assertRestoreKnowsDestination(settings, source);
          assertThat(folder.resolve("backup/successions/0000000001")).content().contains("CUTOVER");

          agent.close();
          source.member(0).kill();
          destination.etcdctl("put", "revision", "5");
          ChildProcess again = startAgent(settings);
          try (again) {
            awaitBackupOf(5);
          }
        }
      }
    }
    for (int revision = 2; revision <= 5; revision++) {
      assertThat(get("--at=" + revision).succeeded().out()).containsPattern("value +" + revision);
    }
  }

  private void assertRestoreKnowsDestination(Path settings, EtcdCluster source) throws IOException {
    String warning = "make sure that it is the one you want";
    assertThat(restore(settings)).doesNotContain(warning);

    String ofNamesake =
        Files.readString(settings).replace(source.endpoints().get(0), "127.0.0.1:1");
    assertThat(restore(Files.writeString(folder.resolve("namesake.yaml"), ofNamesake)))
        .contains(warning);
  }

  private String restore(Path settings) {
    SettingsLocation location =
        new SettingsLocation(Map.of("LODESTONE_CONFIG", settings.toString()), folder);
    return Cli.run(location, "restore", "--output-file=" + settings + ".db").succeeded().err();
  }

  private ChildProcess startAgent(Path settings) throws IOException {
    return Cli.start(
        folder.resolve("agent.log"), "backup", "agent", "--config", settings.toString());
  }

  private Cli.Outcome migrate(EtcdCluster source, EtcdCluster.Plan plan) {
    return Cli.run(
        Cli.words(
            "migrate run --by-log --hash after-cutover --cutover-when-steady --lease-grace 1ms --output json",
            "--endpoints=" + source.endpoints().get(0),
            "--to-endpoints=" + plan.endpoints().get(0),
            "--to-initial-cluster=m1=" + plan.peerUrls().get("m1"),
            "--to-data-dir=" + folder.resolve("new"),
            "--accept=clients-left-behind",
            "--dir=" + folder.resolve("migration")));
  }

  private Cli.Outcome get(String... options) {
    return Cli.run(
        Cli.words("backup get revision --repository=" + folder.resolve("backup"), options));
  }

  private void awaitBackupOf(int revision) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(get().succeeded().out()).containsPattern("value +" + revision));
  }
}
