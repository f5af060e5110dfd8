package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.json.JsonMappers;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.plan.V2Checks;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.V2Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a migration does about state that raises no revision. */
@Tag("slow")
final class NonKeyStateTest {
  @TempDir Path folder;

  private EtcdCluster source(String version, String... flags) throws Exception {
    // The v2 API is read without TLS, and these tests turn authentication on by themselves.
    return EtcdCluster.of(EtcdRelease.of(version), folder.resolve("source")).flags(flags).start();
  }

  @Test
  void planWarnsOfV2Keys() throws Exception {
    try (Move move = new Move(source("3.4", "--enable-v2"), EtcdRelease.of("3.5"), 1, folder)) {
      assertThat(move.migration(false).plan()).noneMatch(check -> check.name().equals("v2"));

      V2Keys.put(move.source, "/service/config");

      assertThat(move.migration(false).plan())
          .filteredOn(check -> check.name().equals("v2"))
          .extracting(PreflightCheck::verdict)
          .containsExactly(PreflightCheck.Verdict.WARNING);
    }
  }

  @Test
  void planSaysThatV2KeysAreUnknownIfHttpHasItsOwnPort() throws Exception {
    assumeTrue(EtcdRelease.of("3.5").minor().equals("3.5"));
    String http = "--listen-client-http-urls=http://127.0.0.1:" + FreePorts.take();
    try (Move move =
        new Move(source("3.5", "--enable-v2", http), EtcdRelease.of("3.5"), 1, folder)) {
      Migration migration = move.migration(false);

      assertThat(migration.plan())
          .filteredOn(check -> check.name().equals("v2"))
          .singleElement()
          .satisfies(
              check -> {
                assertThat(check.verdict()).isEqualTo(PreflightCheck.Verdict.WARNING);
                assertThat(check.detail()).contains("it is unknown");
              });
    }
  }

  @Test
  void findsV2KeysThatWouldStopNewerMembers() throws Exception {
    assumeTrue(EtcdRelease.of("3.5").minor().equals("3.5"));
    try (EtcdCluster etcd = source("3.5", "--enable-v2");
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)))) {
      assertThat(V2Checks.ofOneCluster(cluster)).isEmpty();
      assertThat(verdictOnFiles(etcd)).isEqualTo(PreflightCheck.Verdict.FINE);

      V2Keys.put(etcd, "/service/config");

      assertThat(V2Checks.ofOneCluster(cluster).map(PreflightCheck::verdict))
          .hasValue(PreflightCheck.Verdict.WARNING);
      assertThat(verdictOnFiles(etcd)).isEqualTo(PreflightCheck.Verdict.PROBLEM);
      assertThat(V2Checks.dropsV2("3.5.30", "3.6.0")).isTrue();
      assertThat(V2Checks.dropsV2("3.4.30", "3.5.30")).isFalse();
    }
  }

  private static PreflightCheck.Verdict verdictOnFiles(EtcdCluster etcd) throws IOException {
    Path member = etcd.member(0).dataDir().resolve("member");
    PreflightCheck check = V2Checks.ofFiles("host", member.resolve("snap"), member.resolve("wal"));
    // The member's machine sends the result as JSON.
    JsonMapper json = JsonMappers.withOptionalsAndTimes().build();
    return json.readValue(json.writeValueAsString(check), PreflightCheck.class).verdict();
  }

  @Test
  void copiesAuthenticationThatWasTurnedOnAfterSeed() throws Exception {
    EtcdCluster source = source("3.5");
    source.etcdctl("user", "add", "root:r");
    source.etcdctl("user", "grant-role", "root", "root");
    try (Move move =
        new Move(
            source, EtcdRelease.of("3.5"), 1, folder, options -> options.withUser("root", "r"))) {
      CompletableFuture<Void> run = move.start(move.migration(false));
      move.startDestination();
      move.awaitPhase(run, Phase.STEADY);

      source.etcdctl("auth", "enable");
      move.migration(false).cutOver();
      run.join();

      assertThatThrownBy(() -> move.destination().etcdctl("get", "key"))
          .hasMessageContaining("user name is empty");
    }
  }

  @Test
  void refusesRollbackThatWouldDropNewRole() throws Exception {
    try (Move move = new Move(source("3.5"), EtcdRelease.of("3.5"), 1, folder)) {
      CompletableFuture<Void> run = move.start(move.migration(true));
      move.startDestination();
      run.join();
      move.destination().etcdctl("role", "add", "late");

      assertThatThrownBy(() -> move.migration(false).rollback())
          .hasMessageContaining("role late differs");

      move.destination().etcdctl("role", "delete", "late");
      move.migration(false).rollback();
      move.assertSourceTakesWrites();
    }
  }
}
