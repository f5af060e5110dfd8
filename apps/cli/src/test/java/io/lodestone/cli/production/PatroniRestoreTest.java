package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.production.PatroniNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores the etcd under Patroni to a point before a failover, in both ways of the guide. */
@Tag("slow")
@EnabledIf("io.lodestone.testkit.production.PatroniNode#isInstalled")
final class PatroniRestoreTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsThePrimaryThatWasElectedAfterThePoint(boolean dropsLeasedKeys) throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    String endpoint = plan.endpoints().get(0);
    Commands backup = Commands.with("--repository=" + folder.resolve("repository"));
    try (EtcdCluster etcd = plan.start();
        ChildProcess agent =
            backup.start(folder.resolve("agent.log"), "backup run", "--endpoints=" + endpoint);
        PatroniNode former = new PatroniNode("former", folder);
        PatroniNode current = new PatroniNode("current", folder)) {
      former.start(endpoint);
      awaitResult(former, "create table orders (id int)", "CREATE TABLE");
      current.start(endpoint);
      awaitResult(current, "select count(*) from orders", "0");
      // A replica that is promoted before it streams forks the history, and former cannot follow.
      awaitResult(former, "select state from pg_stat_replication", "streaming");
      Commands beforeFailover = backup.and(List.of("--at=" + markAndBackUp(etcd, backup)));
      former.stop();
      awaitResult(current, "insert into orders values (1)", "INSERT 0 1");
      former.start(endpoint);
      awaitResult(former, "select count(*) from orders", "1");
      long unused = markAndBackUp(etcd, backup);
      agent.kill();
      etcd.member(0).kill();
      DurableFiles.deleteTree(plan.dataDir("m1"));

      assertThat(beforeFailover.run("restore plan").err())
          .contains(PatroniNode.LEADER_KEY + " (taken over)");
      String target = "--data-dir=" + folder.resolve("etcd");
      if (dropsLeasedKeys) {
        former.stop();
        beforeFailover.run("restore", "--drop-leased-keys", target);
      } else {
        assertThat(beforeFailover.run("restore", target).err())
            .contains(PatroniNode.LEADER_KEY + " (taken over)");
      }
      etcd.member(0).start();
      etcd.awaitReady();
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () ->
                  assertThat(etcd.etcdctl("get", PatroniNode.LEADER_KEY))
                      .as(current.log())
                      .contains("current"));
      if (dropsLeasedKeys) {
        former.start(endpoint);
      } else {
        awaitNextLease(etcd);
      }

      awaitResult(current, "insert into orders values (2)", "INSERT 0 1");
      awaitResult(former, "select count(*), pg_is_in_recovery() from orders", "2|t");
      assertThat(former.log()).doesNotContain("promoted self");
    }
  }

  /** Waits until a node has taken the leader key from the lease that the restore gave it. */
  private static void awaitNextLease(EtcdCluster etcd) {
    await()
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> {
              JsonNode leader =
                  new ObjectMapper()
                      .readTree(etcd.etcdctl("get", PatroniNode.LEADER_KEY, "-w", "json"));
              return leader.at("/kvs/0/mod_revision").asLong() > 1_000_000;
            });
  }

  private static long markAndBackUp(EtcdCluster etcd, Commands backup) throws Exception {
    long revision =
        new ObjectMapper()
            .readTree(etcd.etcdctl("put", "mark", "", "-w", "json"))
            .at("/header/revision")
            .asLong();
    backup.awaitBackupOf(revision);
    return revision;
  }

  private static void awaitResult(PatroniNode node, String statement, String expected)
      throws IOException {
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofMillis(500))
          .ignoreException(IOException.class)
          .until(() -> node.sql(statement).equals(expected));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(statement + " does not return " + expected + ":\n" + node.log(), e);
    }
  }
}
