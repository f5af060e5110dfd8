package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.repository.MemberList;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.recover.PeerStatus.State;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a recovery relies on in a member, in a cluster of three that has taken one write. */
abstract class MemberContract {
  private static final long START = 2_000_000_000L;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<LocalMember> members = new ArrayList<>();
  private final List<Installation> installations = new ArrayList<>();

  /** Starts the cluster, and writes revision 2. */
  abstract List<Machine> startCluster() throws Exception;

  abstract Environment environment();

  List<Machine> machines;

  @BeforeEach
  void findMembers() throws Exception {
    machines = startCluster();
    for (Machine machine : machines) {
      LocalMember member = environment().memberOn(machine, machine.resolve("/state"));
      RecoveryHost.Setup setup =
          new RecoveryHost.Setup(Optional.empty(), List.of(), MemberLogin.NONE);
      installations.add(member.find(setup, Optional.empty(), Optional.empty()).installation());
      members.add(member);
      eventually(
          () -> assertThat(member.peers().askOwnMember().map(PeerStatus::revision)).contains(2L));
    }
  }

  @AfterEach
  void stopMembers() throws Exception {
    for (int i = 0; i < members.size(); i++) {
      stop(i);
      members.get(i).close();
    }
  }

  static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).pollInSameThread().pollDelay(Duration.ZERO).untilAsserted(assertion);
  }

  private void stop(int index) throws Exception {
    members.get(index).stop(installations.get(index));
  }

  private PeerStatus status(int index) {
    return members.get(index).peers().askOwnMember().orElseThrow();
  }

  private DataPlace data(int index) {
    return DataPlace.inUse(machines.get(index), installations.get(index));
  }

  private DataReplacement swap(int index) {
    return DataReplacement.of(
        machines.get(index), installations.get(index), DataSwap.PREFIX + "test", Optional.empty());
  }

  @Test
  void reportsLeaderUntilMajorityHasStopped() throws Exception {
    List<MemberList.Entry> all = status(0).members();
    stop(2);
    eventually(
        () ->
            assertThat(members.get(2).peers().probe(all))
                .extracting(PeerStatus::state)
                .containsExactly(State.HAS_LEADER, State.HAS_LEADER));
    assertThat(members.get(2).peers().askOwnMember()).isEmpty();
    eventually(() -> assertThat(members.get(0).probe()).isEmpty());

    stop(1);
    eventually(() -> assertThat(status(0).state()).isEqualTo(State.NO_LEADER));
    assertThat(status(0).members()).hasSize(3);
    assertThat(members.get(0).probe()).isPresent();

    stop(0);
    members.get(0).start();
    eventually(
        () ->
            assertThat(members.get(1).peers().probe(all))
                .singleElement()
                .matches(
                    silent -> silent.state() == State.RUNNING && silent.members().size() == 3));
  }

  @Test
  void servesItsExportedDataAsNewCluster() throws Exception {
    LocalMember member = members.get(0);
    long oldId = RejoinRun.parseId(status(0).clusterId());
    eventually(() -> assertThat(member.storedRevision(data(0))).isEqualTo(2));
    Path file = machines.get(0).resolve("/export.db");
    RecoveryHost.Export export = member.export(data(0), file);
    assertThat(export.members()).hasSize(3);
    RecoveryPlan.Point point =
        new RecoveryPlan.Point(
            "", Optional.empty(), export.revision(), Instant.EPOCH, 0, Instant.EPOCH);
    RecoveryPlan plan =
        new RecoveryPlan(Instant.EPOCH, "", point, START, export.members().subList(0, 1));
    PointData source = PointData.inFile(file, point);
    swap(0)
        .stage(
            Optional.empty(),
            staged -> member.write(staged, plan, plan.members().get(0).name(), source));
    assertThatThrownBy(swap(0)::install).hasMessageContaining("a running member has locked");

    stop(0);
    swap(0).install();
    member.start();

    eventually(() -> assertThat(member.probe()).isEmpty());
    assertThat(status(0).clusterId()).isEqualTo(Long.toHexString(plan.cluster().clusterId()));
    assertThat(status(0).revision()).isEqualTo(START);
    assertThat(member.prove(plan, source).hash()).isPresent();
    assertThat(member.inspect(swap(0).oldPlace()).orElseThrow())
        .matches(old -> old.clusterId() == oldId && old.revision() == 2);
    DataPlace missing = new DataPlace(machines.get(0).resolve("/missing"), Optional.empty());
    assertThat(member.inspect(missing)).isEmpty();
    assertThat(member.storedRevision(missing)).isZero();
  }

  @Test
  void admitsLearnerInPlaceOfRemovedMember() throws Exception {
    PeerStatus before = status(0);
    MemberList.Entry own =
        before.members().stream()
            .filter(entry -> RemainingCluster.isAt(installations.get(0), entry))
            .findFirst()
            .orElseThrow();
    List<String> voters = List.of(status(1).endpoint(), status(2).endpoint());
    stop(0);
    try (Membership cluster = members.get(0).membership(before.clusterId(), voters, TIMEOUT)) {
      cluster.requireEqualVoters();
      cluster.remove(RejoinRun.parseId(own.id()));
      cluster.remove(RejoinRun.parseId(own.id()));
      long id = cluster.addLearner();
      assertThat(cluster.addLearner()).isEqualTo(id);
      eventually(
          () ->
              assertThat(status(1).members())
                  .filteredOn(MemberList.Entry::learner)
                  .extracting(MemberList.Entry::name)
                  .containsExactly(""));
      swap(0).stage(Optional.empty(), staged -> cluster.writeEmptyLog(staged, id));
      swap(0).install();
      long unused = cluster.admit(id, new RecoveryListener() {});
    }

    assertThat(status(0).revision()).isEqualTo(2);
    assertThat(status(0).members())
        .hasSize(3)
        .noneMatch(MemberList.Entry::learner)
        .doesNotContain(own);
  }
}
