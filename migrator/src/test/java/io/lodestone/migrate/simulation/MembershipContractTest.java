package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.members.MemberCalls;
import io.lodestone.client.members.RemoteMemberCalls;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same membership calls to {@link SimulatedMembers} and to stock etcd. */
@NullMarked
final class MembershipContractTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** A cluster of one voter, and the machine of a second member. */
  private record Subject(
      MemberCalls calls, List<String> peerUrls, RunningJob.Work startSecond, Runnable killSecond) {}

  @Test
  void modelMeetsContract() throws Exception {
    SimulatedMembers model = new SimulatedMembers(List.of("m1"), List.of("m2"));
    RunningJob.Work start =
        () -> {
          model.reboot("m2");
          model.start("m2");
        };
    check(
        new Subject(model, SimulatedMembers.spec("m2").peerUrls(), start, () -> model.crash("m2")));
  }

  @Tag("slow")
  @Tag("ci")
  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void stockEtcdMeetsContract(String minor, @TempDir Path folder) throws Exception {
    EtcdRelease release = EtcdRelease.of(minor);
    int peerPort = FreePorts.take();
    String peerUrl = "http://127.0.0.1:" + peerPort;
    String lenient = "--strict-reconfig-check=false";
    try (EtcdCluster first = EtcdCluster.of(release, folder).flags(lenient).start();
        EtcdMember second =
            new EtcdMember(
                release,
                "m2",
                FreePorts.take(),
                peerPort,
                folder.resolve("m2"),
                List.of(
                    lenient,
                    "--initial-cluster=m1=" + first.member(0).peerUrl() + ",m2=" + peerUrl,
                    "--initial-cluster-state=existing",
                    "--initial-advertise-peer-urls=" + peerUrl));
        EtcdConnection both =
            EtcdConnection.open(ClientOptions.of(first.member(0).endpoint(), second.endpoint()))) {
      check(
          new Subject(new RemoteMemberCalls(both), List.of(peerUrl), second::start, second::kill));
    }
  }

  private static void check(Subject subject) throws IOException, InterruptedException {
    long id = checkLearner(subject);
    checkPromotionOfDeadLearner(subject, id);
    checkRemoval(subject.calls(), id);
  }

  private static long checkLearner(Subject subject) throws IOException, InterruptedException {
    MemberCalls calls = subject.calls();
    Endpoint first = calls.endpoints().get(0);
    Endpoint second = calls.endpoints().get(1);
    long id = calls.addLearner(first, subject.peerUrls()).getID();
    assertThat(calls.list(first)).extracting(Member::getName).containsExactlyInAnyOrder("m1", "");
    // etcd derives the id from the URLs and the current second, so either can collide first.
    assertThatThrownBy(() -> calls.addLearner(first, subject.peerUrls()))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.code()).isIn(ErrorCode.PEER_URL_EXISTS, ErrorCode.MEMBER_EXISTS));
    assertRefused(
        ErrorCode.TOO_MANY_LEARNERS,
        () -> calls.addLearner(first, List.of("http://127.0.0.1:" + FreePorts.take())));
    assertRefused(ErrorCode.LEARNER_NOT_READY, () -> calls.promote(first, id));
    assertRefused(ErrorCode.BAD_LEADER_TRANSFEREE, () -> calls.moveLeader(first, id));

    subject.startSecond().run();
    eventually(() -> assertThat(calls.status(second).getIsLearner()).isTrue());
    assertThat(calls.status(second).getHeader().getMemberId()).isEqualTo(id);
    assertAbsent(() -> calls.revision(second));
    assertAbsent(() -> calls.list(second));
    return id;
  }

  private static void checkPromotionOfDeadLearner(Subject subject, long id)
      throws IOException, InterruptedException {
    MemberCalls calls = subject.calls();
    Endpoint first = calls.endpoints().get(0);
    subject.killSecond().run();
    calls.promote(first, id);
    eventually(() -> assertThat(calls.status(first).getLeader()).isZero());
    assertAbsent(() -> calls.revision(first));

    subject.startSecond().run();
    for (Endpoint voter : calls.endpoints()) {
      eventually(() -> assertThat(calls.revision(voter)).isEqualTo(1));
    }
  }

  private static void checkRemoval(MemberCalls calls, long id) {
    Endpoint first = calls.endpoints().get(0);
    Endpoint second = calls.endpoints().get(1);
    long firstId = calls.status(first).getHeader().getMemberId();
    calls.moveLeader(calls.status(first).getLeader() == id ? second : first, id);
    eventually(() -> assertThat(calls.status(second).getLeader()).isEqualTo(id));
    assertRefused(ErrorCode.NOT_LEADER, () -> calls.moveLeader(first, id));
    assertRefused(ErrorCode.MEMBER_NOT_LEARNER, () -> calls.promote(second, id));

    eventually(() -> assertThat(calls.revision(second)).isEqualTo(1));
    calls.remove(second, firstId);
    assertThat(calls.list(second)).extracting(Member::getName).containsExactly("m2");
    eventually(
        () -> assertRefused(ErrorCode.MEMBER_NOT_FOUND, () -> calls.remove(second, firstId)));
    eventually(() -> assertAbsent(() -> calls.status(first)));
  }

  private static void eventually(Runnable assertion) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptionsInstanceOf(LodestoneException.class)
        .untilAsserted(assertion::run);
  }

  private static void assertRefused(ErrorCode code, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  private static void assertAbsent(Runnable call) {
    assertThatThrownBy(call::run)
        .matches(
            e -> e instanceof LodestoneException known && UnavailableException.isAbsence(known));
  }
}
