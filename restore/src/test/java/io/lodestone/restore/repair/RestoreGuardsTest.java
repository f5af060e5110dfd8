package io.lodestone.restore.repair;

import static io.lodestone.restore.repair.RepairDecision.RESTORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.replay.V2Data;
import io.lodestone.etcdfile.salvage.NonKeyState;
import io.lodestone.etcdfile.salvage.SalvageReport;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.recover.EventSequence;
import io.lodestone.restore.recover.ModelCluster;
import io.lodestone.restore.recover.ModelCluster.Copy;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.recover.SimulatedAgent;
import io.lodestone.restore.recover.SimulatedMachine;
import io.lodestone.restore.recover.SimulatedOutage;
import io.lodestone.restore.recover.SimulatedStart;
import io.lodestone.restore.recover.SimulatedWorld;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.revisions.StreamItem;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which data an automatic repair gives the only member of a cluster, and what it says of them. */
final class RestoreGuardsTest extends RepairFixture {
  /** Damages the files, whose salvage then has the flaws that are named. */
  private void damage(long revision, String flaws, NonKeyState.Origin users) throws IOException {
    corrupt();
    V2Data v2 =
        switch (flaws) {
          case "v2" -> V2Data.PRESENT;
          case "v2 unknown" -> V2Data.UNKNOWN;
          default -> V2Data.NONE;
        };
    SalvageReport report =
        new SalvageReport(
            revision,
            0,
            flaws.contains("hole") ? List.of(new SalvageReport.Revisions(2, 2)) : List.of(),
            !flaws.contains("torn"),
            flaws.contains("doubt") ? 1 : 0,
            List.of(),
            new NonKeyState(users, flaws.contains("new users"), v2));
    starting.salvage = copy -> Optional.of(report);
  }

  /** The backup has revision 2. */
  @ParameterizedTest
  @CsvSource({
    "3, none, LAST_STATE, 3 of the salvaged files, No write was lost",
    "2, none, LAST_STATE, 2 of the salvaged files, No write was lost",
    "3, v2, LAST_STATE, 3 of the salvaged files, had v2 keys",
    "3, torn, FILES, 3 of the salvaged files, Any later writes",
    "3, none, BACKUP, 3 of the salvaged files, Any later writes",
    "2, none, BACKUP, 2 of the backup, Any later writes",
    "1, none, LAST_STATE, 2 of the backup, Any later writes",
    "3, hole, FILES, 2 of the backup, At least 1 later",
    "3, doubt, FILES, 2 of the backup, At least 1 later",
    "3, none, LOST, 2 of the backup, At least 1 later"
  })
  void choosesNewestWholeState(
      long salvaged, String flaws, NonKeyState.Origin users, String source, String loss)
      throws Exception {
    start(1);
    events.write();
    damage(salvaged, flaws, users);
    assertThat(repair().detail()).contains(source, loss, "Its old data");
  }

  @Test
  void countsRevisionsOfLastStartAsLost() throws Exception {
    start(1);
    events.write();
    restart();
    damage(2, "none", NonKeyState.Origin.LAST_STATE);
    assertThat(repair().detail()).contains("At least 1 later").doesNotContain("v2");
  }

  @Test
  void takesOldBackupOnlyIfSalvageIsNoNewer() throws Exception {
    start(1);
    simulation.runFor(Duration.ofHours(1));
    events.write();
    damage(3, "hole", NonKeyState.Origin.FILES);
    assertRefused("no recent backup");
    damage(2, "hole", NonKeyState.Origin.FILES);
    assertThat(boot()).isEqualTo(RESTORE);
  }

  @Test
  void neverCallsBackupLossless() throws Exception {
    start(1);
    restart();
    damage(1, "none", NonKeyState.Origin.LAST_STATE);
    assertThat(repair().detail()).contains("Any later writes");
  }

  @Test
  void refusesUnstoredOutageJournalThatHasOnlyLeases() throws Exception {
    start(1);
    simulation.runFor(Duration.ofMinutes(1));
    new SimulatedOutage(machine, new Lineage(cluster.id, 1), cluster.committed)
        .writeJournal(
            Repository.open(world.bucket),
            events.agent,
            new StreamItem.LeaseState(new LeaseId(7), 60, 60),
            new StreamItem.Complete(2, simulation.now()));
    bucketIsReadOnly = true;
    wipe();
    assertRefused("cannot be stored");
  }

  @Test
  void refusesBackupThatLacksUsers() throws Exception {
    start(1);
    damage(2, "hole, new users", NonKeyState.Origin.FILES);
    assertRefused("changes of users");
  }

  /** The database has revision 3. */
  @ParameterizedTest
  @CsvSource({"3,none,false,true", "3,torn,true,true", "3,torn,false,false", "2,torn,true,false"})
  void takesSalvageWithoutBackupOnlyIfItReachesTheEnd(
      long salvaged, String flaws, boolean databaseIsReadable, boolean taken) throws Exception {
    startWithoutBackup(1);
    events.write();
    starting.readsDamagedDatabase = databaseIsReadable;
    damage(salvaged, flaws, NonKeyState.Origin.FILES);
    if (taken) {
      assertThat(boot()).isEqualTo(RESTORE);
    } else {
      assertRefused("no recent backup");
    }
  }

  @Test
  void refusesSalvageThatShowsOtherVoters() throws Exception {
    startWithoutBackup(3);
    damage(2, "none", NonKeyState.Origin.LAST_STATE);
    assertRefused("the only member");
  }

  @Test
  void countsNamelessLearnerAsVoter() throws Exception {
    start(1);
    cluster.addMember(99, "b1", true);
    restart();
    wipe();
    assertRefused("the cluster has other members");
  }

  @Test
  void refusesFencedFiles() throws Exception {
    start(1);
    cluster.fenced = true;
    starting.readsDamagedDatabase = true;
    corrupt();
    assertRefused("CORRUPT alarm");
  }

  @Test
  void refusesClusterThatBackupShowsFenced() throws Exception {
    start(1);
    cluster.fenced = true;
    events.backUp(cluster, EventSequence.NO_KILL);
    wipe();
    assertRefused("a migration has fenced the cluster");
    assertThat(told("step")).isEmpty();
  }

  /** The cluster's id is known from the last start, or from the damaged files. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusesKnownClusterThatHasMoved(boolean wiped) throws Exception {
    start(1);
    restart();
    new Successions(Repository.open(world.bucket))
        .recordMove(cluster.id, 0xb0, 2, simulation.now());
    if (wiped) {
      wipe();
    } else {
      damage(2, "none", NonKeyState.Origin.LAST_STATE);
    }

    assertRefused("a later recovery or migration");
  }

  @Test
  void refusesClusterThatMovesDuringRestore() throws Exception {
    start(1);
    wipe();
    interruptRepairAt("RESTORE");
    atStep.put(
        "REPLACE",
        () ->
            new Successions(Repository.open(world.bucket))
                .recordMove(cluster.id, 0xb0, 2, simulation.now()));
    assertRefused("a later recovery or migration");
    assertThat(machine.copiesOnDisk()).as("staged data").isEmpty();
  }

  @Test
  void refusesBackupThatGrowsDuringRestore() throws Exception {
    start(1);
    wipe();
    atStep.put("REPLACE", this::appendWrite);
    assertRefused("still growing");
  }

  @Test
  void refusesIfMemberStartsDuringRestore() throws Exception {
    start(1);
    corrupt();
    atStep.put(
        "REPLACE",
        () -> {
          data().orElseThrow().corrupt = false;
          machine.start();
        });
    assertRefused("a member is running");
  }

  @Test
  void refusesBackupOfAnotherMember() throws Exception {
    start(1);
    stop(0);
    machine = world.machine("b1");
    starting = new SimulatedStart(world, machine);
    assertRefused("the backup of another member");
  }

  @Test
  void refusesBackupFromBeforeLastRepair() throws Exception {
    start(1);
    wipe();
    boot();
    wipe();
    assertRefused("never backed up");
  }

  @Test
  void recordsRestoreInRepository() throws Exception {
    start(1);
    wipe();
    boot();
    ModelCluster restored = data().orElseThrow().cluster;
    Repository repository = Repository.open(world.bucket);
    Lineage old = new Lineage(cluster.id, 1);
    assertThat(new Successions(repository).replacedBy(restored.id)).contains(old);
    assertThat(new RepositorySource(repository, old).usedRevisions().highest())
        .isGreaterThanOrEqualTo(restored.committed.revision());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesUnstoredOutageJournalUnlessSalvageHasItsWrites(boolean salvaged) throws Exception {
    start(1);
    events.write();
    new SimulatedOutage(machine, new Lineage(cluster.id, 1), cluster.committed)
        .writeJournal(Repository.open(world.bucket), events.agent);
    bucketIsReadOnly = true;
    if (salvaged) {
      damage(2, "torn", NonKeyState.Origin.FILES);
      assertRefused("cannot be stored");
      damage(3, "none", NonKeyState.Origin.LAST_STATE);
      assertThat(boot()).isEqualTo(RESTORE);
    } else {
      wipe();
      assertRefused("cannot be stored");
    }
  }

  @ParameterizedTest
  @CsvSource({"true,false,true", "false,false,false", "true,true,false"})
  void namesV2KeysOfBackupUnlessFilesShowNone(boolean noted, boolean salvaged, boolean named)
      throws Exception {
    start(1);
    new V2Note(noted)
        .record(
            new RepositorySource(Repository.open(world.bucket), new Lineage(cluster.id, 1))
                .notes());
    if (salvaged) {
      damage(2, "none", NonKeyState.Origin.LAST_STATE);
    } else {
      wipe();
    }
    assertThat(repair().detail().contains("v2 keys")).isEqualTo(named);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void takesPeerUrlFromSettingsOrElseFromBackup(boolean configured) throws Exception {
    start(1);
    if (configured) {
      restart();
    }
    wipe();
    starting.configured = List.of();
    machine.peerUrls = configured ? List.of("http://new:2380") : List.of();
    assertThat(boot()).isEqualTo(RESTORE);
    SimulatedProcess process = simulation.newProcess("test");
    try (StateDirectory state =
        StateDirectory.open(machine.seenBy(process), process, Duration.ZERO)) {
      assertThat(state.journal().orElseThrow().plan().members().get(0).peerUrls())
          .containsExactly(SimulatedMachine.peerUrl(configured ? "new" : machine.name));
    }
  }

  @Test
  void restoresMemberThatHasNamedLearner() throws Exception {
    start(1);
    cluster.members.put(
        99L,
        new MemberList.Entry("63", "b1", List.of(SimulatedMachine.peerUrl("b1")), List.of(), true));
    backUp();
    wipe();
    world
        .machine("b1")
        .write(world.machine("b1").dataDirectory(), new Copy(cluster, 99, cluster.committed));
    world.machine("b1").start();
    assertThat(boot()).isEqualTo(RESTORE);
  }

  @Test
  void restoresRecoveredClusterOnNewMachine() throws Exception {
    start(1);
    wipe();
    boot();
    backUp();
    machine.replace();
    assertThat(boot()).isEqualTo(RESTORE);
  }

  @Test
  void forgetsEarlierRejoin() throws Exception {
    start(3);
    wipe();
    boot();
    stop(1);
    stop(2);
    cluster.members.keySet().retainAll(List.of(data().orElseThrow().memberId));
    restart();
    backUp();
    wipe();
    assertThat(boot()).isEqualTo(RESTORE);
    assertThat(rejoinJournal()).isEmpty();
  }

  @Test
  void refusesBackupWithGapBeforeItsEnd() throws Exception {
    start(1);
    List<String> before = objects();
    appendWrite();
    List<String> gap = objects();
    gap.removeAll(before);
    appendWrite();
    gap.forEach(world.bucket::delete);
    damage(2, "none", NonKeyState.Origin.LAST_STATE);
    assertRefused("revision 4 of lineage 00000000000000a0-1 cannot be restored");
  }

  /** The log ends after the chosen point if it grows between two particular listings. */
  @Test
  void refusesPointThatIsBehindEndOfLog() throws Exception {
    for (int listing = 1; told("failing").isEmpty(); listing++) {
      start(1);
      damage(2, "none", NonKeyState.Origin.LAST_STATE);
      appendWriteBeforeListing(listing);
      try {
        assertThat(repair().detail()).contains("revision 3 of the backup");
      } catch (LodestoneException e) {
        assertThat(e).hasMessageContaining("the end of the backup is damaged");
      }
    }
  }

  @Test
  void salvagesWithoutConsultingAbsentBackup() throws Exception {
    startWithoutBackup(1);
    damage(2, "v2 unknown", NonKeyState.Origin.LAST_STATE);
    assertThat(repair().detail()).contains("If the cluster had v2 keys");
    assertThat(told("warning cannot record the recovery")).isEmpty();
  }

  @Test
  void restoresFromReadOnlyBucketWithWarnings() throws Exception {
    start(1);
    wipe();
    bucketIsReadOnly = true;
    assertThat(repair().detail()).contains("2 of the backup").doesNotContain("Its old data");
    assertThat(told("warning cannot record the recovery")).hasSize(1);
    assertThat(told("warning cannot record the repair")).hasSize(1);
  }

  @Test
  void opensOnlyRepositoryAndOnlyOnce() throws Exception {
    startWithoutBackup(1);
    Machine host = machine.seenBy(simulation.newProcess("repair"));
    RepairListener silent = new RepairListener() {};
    try (RepairBackup repository = new RepairBackup(this::backup, host, silent);
        RepairBackup survivor = new RepairBackup(RecoverySource::survivor, host, silent)) {
      RecoverySource first = repository.source();
      assertThat(repository.source()).isSameAs(first);
      assertThatThrownBy(survivor::newest).hasMessageContaining("no repository is configured");
    }
  }

  private void appendWriteBeforeListing(int ordinal) {
    world.witness =
        new SimulatedWorld.Witness() {
          private int listings;

          @Override
          public void listingBucket() {
            if (++listings == ordinal) {
              assertDoesNotThrow(RestoreGuardsTest.this::appendWrite);
            }
          }
        };
  }

  private void appendWrite() throws IOException, InterruptedException {
    cluster.write(world.nextNumber());
    events.agent.backUp(
        Repository.open(world.bucket), cluster, SimulatedAgent.settingsOf(events.site()), false);
  }

  private List<String> objects() {
    List<String> names = new ArrayList<>();
    world.bucket.list("", "").forEachRemaining(object -> names.add(object.name()));
    return names;
  }
}
