package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.production.PatroniNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's recipe for Patroni, but forgets one of two nodes. */
@Tag("slow")
@EnabledIf("io.lodestone.testkit.production.PatroniNode#isInstalled")
final class PatroniMigrationTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration TWO_TTLS = Duration.ofSeconds(40);
  @TempDir Path folder;

  @Test
  void neverHasTwoPrimaries() throws Exception {
    try (EtcdCluster source = cluster("old");
        EtcdCluster destination = cluster("new");
        PatroniNode forgotten = new PatroniNode("forgotten", folder);
        PatroniNode moved = new PatroniNode("moved", folder)) {
      forgotten.start(source.endpoints().get(0));
      slowly().until(() -> isPrimary(forgotten));
      moved.start(source.endpoints().get(0));
      awaitReplica(moved);
      Commands migrate = commands(source, destination);
      try (ChildProcess run =
          migrate.start(folder.resolve("run.log"), "migrate run", "--cutover-when-steady")) {
        awaitCutover(migrate, run);
        moved.stop();
        moved.start(destination.endpoints().get(0));
        awaitReplica(moved);

        slowly()
            .during(TWO_TTLS)
            .failFast(() -> isPrimary(moved))
            .until(() -> isPrimary(forgotten));
        assertThat(migrate.attempt("migrate finish").err()).contains(PatroniNode.LEADER_KEY);
        migrate.run("migrate finish", "--force");

        slowly()
            .failFast(() -> isPrimary(moved) && isPrimary(forgotten))
            .until(() -> isPrimary(moved));
        assertThat(isPrimary(forgotten)).isFalse();
      }
    }
  }

  @Test
  void neverPromotesForgottenReplicaThatIsRestarted() throws Exception {
    try (EtcdCluster source = cluster("old");
        EtcdCluster destination = cluster("new");
        PatroniNode moved = new PatroniNode("moved", folder);
        PatroniNode forgotten = new PatroniNode("forgotten", folder)) {
      moved.start(source.endpoints().get(0));
      slowly().until(() -> isPrimary(moved));
      forgotten.start(source.endpoints().get(0));
      awaitReplica(forgotten);
      Commands migrate = commands(source, destination);
      try (ChildProcess run =
          migrate.start(folder.resolve("run.log"), "migrate run", "--cutover-when-steady")) {
        awaitCutover(migrate, run);

        moved.stop();
        moved.start(destination.endpoints().get(0));
        slowly().failFast(() -> isPrimary(forgotten)).until(() -> isPrimary(moved));
        assertThat(migrate.attempt("migrate finish").err()).contains("members/forgotten");
        forgotten.stop();
        forgotten.start(source.endpoints().get(0));

        slowly()
            .during(TWO_TTLS)
            .failFast(() -> isPrimary(forgotten))
            .until(() -> isPrimary(moved));
      }
    }
  }

  private Commands commands(EtcdCluster source, EtcdCluster destination) {
    return Commands.with(
        "--endpoints=" + source.endpoints().get(0),
        "--to-endpoints=" + destination.endpoints().get(0),
        "--to-running",
        "--accept=two-lock-holders",
        "--lease-grace=1s",
        "--dir=" + folder.resolve("migration"),
        "--retire-command=kill -9 " + source.member(0).pid());
  }

  private static void awaitCutover(Commands migrate, ChildProcess run) {
    slowly()
        .untilAsserted(
            () ->
                assertThat(migrate.attempt("migrate status").out())
                    .as(run.output())
                    .contains("AWAIT_CLIENTS", PatroniNode.LEADER_KEY));
  }

  private EtcdCluster cluster(String name) throws Exception {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).token(name).start();
  }

  private static ConditionFactory slowly() {
    return await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500));
  }

  private static void awaitReplica(PatroniNode node) {
    slowly()
        .ignoreException(IOException.class)
        .until(() -> node.sql("select pg_is_in_recovery()").equals("t"));
  }

  private static boolean isPrimary(PatroniNode node) throws InterruptedException {
    try {
      return node.sql("select pg_is_in_recovery()").equals("f");
    } catch (IOException down) {
      return false;
    }
  }
}
