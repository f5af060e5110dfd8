package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.production.Applications;
import io.lodestone.testkit.production.ProductionCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts over and rolls back by each method, under lease churn and with a lock holder that never
 * moves.
 */
@Tag("slow")
final class MigrationRoundsTest {

  private static final int ROUNDS = Integer.getInteger("lodestone.migrate.rounds", 1);
  private static final int LEASES = Integer.getInteger("lodestone.migrate.leases", 2_000);
  private static final Duration TTL = Duration.ofSeconds(20);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  @TempDir Path folder;
  private ProductionCluster source;
  private ProductionCluster destination;
  private DistantDestination links;
  private Applications applications;

  @BeforeEach
  void startSource() throws Exception {
    Path bothCas = folder.resolve("both.pem");
    String trust = "--peer-trusted-ca-file=" + bothCas;
    source = new ProductionCluster(EtcdRelease.of("3.5.16"), folder.resolve("old"), trust);
    destination =
        new ProductionCluster(
            EtcdRelease.of("3.5"), folder.resolve("new"), trust, "--auto-compaction-retention=0");
    links = new DistantDestination(destination);
    applications = new Applications(source.connectAsApp(0), TTL);
    Files.writeString(
        bothCas, Files.readString(source.caFile()) + Files.readString(destination.caFile()));
    source.grow();
    applications.addContenderAt(source.connectAsApp(1));
    applications.start();
    applications.register(LEASES);
  }

  @AfterEach
  void stop() throws IOException {
    applications.close();
    links.close();
    destination.close();
    source.close();
  }

  @Test
  void replaysThroughTheApi() throws Exception {
    toNewCluster(
        List.of("--experimental-enable-lease-checkpoint"),
        "--to-initial-cluster=" + destination.initialCluster());
  }

  @Test
  void seedsLate() throws Exception {
    toNewCluster(
        List.of("--experimental-enable-lease-checkpoint"),
        "--late-seed",
        "--to-initial-cluster=" + destination.initialCluster());
  }

  @Test
  void shipsTheLog() throws Exception {
    toNewCluster(List.of(), "--by-log", "--to-initial-cluster=" + links.initialCluster("m"));
  }

  @Test
  void replacesMembers() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      Path place = Files.createDirectory(folder.resolve("round-" + round));
      Commands migrate =
          commands(place)
              .and(
                  List.of(
                      "--by-members",
                      "--to-peer-cacert=" + folder.resolve("both.pem"),
                      "--to-initial-cluster=" + links.initialCluster("new"),
                      "--start-command=cd "
                          + place
                          + "; echo --name=$ETCD_NAME --initial-cluster=$ETCD_INITIAL_CLUSTER --initial-cluster-state=existing"
                          + " --initial-advertise-peer-urls=$ETCD_INITIAL_ADVERTISE_PEER_URLS >flags; mv flags $ETCD_NAME"));
      try (ChildProcess run = start(migrate, place)) {
        for (int member = 0; member < 3; member++) {
          Path flags = place.resolve("new" + (member + 1));
          awaitFile(flags, run);
          destination.startMember(member, List.of(Files.readString(flags).strip().split(" ")));
        }
        moveAndReturn(migrate, place, run);
      }
    }
  }

  private void toNewCluster(List<String> etcdFlags, String... options) throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      Path place = Files.createDirectory(folder.resolve("round-" + round));
      Commands migrate =
          commands(place)
              .and(List.of(options))
              .and(
                  List.of(
                      "--to-data-dir=" + destination.dataRoot(),
                      "--start-command=touch " + place.resolve("seeded")));
      try (ChildProcess run = start(migrate, place)) {
        awaitFile(place.resolve("seeded"), run);
        for (int member = 0; member < 3; member++) {
          destination.startMember(member, etcdFlags);
        }
        moveAndReturn(migrate, place, run);
      }
    }
  }

  private Commands commands(Path place) {
    return Commands.against(source)
        .and(links.clientOptions())
        .and(
            List.of(
                "--dir=" + place.resolve("migration"),
                "--keep-rollback",
                "--lease-grace=1s",
                "--cutover-command=touch " + place.resolve("switched"),
                "--rollback-command=touch " + place.resolve("returned")));
  }

  private static ChildProcess start(Commands migrate, Path place) throws IOException {
    return migrate.start(place.resolve("run.log"), "migrate run", "--cutover-when-steady");
  }

  private void moveAndReturn(Commands migrate, Path place, ChildProcess run) throws Exception {
    try {
      awaitFile(place.resolve("switched"), run);
      applications.moveTo(destination.connectAsApp(0));
      migrate.run("migrate cutover");
      assertGuaranteesFor(TTL.plusSeconds(2));
      assertThat(migrate.attempt("migrate finish").err()).contains("clients still renew");
      JsonNode before = migrate.report("migrate status");
      CompletableFuture<?> rollback =
          CompletableFuture.runAsync(() -> migrate.run("migrate rollback"));
      await()
          .atMost(PATIENCE)
          .until(() -> Files.exists(place.resolve("returned")) || rollback.isDone());
      applications.moveTo(source.connectAsApp(0));
      rollback.get();
      applications.verify(PATIENCE);
      assertThat(run.waitFor(120)).isZero();
      destination.destroy();
      JsonNode after = migrate.report("migrate status");
      assertThat(after.path("outcome").asText()).isEqualTo("ROLLED_BACK");
      assertThat(after.path("proof").asText()).isNotEqualTo("FAILED");
      assertThat(applications.violations()).isEmpty();
      System.out.println(
          "round passed: cutover "
              + after.get("writersWaitedMillis")
              + " ms; rollback of about "
              + before.get("lagRevisions")
              + " revisions "
              + after.get("rollbackWaitedMillis")
              + " ms, estimated "
              + before.get("rollbackEstimateMillis"));
    } finally {
      System.out.println(run.output());
    }
  }

  private void assertGuaranteesFor(Duration time) {
    await()
        .during(time)
        .atMost(time.plusSeconds(10))
        .untilAsserted(() -> assertThat(applications.violations()).isEmpty());
  }

  private static void awaitFile(Path file, ChildProcess run) throws IOException {
    await().atMost(PATIENCE).until(() -> Files.exists(file) || !run.isAlive());
    assertThat(file).as(run.output()).exists();
  }
}
