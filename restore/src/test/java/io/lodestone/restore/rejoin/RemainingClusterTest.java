package io.lodestone.restore.rejoin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.recover.ModelData;
import io.lodestone.restore.recover.SimulatedMachine;
import io.lodestone.restore.recover.SimulatedMember;
import io.lodestone.restore.repair.RepairFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The conditions that a rejoin by hand puts on the other members. */
final class RemainingClusterTest extends RepairFixture {

  private RemainingCluster find(String... named) throws Exception {
    world.settle();
    return RemainingCluster.find(
        machine.installation(),
        new SimulatedMember(world, machine, simulation.newProcess("rejoin")),
        List.of(named).stream().map(SimulatedMachine::clientUrl).toList(),
        cluster.memberList(),
        HostMap.NONE);
  }

  @Test
  void needsAllOtherVotersToHaveLeader() throws Exception {
    startWithoutBackup(5);
    stop(4);
    assertThatThrownBy(this::find).hasMessageContaining("needs all other voters");
    member(4).start();
    assertThat(find().voters()).hasSize(4);
    stop(4);
    world.found(0xbad, List.of(member(4), world.machine("b1")), ModelData.EMPTY);
    world.machine("b1").stop();
    stop(3);
    assertThatThrownBy(this::find).hasMessageContaining("the rest are no quorum");
  }

  @Test
  void needsLeader() throws Exception {
    startWithoutBackup(3);
    stop(0);
    stop(1);
    assertThatThrownBy(this::find).hasMessageContaining("no other member that has a leader");
  }

  @Test
  void replacesOneOfTwoMembersOnlyIfItIsLearner() throws Exception {
    startWithoutBackup(2);
    assertThatThrownBy(this::find).hasMessageContaining("would lose its quorum");
    cluster.addMember(machine.lastWritten().memberId, machine.name, true);
    assertThat(find().voters()).hasSize(1);
  }

  @Test
  void refusesSecondLearner() throws Exception {
    startWithoutBackup(3);
    cluster.addMember(member(1).lastWritten().memberId, "a2", true);
    assertThatThrownBy(this::find).hasMessageContaining("is a learner");
    assertThatThrownBy(() -> find("a2")).hasMessageContaining("does not list its members");
  }

  @Test
  void refusesVoterInAnotherCluster() throws Exception {
    startWithoutBackup(3);
    world.found(0xbad, List.of(member(2)), ModelData.EMPTY);
    assertThatThrownBy(this::find).hasMessageContaining("different clusters");
    assertThatThrownBy(() -> find("a2")).hasMessageContaining("does not serve this cluster");
  }

  @Test
  void ignoresOwnMemberThatLeadsAnotherCluster() throws Exception {
    startWithoutBackup(3);
    world.found(0xbad, List.of(machine), ModelData.EMPTY);
    assertThat(find("a1").id()).hasToString("a0");
    world.found(0xbad, List.of(machine, world.machine("b1")), ModelData.EMPTY);
    assertThat(find().id()).hasToString("a0");
  }

  @Test
  void replacesMemberOfSameNameOnlyIfItHasStopped() throws Exception {
    startWithoutBackup(3);
    long id = machine.lastWritten().memberId;
    MemberList.Entry old =
        new MemberList.Entry(
            Long.toHexString(id),
            machine.name,
            machine.peerUrls,
            List.of(SimulatedMachine.sharedUrl(machine.name)),
            false);
    cluster.members.put(id, old);
    machine.peerUrls = List.of(SimulatedMachine.peerUrl("b1"));
    assertThatThrownBy(this::find).hasMessageContaining("still runs");
    stop(0);
    assertThat(find().own()).contains(old);
  }
}
