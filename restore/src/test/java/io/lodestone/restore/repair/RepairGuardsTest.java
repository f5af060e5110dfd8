package io.lodestone.restore.repair;

import static io.lodestone.restore.repair.RepairDecision.FIRST_START;
import static io.lodestone.restore.repair.RepairDecision.REJOIN;
import static io.lodestone.restore.repair.RepairDecision.RESTORE;
import static io.lodestone.restore.repair.RepairDecision.START;
import static io.lodestone.restore.repair.RepairDecision.START_EMPTY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.recover.ModelCluster.Copy;
import io.lodestone.restore.recover.SimulatedMachine;
import io.lodestone.restore.recover.SimulatedOperator.Choice;
import io.lodestone.restore.recover.SimulatedStart;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.swap.DataSwap;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The conditions under which a member starts, starts empty, or is repaired at all. */
final class RepairGuardsTest extends RepairFixture {
  private static final String MARKER = "/var/lib/etcd/" + RepairDecision.EMPTY_MARKER;
  private static final String JOURNAL = StateDirectory.PATH + "/repair-etcd.service.json";

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void startsNewClusterEmpty(int size) throws Exception {
    startWithoutBackup(size);
    starting.configured = events.site();
    for (SimulatedMachine one : events.site()) {
      one.replace();
    }
    assertThat(boot()).isEqualTo(FIRST_START);
    assertThat(boot()).isEqualTo(FIRST_START);
  }

  @Test
  void refusesEmptyStartWhileBucketIsAway() throws Exception {
    start(1);
    wipe();
    bucketIsAway = true;
    assertRefused("the backup cannot be used");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesEmptyStartOfMemberThatHadData(boolean seenRunning) throws Exception {
    startWithoutBackup(1);
    if (!seenRunning) {
      stop(0);
    }
    boot();
    wipe();
    assertRefused("the member had data");
  }

  @Test
  void refusesEmptyStartAfterInterruptedRepair() throws Exception {
    startWithoutBackup(3);
    starting.configured = events.site();
    wipe();
    interruptRepairAt("REMOVE");
    stop(1);
    stop(2);
    assertRefused("none that can be reached has a leader");
  }

  @Test
  void refusesEmptyStartOfMemberThatOthersKnow() throws Exception {
    startWithoutBackup(3);
    starting.configured = events.site();
    wipe();
    stop(1);
    assertRefused("none that can be reached has a leader");
  }

  @Test
  void usesEmptyMarkerOnceAndNeverRestoresEarlierBackup() throws Exception {
    start(1);
    restart();
    wipe();
    simulation.runFor(Duration.ofMinutes(1));
    write(MARKER, "");
    assertThat(boot()).isEqualTo(START_EMPTY);
    assertRefused("never backed up");
  }

  @Test
  void ignoresEmptyMarkerBesideData() throws Exception {
    start(3);
    write(MARKER, "");
    corrupt();
    assertThat(boot()).isEqualTo(REJOIN);
    write(MARKER, "");
    restart();
    wipe();
    assertThat(boot()).isEqualTo(REJOIN);
  }

  @Test
  void leavesRunningMemberUnchecked() throws Exception {
    start(1);
    restart();
    starting.checkedSince.clear();
    assertThat(boot()).isEqualTo(START);
    assertThat(starting.checkedSince).isEmpty();
    assertThat(site().journal().seen().orElseThrow().clusterId()).isEqualTo(cluster.id);
  }

  @Test
  void refusesMemberThatRunsOnDeletedFiles() throws Exception {
    startWithoutBackup(1);
    machine.disk.lose();
    assertRefused("a member is running");
  }

  @Test
  void refusesForcedNewCluster() throws Exception {
    start(1);
    wipe();
    starting.forcesNewCluster = true;
    assertRefused("force-new-cluster");
  }

  @Test
  void refusesWithoutRoom() throws Exception {
    start(3);
    wipe();
    starting.hasRoom = false;
    assertRefused("the volume is full");
  }

  @ParameterizedTest
  @ValueSource(strings = {"with data", "for the first time", "with the marker"})
  void refusesUnmountedVolume(String lastStart) throws Exception {
    startWithoutBackup(1);
    mountDataVolume();
    stop(0);
    if (!lastStart.equals("with data")) {
      wipe();
    }
    if (lastStart.equals("with the marker")) {
      write(MARKER, "");
    }
    boot();
    wipe();
    write("/proc/self/mountinfo", "");
    assertRefused("was on the volume at /var/lib/etcd");
  }

  @Test
  void refusesChangedDataDirectory() throws Exception {
    start(1);
    restart();
    wipe();
    write(JOURNAL, Files.readString(machine.disk.path(JOURNAL)).replace("/var/lib/etcd", "/data"));
    assertRefused("the member's data were in /data");
  }

  @Test
  void refusesContainerWithoutVolume() throws Exception {
    start(1);
    machine.isContainer = true;
    wipe();
    assertRefused("is not on a volume");
    mountDataVolume();
    assertThat(boot()).isEqualTo(RESTORE);
    assertThat(Files.exists(machine.disk.path(StateDirectory.PATH))).isFalse();
  }

  @Test
  void leavesNewContainersVolumeEmpty() throws Exception {
    startWithoutBackup(1);
    machine.isContainer = true;
    wipe();
    mountDataVolume();
    assertThat(boot()).isEqualTo(FIRST_START);
    assertThat(machine.disk.path("/var/lib/etcd")).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void checksContainerFullyAtEachStart(boolean isContainer) throws Exception {
    start(1);
    machine.isContainer = isContainer;
    long applied = data().orElseThrow().index;
    restart();
    restart();
    assertThat(starting.checkedSince).containsExactly(0L, isContainer ? 0L : applied);
  }

  @Test
  void startsButNeverRepairsWithDamagedJournal() throws Exception {
    start(1);
    write(JOURNAL, "{");
    restart();
    boot();
    assertThat(told("warning")).hasSize(2);
    wipe();
    assertRefused("is damaged");
  }

  @ParameterizedTest
  @CsvSource({"1,RECOVER_BY_HAND", "3,REJOIN"})
  void limitsRepairsPerDay(int size, RecoveryRemedy remedy) throws Exception {
    start(size);
    for (int repair = 0; repair < RepairDecision.LIMIT; repair++) {
      wipe();
      boot();
      backUp();
    }
    wipe();
    assertThat(assertRefused("within a day").remedies()).containsExactly(remedy);
    simulation.runFor(Duration.ofDays(1));
    assertThat(boot()).isIn(RESTORE, REJOIN);
  }

  @Test
  void limitsCopiesOfOldData() throws Exception {
    start(3);
    for (int repair = 0; repair < RepairDecision.LIMIT; repair++) {
      corrupt();
      boot();
      simulation.runFor(Duration.ofDays(1));
    }
    corrupt();
    assertRefused("copies of old data");
  }

  @Test
  void refusesDataThatUndoHasPutBack() throws Exception {
    start(1);
    restart();
    corrupt();
    boot();
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(events.operator.undo(events.locally(machine, 0))).isEmpty();
    assertRefused("an undo has put these data back");

    simulation.runFor(Duration.ofMinutes(1));
    data().orElseThrow().corrupt = false;
    restart();
    simulation.runFor(Duration.ofMinutes(5));
    backUp();
    corrupt();
    assertThat(boot()).isEqualTo(RESTORE);
  }

  @Test
  void refusesWhileRecoveryIsUnfinished() throws Exception {
    start(1);
    corrupt();
    for (int step = 1;
        !StateDirectory.isChanging(machine.seenBy(simulation.newProcess("test")));
        step++) {
      assertThat(step).isLessThan(100);
      assertThat(
              events.operator.recover(
                  events.locally(machine, step), new Choice(Optional.empty(), false, false)))
          .isEmpty();
    }
    assertRefused("a recovery is in progress");
    assertThat(told("failing")).singleElement().asString().contains("a recovery is in progress");
  }

  @Test
  void backsOffAndReportsOnceWhileLockIsHeld() throws Exception {
    start(1);
    wipe();
    SimulatedProcess other = simulation.newProcess("recover");
    StateDirectory lock = StateDirectory.open(machine.seenBy(other), other, Duration.ZERO);
    try (lock) {
      for (int attempt = 0; attempt < 5; attempt++) {
        assertRefused("another recovery is running");
      }
      assertRefused("the next attempt is at");
    }
    assertThat(told("failing")).singleElement().asString().contains("another recovery is running");

    simulation.runFor(Duration.ofMinutes(1));
    assertThat(boot()).isEqualTo(RESTORE);
  }

  @Test
  void reportsInterruptedRepairAtNextStart() throws Exception {
    start(3);
    restart();
    wipe();
    interruptRepairAt("REPORT");
    starting.checkedSince.clear();
    bucketIsAway = true;
    assertThat(boot()).isEqualTo(START);
    restart();
    assertThat(starting.checkedSince).startsWith(0L);
    assertThat(told("repaired")).hasSize(1);
    assertThat(told("unrecorded")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void backsOffAfterCostlyRefusals(int size) throws Exception {
    start(size);
    wipe();
    long version = world.bucketVersion;
    for (int attempt = 0; attempt < 2; attempt++) {
      atStep.put(
          size == 1 ? "RESTORE" : "COMPARE",
          () -> {
            throw new LodestoneException("it differs", "look");
          });
      assertRefused("it differs");
      assertThat(told("failing")).hasSize(1);
    }
    assertThat(assertRefused("it differs; the next attempt is at").hint()).isEqualTo("look");
    assertThat(told("failing")).hasSize(1);
    assertThat(world.bucketVersion).as("a note for status").isGreaterThan(version);

    simulation.runFor(Duration.ofMinutes(1));
    boot();
    assertThat(site().refusals().read()).isEmpty();
  }

  @Test
  void backsOffAfterInterruptionsUntilPersonDecides() throws Exception {
    start(1);
    wipe();
    for (int attempt = 0; attempt < 5; attempt++) {
      interruptRepairAt("RESTORE");
    }
    assertRefused("interrupted several times");
    assertThat(told("failing")).hasSize(1);
    write(MARKER, "");
    assertThat(boot()).isEqualTo(START_EMPTY);
  }

  private void killRepairWithOldDataAside() throws Exception {
    for (int step = 1; step < 300; step++) {
      start(3);
      mountDataVolume();
      restart();
      corrupt();
      assertThat(events.operator.startWithRepair(events.locally(machine, step))).isEmpty();
      if (data().isEmpty()) {
        return;
      }
    }
    throw new AssertionError("no kill has interrupted the swap");
  }

  @Test
  void takesInterruptedSwapBackAlthoughRemainingFilesLookSound() throws Exception {
    killRepairWithOldDataAside();
    write("/proc/self/mountinfo", "");
    assertRefused("was on the volume");
    mountDataVolume();
    starting.nextChecks.add(new SimulatedStart(world, member(1)).condition());
    Optional<StartHistory> starts = site().starts().read();
    assertThat(repair().detail()).contains("because damaged");
    assertThat(site().starts().read()).isEqualTo(starts);
  }

  @Test
  void keepsDataThatPersonHasPutIntoInterruptedSwap() throws Exception {
    killRepairWithOldDataAside();
    machine.write(machine.dataDirectory(), new Copy(cluster, 99, cluster.committed));
    assertThat(repair().action()).isEqualTo(START);
    assertThat(told("blocked")).isEmpty();
    corrupt();
    assertThat(boot()).as("the abandoned swap blocks no later repair").isEqualTo(REJOIN);
  }

  @Test
  void refusesOnlyWhileAnotherSwapIsHalfDone() throws Exception {
    start(3);
    corrupt();
    Copy damaged = data().orElseThrow();
    DataReplacement swap =
        DataReplacement.of(
            machine.seenBy(simulation.newProcess("operator")),
            machine.installation(),
            DataSwap.PREFIX + "other",
            Optional.empty());
    swap.stage(Optional.empty(), staged -> machine.write(staged, damaged));
    Files.move(
        machine.disk.path("/var/lib/etcd/member"),
        Files.createDirectories(
                machine.disk.path("/var/lib/etcd/" + DataReplacement.oldData("other")))
            .resolve("member"));
    assertRefused("an unfinished recovery");
    swap.install();
    assertThat(boot()).isEqualTo(REJOIN);
  }

  @Test
  void ignoresOldDataThatEarlierReleaseHasSetAside() throws Exception {
    start(3);
    wipe();
    write("/var/lib/etcd/" + DataSwap.PREFIX + "other/old/member/snap/db", "");
    assertThat(boot()).isEqualTo(REJOIN);
  }

  @Test
  void leavesDataThatAreSoundAtSecondCheck() throws Exception {
    start(3);
    restart();
    events.write();
    stop(0);
    starting.nextChecks.add(starting.condition().asDamaged("being copied"));
    assertThat(boot()).isEqualTo(START);
    assertThat(site().journal().seen().orElseThrow().revision()).isEqualTo(3);
  }

  @Test
  void acceptsChangedDirectoryOfMemberThatNeverHadData() throws Exception {
    startWithoutBackup(1);
    wipe();
    boot();
    write(JOURNAL, Files.readString(machine.disk.path(JOURNAL)).replace("/var/lib/etcd", "/data"));
    assertThat(boot()).isEqualTo(FIRST_START);
  }

  @Test
  void startsEmptyBesideFounderThatAwaitsIt() throws Exception {
    startWithoutBackup(3);
    starting.configured = events.site();
    wipe();
    stop(1);
    cluster.addUnstartedVoter(machine.lastWritten().memberId, machine.name);
    assertThat(boot()).isEqualTo(FIRST_START);
  }

  @Test
  void neverTakesAbsentRepositoryFolderForEmptyRepository(@TempDir Path folder) throws Exception {
    startWithoutBackup(1);
    wipe();
    world.bucketAddress = Files.createFile(folder.resolve("file")).toString();
    assertThat(assertRefused("is not a readable folder").hint()).startsWith("mount it");
    world.bucketAddress = folder.toString();
    write("/etc/fstab", "/dev/b " + folder + " ext4\n");
    assertRefused("is not mounted");
    write("/etc/fstab", "");
    assertThat(boot()).isEqualTo(FIRST_START);
  }

  @Test
  void startsOnSoundDataIfNothingCanBeRecorded() throws Exception {
    start(1);
    stop(0);
    machine.disk.failWrites(true);
    assertThat(repair().action()).isEqualTo(START);
    assertThat(told("warning cannot count")).hasSize(1);
  }

  @Test
  void reportsFailureOfDisk() throws Exception {
    start(1);
    wipe();
    atStep.put("RESTORE", () -> machine.disk.failWrites(true));
    assertThrows(IOException.class, this::repair);
    assertThat(told("failing")).hasSize(1);
    assertThat(told("warning cannot record the attempt")).isNotEmpty();
  }

  @Test
  void repeatsReportOnlyAfterStartOrDay() throws Exception {
    start(3);
    starting.hasRoom = false;
    corrupt();
    assertRefused("full");
    refuseAfterReboot(Duration.ofMinutes(1), 1);
    refuseAfterReboot(Duration.ofDays(1), 2);
    data().orElseThrow().corrupt = false;
    restart();
    corrupt();
    refuseAfterReboot(Duration.ofMinutes(1), 3);
  }

  private void refuseAfterReboot(Duration pause, int reports) throws IOException {
    simulation.runFor(pause);
    Files.deleteIfExists(site().refusals().path());
    assertRefused("full");
    assertThat(told("failing")).hasSize(reports);
  }
}
