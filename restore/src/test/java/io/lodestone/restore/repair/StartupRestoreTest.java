package io.lodestone.restore.repair;

import static io.lodestone.restore.repair.RepairDecision.FIRST_START;
import static io.lodestone.restore.repair.RepairDecision.RESTORE;
import static io.lodestone.restore.repair.RepairDecision.START;
import static io.lodestone.restore.repair.RepairDecision.START_EMPTY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.recover.RepairedCluster;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The repair before the start of a cluster of one, on stock etcd. */
@Tag("slow")
final class StartupRestoreTest {
  @TempDir Path folder;
  private RepairedCluster cluster;

  /** Leaves 40 keys in the backup, and 20 more in the stopped member. */
  private void prepare(String version, String... flags) throws Exception {
    prepareWithoutBackup(version, flags);
    cluster.backUp();
    cluster.put(0, "late", 20);
    cluster.stop(0);
  }

  private void prepareWithoutBackup(String version, String... flags) throws Exception {
    cluster = new RepairedCluster(version, folder, folder.resolve("backup"), 1, flags);
    cluster.put(0, "early", 40);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(() -> cluster.repair(0))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining(reason);
  }

  private void assertRestored(long keys, String... report) throws Exception {
    assertThat(cluster.start(0).action()).isEqualTo(RESTORE);
    assertThat(Iterables.getLast(cluster.notes)).contains(report);
    assertThat(cluster.read(0).getCount()).isEqualTo(keys);
    assertThat(cluster.read(0).getHeader().getRevision()).isGreaterThanOrEqualTo(2_000_000_000L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void leavesSoundDataWithoutRepository(String version) throws Exception {
    prepare(version);
    DurableFiles.deleteTree(cluster.repository);
    assertThat(cluster.start(0).detail()).contains("full check");
    assertThat(cluster.repair(0).detail()).contains("running");
    cluster.put(0, "later", 1);
    cluster.stop(0);
    assertThat(cluster.start(0).detail()).contains("quick check");
    assertThat(cluster.read(0).getHeader().getRevision()).isEqualTo(62);
  }

  /** Remembers a later entry than the backup has, as an agent does before a rollback. */
  private SeenEntry rememberRevision(long revision) throws Exception {
    try (Repository backup = Repository.open(ObjectStores.open(cluster.repository.toString()))) {
      SeenEntry seen =
          new SeenEntry(
              backup.location(),
              "default",
              backup.lineages().get(0),
              revision,
              Instant.now(),
              false);
      SeenEntries.in(cluster.machine(0).resolve("/var/lib/lodestone")).save(seen);
      return seen;
    }
  }

  @Test
  void refusesRolledBackBackupUntilItIsAccepted() throws Exception {
    prepare("3.5");
    SeenEntry seen = rememberRevision(61);
    cluster.wipe(0);

    assertRefused("rolled back or has lost its end: this machine saw it store revision 61");
    assertThat(cluster.data(0).resolve("member")).doesNotExist();

    SeenEntries.on(cluster.machine(0).root(), Map.of()).forget(seen);
    assertRestored(40, "revision 41 of the backup");
  }

  @Test
  void usesSalvageThatHasWhatRolledBackBackupLacks() throws Exception {
    prepare("3.5");
    SeenEntry unused = rememberRevision(61);
    RepairedCluster.zero(cluster.database(0), 0, 8192);

    assertRestored(60, "revision 61 of the salvaged files");
  }

  @Test
  void refusesSalvageThatLacksItToo() throws Exception {
    prepare("3.5");
    SeenEntry unused = rememberRevision(62);
    RepairedCluster.zero(cluster.database(0), 0, 8192);

    assertRefused("rolled back");
  }

  @Test
  void restoresMissingDataOnce() throws Exception {
    prepare("3.5");
    cluster.repair(0);
    cluster.wipe(0);
    assertRestored(40, "revision 41 of the backup", "At least 20 later revisions were lost");
    cluster.stop(0);
    assertThat(cluster.start(0).action()).isEqualTo(START);
    assertThat(cluster.notes).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "3.5,meta",
    "3.4,meta",
    "3.5,truncated",
    "3.5,no database",
    "3.5,hole in log",
    "3.4,hole in log",
    "3.5,short log",
    "3.5,no log"
  })
  void prefersSalvageThatIsNewerThanBackup(String version, String damage) throws Exception {
    prepare(version);
    switch (damage) {
      case "meta" -> RepairedCluster.zero(cluster.database(0), 0, 8192);
      case "truncated" ->
          Files.write(
              cluster.database(0), Arrays.copyOf(Files.readAllBytes(cluster.database(0)), 20_000));
      case "no database" -> Files.delete(cluster.database(0));
      case "hole in log" -> RepairedCluster.zeroPagesWith(cluster.log(0), "early20");
      case "short log" -> RepairedCluster.zero(cluster.log(0), 8192, 1 << 20);
      default -> Files.delete(cluster.log(0));
    }
    assertRestored(60, "revision 61 of the salvaged files");
    assertThat(cluster.copies(0)).hasSize(1);
  }

  @Test
  void namesQuotaThatRestoredDataNeed() throws Exception {
    prepare("3.5");
    cluster.wipe(0);
    cluster.configure(0, "--quota-backend-bytes=16384");

    assertThat(cluster.repair(0).detail())
        .contains("quota of 16.0 KiB", "--quota-backend-bytes=1073741824");
  }

  @Test
  void repairsMemberWithSeparateLog() throws Exception {
    prepare("3.5", "--wal-dir=" + folder.resolve("data/wal"));
    cluster.wipe(0);
    assertRestored(60, "No write was lost");
  }

  /** Leaves 41 keys in the backup, and 81 in a member whose first WAL file is purged. */
  private void prepareWithPurgedLog() throws Exception {
    prepareWithoutBackup("3.5");
    PutRequest large =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("large"))
            .setValue(ByteString.copyFromUtf8("v".repeat(1 << 20)))
            .build();
    for (int i = 0; i < 63; i++) {
      var unused = KVGrpc.newBlockingStub(cluster.etcd.channel(0)).put(large);
    }
    cluster.backUp();
    cluster.put(0, "late", 40);
    cluster.stop(0);
    assertThat(cluster.repair(0).action()).isEqualTo(START);
    Files.delete(cluster.log(0));
    assertThat(cluster.start(0).action()).isEqualTo(START);
    cluster.stop(0);
  }

  @Test
  void restoresBackupIfLogAloneIsNotEnough() throws Exception {
    prepareWithPurgedLog();
    Files.delete(cluster.database(0));
    assertRestored(41, "of the backup", "At least 40 later revisions were lost");
  }

  @Test
  void repairsLostRaftSnapshot() throws Exception {
    prepareWithPurgedLog();
    try (Stream<Path> files = Files.list(cluster.database(0).getParent())) {
      for (Path snap : files.filter(file -> file.toString().endsWith(".snap")).toList()) {
        Files.write(snap, new byte[0]);
      }
    }
    if (cluster.etcd.release().minor().compareTo("3.7") >= 0) {
      // From 3.7, etcd takes the snapshot from its log, so there is nothing to repair.
      assertThat(cluster.start(0).action()).isEqualTo(START);
      assertThat(cluster.read(0).getCount()).isEqualTo(81);
      return;
    }
    cluster.etcd.member(0).start();
    assertThatThrownBy(cluster.etcd::awaitReady).hasMessageContaining("does not come up");
    assertRestored(81, "no intact Raft snapshot");
  }

  @Test
  void looksCloserAfterEtcdHasPanicked() throws Exception {
    prepare("3.5");
    cluster.start(0);
    cluster.stop(0);
    RepairedCluster.zeroPagesWith(cluster.database(0), "early20");
    assertThatThrownBy(() -> cluster.start(0)).hasMessageContaining("panic");
    assertRestored(60, "No write was lost");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void neverServesSalvageWithHoles(boolean recentBackup) throws Exception {
    prepareWithoutBackup("3.5");
    cluster.backUp(Instant.now().minusSeconds(recentBackup ? 0 : 3600));
    cluster.put(0, "late", 40);
    cluster.stop(0);
    Files.delete(cluster.log(0));
    RepairedCluster.zeroPagesWith(cluster.database(0), "late20");
    if (recentBackup) {
      assertRestored(40, "At least 40 later revisions were lost");
    } else {
      assertRefused("only parts");
      assertThat(cluster.copies(0)).isEmpty();
    }
  }

  @Test
  void salvagesWithoutBackup() throws Exception {
    prepareWithoutBackup("3.5");
    cluster.stop(0);
    RepairedCluster.zero(cluster.database(0), 0, 8192);
    assertRestored(40, "No write was lost");
  }

  @Test
  void startsEmptyOnlyForFirstTime() throws Exception {
    prepareWithoutBackup("3.5");
    cluster.wipe(0);
    Files.delete(cluster.repository);
    assertRefused("the backup cannot be used");
    assertThat(cluster.data(0)).doesNotExist();
    Files.createDirectory(cluster.repository);
    assertThat(cluster.start(0).action()).isEqualTo(FIRST_START);
    cluster.stop(0);
    cluster.repair(0);
    cluster.wipe(0);
    assertRefused("the member had data");
  }

  @Test
  void keepsEmptiedClusterEmpty() throws Exception {
    prepare("3.5");
    cluster.wipe(0);
    Path marker =
        Files.createFile(
            Files.createDirectory(cluster.data(0)).resolve(RepairDecision.EMPTY_MARKER));
    assertThat(cluster.start(0).action()).isEqualTo(START_EMPTY);
    assertThat(cluster.read(0).getCount()).isZero();
    assertThat(marker).doesNotExist();
    cluster.wipe(0);
    assertRefused("never backed up");
  }

  @Test
  void stopsAfterThreeRepairs() throws Exception {
    prepare("3.5");
    for (int repair = 1; repair <= 3; repair++) {
      Files.delete(cluster.log(0));
      assertRestored(60, "continues at " + repair * 2_000_000_000L);
      cluster.stop(0);
    }
    Files.delete(cluster.log(0));
    assertRefused("3 times within a day");
    DurableFiles.deleteTree(cluster.machine(0).resolve(StateDirectory.PATH));
    assertRefused("3 copies");
    assertThat(cluster.copies(0)).hasSize(3);
  }

  @Test
  void refusesChangedPathAndDanglingLink() throws Exception {
    prepare("3.5");
    cluster.repair(0);
    cluster.configure(0, "--data-dir=" + folder.resolve("mistyped"));
    assertRefused("at the last start");
    cluster.configure(0, "");
    cluster.wipe(0);
    Files.createSymbolicLink(cluster.data(0), folder.resolve("unmounted/etcd"));
    assertRefused("leads nowhere");
  }

  @Test
  void refusesBackupOfAnotherMember() throws Exception {
    prepare("3.5");
    cluster.wipe(0);
    String url = "http://127.0.0.1:" + FreePorts.take();
    cluster.configure(0, "--initial-advertise-peer-urls=" + url + " --initial-cluster=m1=" + url);
    assertRefused("the backup of another member");
  }

  @Test
  void restoresOriginalAfterRecoveryExerciseElsewhere() throws Exception {
    prepareWithoutBackup("3.5");
    cluster.backUp();
    try (Repository repository =
        Repository.open(ObjectStores.open(cluster.repository.toString()))) {
      new Successions(repository)
          .record(
              new Successions.NewCluster(
                  Succession.Cause.RECOVERY,
                  repository.lineages().get(0),
                  7,
                  1_000,
                  OptionalLong.of(41),
                  0),
              Instant.now());
    }
    cluster.put(0, "late", 20);
    cluster.backUp();
    cluster.stop(0);
    cluster.wipe(0);
    assertRestored(60, "revision 61");
  }

  @Test
  void refusesClusterThatHasMoved() throws Exception {
    prepare("3.5");
    try (Repository repository =
        Repository.open(ObjectStores.open(cluster.repository.toString()))) {
      new Successions(repository)
          .recordMove(repository.lineages().get(0).clusterId(), 7, 61, Instant.now());
    }
    cluster.wipe(0);
    assertRefused("a later recovery or migration");
  }

  @Test
  void startsOnSoundDataDespiteDamagedJournal() throws Exception {
    prepare("3.5");
    cluster.repair(0);
    Files.writeString(
        cluster.machine(0).resolve(StateDirectory.PATH + "/repair-etcd.service.json"), "{");
    assertThat(cluster.repair(0).action()).isEqualTo(START);
    cluster.wipe(0);
    assertRefused("is damaged");
  }
}
