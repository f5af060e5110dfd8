package io.lodestone.restore.repair;

import static io.lodestone.restore.repair.RepairDecision.REJOIN;
import static io.lodestone.restore.repair.RepairDecision.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.recover.ModelData;
import io.lodestone.restore.recover.SimulatedMachine;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The conditions under which an automatic repair changes a cluster's members. */
final class RejoinGuardsTest extends RepairFixture {
  private long ownId() {
    return machine.lastWritten().memberId;
  }

  @Test
  void refusesFencedCluster() throws Exception {
    start(3);
    wipe();
    cluster.fenced = true;
    assertRefused("CORRUPT alarm");
  }

  @Test
  void waitsForAbsentVoterOnlyOnOlderEtcd() throws Exception {
    start(5);
    wipe();
    stop(4);
    world.addsWhileVoterIsDown = false;
    assertRefused("adds no member while a voter is down");
    world.addsWhileVoterIsDown = true;
    assertThat(boot()).isEqualTo(REJOIN);
  }

  @Test
  void refusesIfVoterStopsDuringComparison() throws Exception {
    start(5);
    wipe();
    atStep.put("COMPARE", () -> stop(4));
    assertRefused("members have just changed");
  }

  @Test
  void refusesIfMemberStartsDuringComparison() throws Exception {
    start(3);
    corrupt();
    atStep.put(
        "COMPARE",
        () -> {
          data().orElseThrow().corrupt = false;
          machine.start();
        });
    assertRefused("a member is running");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesAnotherCluster(boolean knownFromJournal) throws Exception {
    start(3);
    if (knownFromJournal) {
      restart();
      wipe();
    } else {
      corrupt();
    }
    world
        .found(0xbad, List.of(member(1), member(2)), cluster.committed)
        .addMember(99, machine.name, false);
    world.settle();
    assertRefused("the others belong to bad");
  }

  @Test
  void refusesClusterThatHasLostRevisions() throws Exception {
    start(3);
    restart();
    cluster.committed = ModelData.EMPTY;
    wipe();
    assertRefused("the others have only 1");
  }

  @ParameterizedTest
  @CsvSource({"false,REJOIN", "true,REJOIN_POD"})
  void leavesRemovedMemberOut(boolean isContainer, RecoveryRemedy remedy) throws Exception {
    start(3);
    machine.isContainer = isContainer;
    mountDataVolume();
    wipe();
    cluster.members.remove(ownId());
    assertThat(assertRefused("no voter at this member's address").remedies())
        .containsExactly(remedy);
  }

  @Test
  void neverTurnsLearnerIntoVoter() throws Exception {
    start(3);
    wipe();
    cluster.addMember(ownId(), machine.name, true);
    assertRefused("no voter at this member's address");
  }

  @Test
  void neverAddsVoterToLoneMember() throws Exception {
    start(3);
    wipe();
    interruptRepairAt("REMOVE");
    stop(2);
    cluster.members.keySet().retainAll(List.of(member(1).lastWritten().memberId));
    world.settle();
    assertRefused("only one other voter");
  }

  @ParameterizedTest
  @CsvSource({
    "false,true,false,FIRST_START",
    "true,true,false,REJOIN",
    "false,false,false,REJOIN",
    "false,true,true,REJOIN"
  })
  void startsEmptyOnlyAsMemberThatWasJustAdded(
      boolean hasRun, boolean joins, boolean hasFiles, RepairDecision expected) throws Exception {
    start(3);
    starting.joinsExistingCluster = joins;
    if (hasFiles) {
      corrupt();
    } else {
      wipe();
    }
    if (!hasRun) {
      cluster.addUnstartedVoter(ownId(), machine.name);
    }
    assertThat(boot()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"false,FIRST_START,0", "true,REJOIN,1"})
  void reportsEmptyPodAsRepairedOnlyIfItHasRun(boolean hasRun, RepairDecision expected, int reports)
      throws Exception {
    start(3);
    machine.isContainer = true;
    mountDataVolume();
    wipe();
    if (!hasRun) {
      cluster.addUnstartedVoter(ownId(), machine.name);
    }

    assertThat(boot()).isEqualTo(expected);
    restart();
    assertThat(cluster.members).hasSize(3).containsKey(ownId());
    assertThat(told("repaired")).hasSize(reports);
    assertThat(site().journal().repairs()).hasSize(reports);
  }

  @Test
  void repeatsRejoinThatWasInterruptedAfterAddingMember() throws Exception {
    start(3);
    starting.joinsExistingCluster = true;
    wipe();
    interruptRepairAt("REPLACE");
    assertThat(boot()).isEqualTo(REJOIN);
  }

  private void startWithLostEntries() throws Exception {
    start(3);
    Runnable rollBack = data().orElseThrow().checkpoint();
    events.write();
    stop(0);
    rollBack.run();
    assertThat(boot()).isEqualTo(START);
  }

  @Test
  void asksLeaderAgainIfNoRejoinHasBegun() throws Exception {
    startWithLostEntries();
    starting.hasRoom = false;
    assertRefused("the volume is full");
    stop(1);
    assertThat(repair().action()).isEqualTo(START);
  }

  @Test
  void reportsDamagedFilesBeforeLostEntries() throws Exception {
    startWithLostEntries();
    starting.nextChecks.add(starting.condition());
    starting.nextChecks.add(starting.condition().asDamaged("a page is torn"));
    assertThat(repair().detail()).contains("because a page is torn");
  }

  @Test
  void rejoinsMemberThatLostEntriesDespiteInterruption() throws Exception {
    startWithLostEntries();
    interruptRepairAt("REPLACE");
    assertThat(boot()).isEqualTo(REJOIN);
    assertThat(machine.joined).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1,RECOVER_BY_HAND", "3,REJOIN"})
  void failsOnlyOnceIfEtcdCrashesForUnknownReason(int size, RecoveryRemedy remedy)
      throws Exception {
    start(size);
    data().orElseThrow().crashesAtStart = true;
    for (int start = 0; start < 3; start++) {
      restart();
    }
    assertThat(assertRefused("no progress").remedies()).containsExactly(remedy);
    for (int start = 0; start < 3; start++) {
      restart();
    }
    assertThat(told("failing")).hasSize(1);
    assertThat(told("warning"))
        .hasSize(4)
        .allMatch(
            text ->
                text.contains("journalctl")
                    && text.contains(size == 1 ? "data, recover" : "data, rejoin"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neverBlocksSoundMemberWithoutQuorum(boolean othersFormNewCluster) throws Exception {
    start(5);
    stop(0);
    stop(1);
    stop(2);
    stop(3);
    if (othersFormNewCluster) {
      world.found(0xbad, List.of(member(1)), ModelData.EMPTY);
    }
    for (int start = 0; start < 7; start++) {
      restart();
    }
    assertThat(told("failing"))
        .singleElement()
        .asString()
        .contains("reconnect them", "RECOVER_BY_HAND");
  }

  @Test
  void neverBlocksMemberThatHasNotOpenedItsData() throws Exception {
    start(3);
    stop(0);
    for (int start = 0; start < 7; start++) {
      assertThat(repair().action()).isEqualTo(START);
    }
    assertThat(told("failing"))
        .singleElement()
        .asString()
        .contains("check its flags")
        .endsWith("[]");
  }

  @Test
  void neverCountsStartsThatMadeProgress() throws Exception {
    start(3);
    for (int start = 0; start < 7; start++) {
      restart();
    }
    assertThat(told).isEmpty();
  }

  @Test
  void rejoinsAtOnceIfDatabaseIsAheadOfShortenedLog() throws Exception {
    start(3);
    stop(0);
    long applied = data().orElseThrow().index--;
    starting.nextChecks.add(
        new DataCondition(
            DataCondition.State.SOUND,
            "sound",
            new ClusterId(cluster.id),
            applied,
            2,
            cluster.memberRows(),
            false,
            ownId(),
            applied - 1));
    assertThat(boot()).isEqualTo(REJOIN);
  }

  @Test
  void neverBlocksLearnerWhoseOnlyVoterIsDown() throws Exception {
    start(2);
    stop(1);
    cluster.members.put(
        ownId(),
        new MemberList.Entry(
            Long.toHexString(ownId()), machine.name, machine.peerUrls, List.of(), true));
    for (int start = 0; start < 5; start++) {
      restart();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void continuesRejoinThatHasOnlyRemovedMember(boolean isContainer) throws Exception {
    start(3);
    machine.isContainer = isContainer;
    mountDataVolume();
    wipe();
    interruptRepairAt("REMOVE");
    cluster.members.remove(ownId());
    assertThat(boot()).isEqualTo(REJOIN);
    assertThat(rejoinJournal().isPresent()).isEqualTo(!isContainer);
  }

  @Test
  void neverReplacesMemberOfSameNameAtAnotherAddress() throws Exception {
    start(3);
    wipe();
    machine.peerUrls = List.of(SimulatedMachine.peerUrl("b1"));
    assertRefused("no voter at this member's address");
  }

  @ParameterizedTest
  @ValueSource(strings = {"own entry", "serving voters", "absent voters"})
  void refusesAnyChangeDuringComparison(String changed) throws Exception {
    start(5);
    wipe();
    stop(4);
    atStep.put(
        "COMPARE",
        () -> {
          switch (changed) {
            case "own entry" -> cluster.addUnstartedVoter(ownId(), machine.name);
            case "serving voters" -> {
              member(4).start();
              stop(3);
            }
            default -> cluster.members.remove(member(4).lastWritten().memberId);
          }
        });
    assertRefused("members have just changed");
  }
}
