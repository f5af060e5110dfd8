package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.production.ProductionCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code migrate init} and {@code migrate plan} find out before the first attempt. */
@Tag("slow")
final class MigrationSetupTest {
  @TempDir Path folder;

  @Test
  @Tag("ci")
  void writesSettingsThatMigrateIntoRunningCluster() throws Exception {
    try (EtcdCluster source = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("old")).start();
        EtcdCluster destination =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("new")).token("new").start()) {
      source.etcdctl("put", "greeting", "hello");
      Path file = folder.resolve("migration.yaml");
      Commands init =
          Commands.with(
              "--endpoints=" + source.endpoints().get(0),
              "--to-endpoints=" + destination.endpoints().get(0),
              "--output-file=" + file,
              "--keep-rollback=false",
              "--lease-grace=1ms",
              "--retire-command=echo \"a: #b\" >" + folder.resolve("retired"));

      init.run("migrate init");
      Commands.with("--config=" + file).run("migrate run", "--cutover-when-steady");

      assertThat(destination.etcdctl("get", "greeting")).contains("hello");
      assertThat(folder.resolve("retired")).hasContent("a: #b");
      assertThat(init.attempt("migrate init").err()).contains("exists");
    }
  }

  @Test
  void findsMistakesInChangeOfCa() throws Exception {
    try (ProductionCluster source =
            new ProductionCluster(EtcdRelease.of("3.5.16"), folder.resolve("old"));
        ProductionCluster destination =
            new ProductionCluster(EtcdRelease.of("3.5"), folder.resolve("new"))) {
      source.grow();
      Path file = folder.resolve("migration.yaml");
      Commands both =
          Commands.against(source)
              .and(destination.tlsFlags("--to-"))
              .and(
                  List.of(
                      "--to-endpoints="
                          + String.join(",", destination.endpoints()).replace("https://", ""),
                      "--to-initial-cluster=" + destination.initialCluster().replace("m", "new")));
      both.run("migrate init", "--output-file=" + file);
      Commands configured = Commands.with("--config=" + file);

      assertThat(file).content().contains("\nby-log: true");
      assertThat(configured.report("migrate plan").toString())
          .contains(destination.endpoints().get(0), "round trip")
          .contains(source.root().certificate() + " is valid until")
          .containsOnlyOnce("WARNING")
          .contains("exclude=CORRUPT");
      assertThat(
              configured
                  .report("migrate plan", "--to-cacert=" + source.caFile(), "--fence-command=true")
                  .toString())
          .contains("is not signed by a CA in", "--fence-command has no effect");
      Cli.Outcome members =
          both.attempt(
              "migrate plan",
              "--by-members",
              "--output=json",
              "--to-peer-cacert=" + destination.caFile());
      assertThat(members.exitCode()).isOne();
      assertThat(members.out()).contains("put both CAs", "3.5.26");
      assertThat(
              both.attempt(
                      "migrate plan",
                      "--by-members",
                      "--output=json",
                      "--to-peer-cacert=" + source.caFile())
                  .out())
          .contains("put both CAs");
    }
  }
}
