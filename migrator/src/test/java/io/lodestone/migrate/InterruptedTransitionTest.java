package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.OwnThread;
import io.lodestone.testkit.SecuredEtcd;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Something fails after the cutover, while a client holds a lock on the side that was left. */
@Tag("slow")
final class InterruptedTransitionTest {
  private static final int TTL = 3;

  @TempDir Path folder;
  private Move move;
  private Migration migration;
  private CompletableFuture<Void> run;

  private void prepare(int sourceMembers, String... destinationFlags) throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");
    EtcdCluster source =
        SecuredEtcd.of(release, folder.resolve("source")).members(sourceMembers).start();
    move = new Move(source, release, 1, folder, destinationFlags).tuned(MigrationBuilder::byLog);
  }

  @AfterEach
  void close() throws IOException {
    migration.stop();
    await().atMost(Move.TIMEOUT).until(run::isDone);
    move.close();
  }

  private void runUntil(Phase phase) throws Exception {
    migration = move.migration(true);
    run = move.start(migration);
    move.startDestination();
    move.awaitPhase(run, phase);
  }

  private LodestoneException stop() {
    migration.stop();
    return Move.failure(run);
  }

  private static KeptLease lock(EtcdCluster cluster, String key, int ttl) throws Exception {
    KeptLease lease = KeptLease.grant(cluster.channel(0), ttl);
    cluster.etcdctl("put", key, "held", "--lease=" + lease.id());
    return lease;
  }

  private static void assertStays(EtcdConnection cluster, KeptLease lease) {
    await()
        .during(Duration.ofSeconds(2 * TTL + 1))
        .atMost(Duration.ofSeconds(6 * TTL))
        .untilAsserted(() -> assertThat(cluster.leases()).contains(lease.id()));
  }

  private List<String> warnings() throws IOException {
    return new MigrationDirectory(move.directory).warnings();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("ci")
  void keepsLockWithoutAnyProcessUntilFinishReleasesIt(boolean checkpointing) throws Exception {
    prepare(1, "--experimental-enable-lease-checkpoint=" + checkpointing);
    try (KeptLease holder = lock(move.source, "lock", TTL)) {
      runUntil(Phase.AWAIT_CLIENTS);

      assertThat(stop())
          .hasMessageContainingAll("the destination takes writes", "(lock)", "are held");

      assertStays(move.fresh(), holder);
    }
    move.migration(false).finish();
    await().until(() -> move.fresh().leases().isEmpty());
  }

  @Test
  @Tag("ci")
  void rollsBackExactlyWhileClientKeepsWritingToSource() throws Exception {
    prepare(3);
    move.keepingTheWayBack();
    runUntil(Phase.REVERSE_SYNC);
    for (int i = 0; i < 300; i++) {
      Move.put(move.fresh(), "many/" + i, "x".repeat(10_000));
    }
    move.destination().etcdctl("del", "--prefix", "many/1");
    AtomicBoolean refused = new AtomicBoolean();
    CompletableFuture<Long> firstWrite = OwnThread.supply(() -> writeOnceAccepted(refused));
    await().untilTrue(refused);
    try (KeptLease holder = lock(move.destination(), "lock", TTL)) {
      move.migration(false).rollback();
      assertThat(firstWrite.join()).isEqualTo(move.fresh().revision() + 1);

      assertThat(stop()).hasMessageContainingAll("the source takes writes", "are held");

      assertStays(move.old, holder);
    }
    move.migration(false).finish();
    await().until(() -> move.old.leases().isEmpty());
  }

  private long writeOnceAccepted(AtomicBoolean refused) {
    while (true) {
      try {
        return Move.put(move.old, "impatient", "write");
      } catch (StoreException e) {
        refused.set(true);
      }
    }
  }

  @Test
  void goesOnAfterFailedCutoverCommandAndRepeatsItOnRequest() throws Exception {
    prepare(1);
    Path fixed = folder.resolve("fixed");
    Path runs = folder.resolve("runs");
    Optional<String> none = Optional.empty();
    move.keepingTheWayBack()
        .with(
            new MigrationOptions.Hooks(
                none,
                none,
                none,
                none,
                Optional.of("echo >>" + runs + "; test -e " + fixed),
                none));
    runUntil(Phase.CUTOVER);
    await()
        .untilAsserted(
            () -> assertThat(warnings()).anyMatch(text -> text.contains("exited with code 1")));
    await().during(Duration.ofSeconds(2)).until(() -> Files.readAllLines(runs).size() == 1);
    assertThatThrownBy(() -> move.migration(false).cutOver())
        .hasMessageContaining("the destination takes writes");

    Files.createFile(fixed);
    move.migration(false).cutOver();

    assertThat(run).isNotDone();
    assertThat(move.report().clientsMayMove()).isTrue();
  }

  @Test
  void takesRestartOfSourceForNoRetirement() throws Exception {
    prepare(1);
    try (KeptLease holder = lock(move.source, "lock", 40)) {
      runUntil(Phase.AWAIT_CLIENTS);

      move.source.member(0).kill();

      await()
          .during(Duration.ofSeconds(14))
          .atMost(Duration.ofSeconds(20))
          .until(() -> !run.isDone());
      assertThat(new LeaseCalls(move.fresh()).describe(holder.id()).getTTL()).isGreaterThan(3_600);
    }
  }

  @Test
  void goesOnWithFullDiskAndReportsFailedRecording() throws Exception {
    try (SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 200)) {
      Files.createSymbolicLink(
          folder.resolve("migration"), Files.createDirectory(disk.root().resolve("migration")));
      prepare(1);
      move.keepingTheWayBack();
      runUntil(Phase.REVERSE_SYNC);
      await()
          .until(
              () ->
                  new MigrationDirectory(move.directory)
                      .activity()
                      .flatMap(MigrationActivity::rollback)
                      .isPresent());

      disk.fill();
      await()
          .untilAsserted(
              () -> assertThat(warnings()).anyMatch(text -> text.contains("cannot write")));
      disk.leave(1 << 20);
      for (int i = 0; i < 40; i++) {
        Move.put(move.fresh(), "large", "x".repeat(1 << 20));
      }
      await()
          .untilAsserted(
              () ->
                  assertThat(warnings())
                      .anyMatch(
                          text ->
                              text.contains("recording of the destination's writes has failed")));
      assertThatThrownBy(() -> move.migration(false).rollback()).hasMessageContaining("has failed");
      assertThat(move.report().state().fenced()).isTrue();

      disk.makeRoom();
      move.migration(false).rollback();
      run.join();
      assertThat(move.old.revision()).isEqualTo(move.fresh().revision());
    }
  }

  @Test
  @Tag("ci")
  void findsLiveSideWithoutDirectoryAndFinishes() throws Exception {
    prepare(1);
    move.keepingTheWayBack();
    lock(move.source, "lock", TTL).stop();
    Move.put(move.old, "old", "value");
    runUntil(Phase.REVERSE_SYNC);
    Move.put(move.fresh(), "order", "paid");
    stop();
    DurableFiles.deleteTree(move.directory);

    assertThat(move.migration(false).plan())
        .filteredOn(check -> check.verdict() == PreflightCheck.Verdict.PROBLEM)
        .singleElement()
        .satisfies(check -> assertThat(check.detail()).contains("the destination has taken over"));
    assertThatThrownBy(() -> move.migration(false).abort())
        .hasMessageContaining("the destination has taken over");
    move.migration(false).finish();

    assertThat(move.report().state().outcome()).contains(MigrationOutcome.DONE);
    assertThat(Move.get(move.fresh(), "order")).isEqualTo("paid");
    await().until(() -> move.fresh().leases().isEmpty());
  }

  @Test
  void reportsProofThatCouldNotRunAsFailure() throws Exception {
    prepare(1);
    move.tuned(builder -> builder.byLog().hashTiming(HashTiming.AFTER_CUTOVER));
    Move.put(move.old, "old", "value");
    move.onPhase(
        phase -> {
          if (phase == Phase.CUTOVER) {
            Move.put(move.fresh(), "old", "newer");
            move.fresh().compact(Move.put(move.fresh(), "old", "newest"));
          }
        });
    runUntil(Phase.CUTOVER);

    assertThat(Move.failure(run))
        .isInstanceOf(VerificationException.class)
        .hasMessageContaining("could not be compared");
    assertThat(move.report().proof()).contains(MigrationReport.INCOMPLETE_PROOF);
    move.migration(false).forceFinish();
    assertThat(move.report().state().outcome()).contains(MigrationOutcome.DONE);
  }
}
