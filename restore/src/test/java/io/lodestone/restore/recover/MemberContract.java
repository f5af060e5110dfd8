package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.MemberExport;
import io.lodestone.restore.member.Membership;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.peers.PeerStatus.State;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.rejoin.RemainingCluster;
import io.lodestone.restore.repair.StartingMember;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.swap.DataSwap;
import io.lodestone.revisions.StreamItem.AuthState;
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
public abstract class MemberContract {
  private static final long START = 2_000_000_000L;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<LocalMember> members = new ArrayList<>();
  private final List<Installation> installations = new ArrayList<>();

  /** Starts the cluster, and writes revision 2. */
  public abstract List<Machine> startCluster() throws Exception;

  public abstract Environment environment();

  public abstract StartingMember starting(int index) throws Exception;

  /** Adds a user through a member, and returns when that member has it. */
  public abstract void addUser(int index) throws Exception;

  /** Returns an action that takes a stopped member's files back to their present state. */
  public abstract ThrowingRunnable checkpoint(int index) throws Exception;

  /** Whether the member's process is alive. */
  public abstract boolean isRunning(int index) throws Exception;

  public List<Machine> machines;

  @BeforeEach
  void findMembers() throws Exception {
    machines = startCluster();
    for (Machine machine : machines) {
      LocalMember member = environment().memberOn(machine, machine.resolve("/state"));
      SurveyRequest setup = new SurveyRequest(Optional.empty(), List.of(), MemberLogin.NONE);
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

  private MemberList.Entry entry(int index) {
    return status(index).members().stream()
        .filter(entry -> RemainingCluster.isAt(installations.get(index), entry))
        .findFirst()
        .orElseThrow();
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
  void namesMemberThatAnswersAtSharedAddress() throws Exception {
    MemberList.Entry lost = entry(2);
    MemberList.Entry sharing =
        new MemberList.Entry(
            lost.id(), lost.name(), lost.peerUrls(), List.of(status(1).endpoint()), false);
    stop(2);

    eventually(
        () ->
            assertThat(members.get(0).peers().probe(List.of(sharing)))
                .extracting(PeerStatus::memberId)
                .containsExactly(entry(1).id()));
  }

  @Test
  void changesUsersWithoutNewRevision() throws Exception {
    addUser(0);
    eventually(() -> assertThat(authRevision()).isPositive());
    long before = authRevision();

    addUser(0);

    eventually(() -> assertThat(authRevision()).isGreaterThan(before));
    assertThat(status(0).revision()).isEqualTo(2);
  }

  private long authRevision() {
    return members.get(0).storedAuth(data(0)).map(AuthState::authRevision).orElse(0L);
  }

  @Test
  void exitsOnSoundFilesThatLackAcknowledgedEntries() throws Throwable {
    loseAcknowledgedEntries();
    // A new leader expects nothing of the member, so an election on a busy machine needs a retry.
    for (int retry = 0; retry < 3 && isRunning(0); retry++) {
      loseAcknowledgedEntries();
    }

    assertThat(isRunning(0)).isFalse();
    DataCondition files = starting(0).check(0);
    assertThat(files.state()).isEqualTo(DataCondition.State.SOUND);
    LocalMember member = members.get(0);
    assertThat(List.of(status(1), status(2)))
        .anyMatch(
            other ->
                member.acknowledgedIndex(other.endpoint(), files.memberId())
                    > files.lastLogIndex());
  }

  /** Starts the first member on the files from before its last start. */
  private void loseAcknowledgedEntries() throws Throwable {
    stop(0);
    // It comes back as a follower.
    eventually(() -> assertThat(members.get(1).probe()).isEmpty());
    long lastIndex = starting(0).check(0).lastLogIndex();
    ThrowingRunnable rollBack = checkpoint(0);
    members.get(0).start();
    eventually(() -> assertThat(members.get(0).probe()).isEmpty());
    stop(0);
    assertThat(starting(0).check(0).lastLogIndex())
        .as("each start extends the log")
        .isGreaterThan(lastIndex);

    rollBack.run();
    long stamp = starting(0).openedStamp();
    members.get(0).start();
    eventually(() -> assertThat(!isRunning(0) || members.get(0).probe().isEmpty()).isTrue());
    assertThat(starting(0).openedStamp()).isNotEqualTo(stamp);
  }

  @Test
  void servesItsExportedDataAsNewCluster() throws Exception {
    LocalMember member = members.get(0);
    ClusterId oldId = status(0).clusterId();
    eventually(() -> assertThat(member.storedRevision(data(0))).isEqualTo(2));
    Path file = machines.get(0).resolve("/export.db");
    MemberExport export = member.export(data(0), file);
    assertThat(export.recorded().namedVoters()).hasSize(3);
    RecoveryPlan.Point point =
        new RecoveryPlan.Point(
            "", Optional.empty(), export.revision(), Instant.EPOCH, 0, Instant.EPOCH);
    RecoveryPlan plan =
        new RecoveryPlan(
            Instant.EPOCH, "", point, START, export.recorded().namedVoters().subList(0, 1));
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
    assertThat(status(0).clusterId()).isEqualTo(plan.cluster().clusterId());
    assertThat(status(0).revision()).isEqualTo(START);
    assertThat(member.prove(plan, source).hash()).isPresent();
    assertThat(member.inspect(swap(0).oldPlace()).orElseThrow())
        .matches(old -> old.clusterId().equals(oldId) && old.revision() == 2);
    DataPlace missing = new DataPlace(machines.get(0).resolve("/missing"), Optional.empty());
    assertThat(member.inspect(missing)).isEmpty();
    assertThat(member.storedRevision(missing)).isZero();
  }

  @Test
  void admitsLearnerInPlaceOfRemovedMember() throws Exception {
    PeerStatus before = status(0);
    MemberList.Entry own = entry(0);
    List<String> voters = List.of(status(1).endpoint(), status(2).endpoint());
    stop(0);
    try (Membership cluster = members.get(0).membership(before.clusterId(), voters, TIMEOUT)) {
      cluster.requireEqualVoters();
      cluster.remove(Membership.parseId(own.id()));
      cluster.remove(Membership.parseId(own.id()));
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
