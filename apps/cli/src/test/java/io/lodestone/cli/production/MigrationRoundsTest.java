package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.OwnThread;
import io.lodestone.testkit.production.Applications;
import io.lodestone.testkit.production.ProductionCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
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

  /** So many leases run out within a round unless they are protected. Each costs processor time. */
  private static final int SHORT_LEASES =
      Integer.getInteger("lodestone.migrate.shortLeases", LEASES / 10);

  private static final Duration LONG_TTL = Duration.ofMinutes(2);

  /**
   * For many MiB, set {@code _JAVA_OPTIONS=-XX:TieredStopAtLevel=4}. Tests run without the second
   * compiler, which makes TLS several times slower.
   */
  private static final int MIB = Integer.getInteger("lodestone.migrate.mib", 0);

  private static final Duration TTL = Duration.ofSeconds(20);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  @TempDir Path folder;
  private ProductionCluster source;
  private ProductionCluster destination;
  private DistantDestination links;
  private Applications applications;

  /** New members are restarted if they exit while they join, as by systemd. */
  private final List<EtcdMember> joining = new CopyOnWriteArrayList<>();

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
    addBallast();
    applications.addContenderAt(source.connectAsApp(1));
    applications.start();
    applications.register(SHORT_LEASES);
    applications.register(LEASES - SHORT_LEASES, LONG_TTL);
  }

  /** Enlarges the database with keys that the applications do not read. */
  private void addBallast() throws IOException {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(source.connectAsRoot(0));
    ByteString value = ByteString.copyFrom(new byte[1 << 17]);
    for (int i = 0; i < 8 * MIB; i++) {
      kv.put(
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("ballast/" + i))
              .setValue(value)
              .build());
    }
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
          joining.add(destination.member(member));
        }
        moveAndReturn(migrate, place, run, /* forcesEnd= */ false);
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
        moveAndReturn(migrate, place, run, /* forcesEnd= */ round < ROUNDS - 1);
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
                "--accept=two-lock-holders,clients-left-behind",
                "--lease-grace=1s",
                "--cutover-command=touch " + place.resolve("switched"),
                "--rollback-command=touch " + place.resolve("returned")));
  }

  private static ChildProcess start(Commands migrate, Path place) throws IOException {
    return migrate.start(place.resolve("run.log"), "migrate run", "--cutover-when-steady");
  }

  /**
   * @param forcesEnd whether to save the wait until the run sees that the clients are back; the
   *     oracle goes on in the next round
   */
  private void moveAndReturn(Commands migrate, Path place, ChildProcess run, boolean forcesEnd)
      throws Exception {
    try {
      awaitFile(place.resolve("switched"), run);
      joining.clear();
      applications.moveTo(destination.connectAsApp(0));
      migrate.run("migrate cutover");
      Stopwatch moved = Stopwatch.createStarted();
      assertThat(migrate.attempt("migrate finish").err()).contains("clients still renew");
      // The lock's lease has one TTL after the grace period, unless it is kept alive.
      assertGuaranteesUntil(() -> moved.elapsed().compareTo(TTL.plusSeconds(2)) > 0);
      JsonNode before = migrate.report("migrate status");
      assertThat(Iterables.getLast(before.path("phases")).path("millis").asLong())
          .as("the running phase")
          .isGreaterThan(TTL.toMillis());
      assertThat(before.path("reminder").asText().contains("new members' endpoints"))
          .isEqualTo(migrate.options().contains("--by-members"));
      CompletableFuture<?> rollback = OwnThread.run(() -> migrate.run("migrate rollback"));
      await()
          .atMost(PATIENCE)
          .until(() -> Files.exists(place.resolve("returned")) || rollback.isDone());
      applications.moveTo(source.connectAsApp(0));
      rollback.get();
      applications.verify(PATIENCE);
      if (forcesEnd) {
        new MigrationDirectory(place.resolve("migration")).ask(MigrationRequest.FORCE_FINISH);
      }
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
              + " ms, of which replay "
              + after.get("rollbackReplayMillis")
              + " ms, estimated "
              + before.get("rollbackEstimateMillis"));
    } finally {
      System.out.println(run.output());
      System.out.println(Files.readString(place.resolve("migration/journal")));
    }
  }

  private void assertGuaranteesUntil(Callable<Boolean> end) {
    await().atMost(PATIENCE).until(() -> !applications.violations().isEmpty() || end.call());
    assertThat(applications.violations()).isEmpty();
  }

  private void awaitFile(Path file, ChildProcess run) throws IOException {
    await()
        .atMost(PATIENCE)
        .until(
            () -> {
              for (EtcdMember member : joining) {
                if (!member.isAlive()) {
                  member.start();
                }
              }
              return Files.exists(file) || !run.isAlive();
            });
    assertThat(file).as(run.output()).exists();
  }
}
