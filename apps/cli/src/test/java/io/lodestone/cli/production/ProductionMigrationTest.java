package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.OwnThread;
import io.lodestone.testkit.production.Applications;
import io.lodestone.testkit.production.ProductionCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrates a production-like cluster to one with another CA, under its running applications. */
@Tag("slow")
@Tag("ci")
final class ProductionMigrationTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir Path folder;

  @Test
  void keepsApplicationsWorking() throws Exception {
    try (ProductionCluster source =
            new ProductionCluster(EtcdRelease.of("3.5.16"), folder.resolve("old"));
        ProductionCluster destination =
            new ProductionCluster(
                EtcdRelease.of("3.5"),
                folder.resolve("new"),
                "--experimental-enable-lease-checkpoint",
                "--auto-compaction-retention=0");
        Applications applications =
            new Applications(source.connectAsApp(0), Duration.ofSeconds(15))) {
      source.grow();
      applications.addContenderAt(source.connectAsApp(1));
      applications.start();
      applications.register(100);
      Path seeded = folder.resolve("seeded");
      Path switched = folder.resolve("switched");
      Commands migrate =
          Commands.against(source)
              .and(destination.tlsFlags("--to-"))
              .and(
                  List.of(
                      "--to-endpoints=" + String.join(",", destination.endpoints()),
                      "--to-initial-cluster=" + destination.initialCluster(),
                      "--to-data-dir=" + destination.dataRoot(),
                      "--dir=" + folder.resolve("migration"),
                      "--lease-grace=5s",
                      "--accept=two-lock-holders",
                      "--start-command=touch " + seeded,
                      "--cutover-command=touch " + switched));

      try (ChildProcess run = migrate.start(folder.resolve("run.log"), "migrate run")) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(seeded).as(run.output()).exists());
        destination.start();
        CompletableFuture<?> cutover = OwnThread.run(() -> migrate.run("migrate cutover"));
        await().atMost(PATIENCE).until(() -> Files.exists(switched) || cutover.isDone());
        applications.moveTo(destination.connectAsApp(0));
        cutover.get();

        await()
            .during(Duration.ofSeconds(20))
            .atMost(Duration.ofSeconds(30))
            .untilAsserted(() -> assertThat(applications.violations()).isEmpty());
        applications.verify(PATIENCE);
        assertThat(migrate.run("migrate status").out()).contains("AWAIT_CLIENTS", "/apps/lock");
        assertThat(migrate.attempt("migrate finish").err()).contains("/apps/lock", "--force");
        source.destroy();
        assertThat(run.waitFor(30)).as(run.output()).isZero();
      }
    }
  }
}
