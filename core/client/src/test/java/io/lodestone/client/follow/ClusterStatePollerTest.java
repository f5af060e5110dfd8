package io.lodestone.client.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserAddRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RefusingMember;
import io.lodestone.client.TestCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What is looked at beside a watch, on a member that refuses now and then. */
class ClusterStatePollerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** More than one look asks for before it gives up. */
  private static final int REFUSED_LOOKS = 12;

  /** Longer than the pauses between looks. */
  private static final Duration QUIET = Duration.ofSeconds(1);

  @TempDir static Path folder;
  private static TestCluster cluster;
  private static int users;

  private final PolledClusterState polled = new PolledClusterState();
  private RefusingMember member;
  private EtcdConnection connection;
  private ClusterStatePoller side;
  private Thread thread;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = TestCluster.start(EtcdRelease.of("3.5"), folder, 1);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void start() throws Exception {
    member = new RefusingMember(cluster.etcd.endpoints().get(0));
    connection =
        EtcdConnection.open(
            ClientOptions.of(member.endpoint())
                .withTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(1)));
    side = new ClusterStatePoller(connection, polled, cluster.follow(), Clock.systemUTC());
    side.followAuth(polled.beginBase());
    thread = new Thread(side, "side");
    thread.start();
  }

  @AfterEach
  void stop() throws Exception {
    side.stop();
    thread.interrupt();
    thread.join();
    connection.close();
    member.close();
  }

  @ParameterizedTest
  @EnumSource(
      value = ErrorCode.class,
      names = {"TOO_MANY_REQUESTS", "TIMEOUT", "CORRUPT"})
  @Tag("slow")
  @Tag("ci")
  void changesOfUsersAreSeenAfterARefusalThatPasses(ErrorCode refusal) {
    member.refuse(refusal);
    int before = member.refused();
    await().atMost(TIMEOUT).until(() -> member.refused() - before >= REFUSED_LOOKS);
    member.refuseNothing();

    addUser();

    await().atMost(TIMEOUT).until(() -> polled.take(Long.MAX_VALUE).authChanged());
  }

  @Test
  void reportsChangeOfUsersThatCouldNotBeReadAtTheStart() {
    ClusterStatePoller late =
        new ClusterStatePoller(connection, polled, cluster.follow(), Clock.systemUTC());
    side.stop();
    member.refuse(ErrorCode.TIMEOUT);
    late.followAuth(polled.beginBase());
    member.refuseNothing();
    addUser();

    Thread polling = new Thread(late, "late");
    polling.start();
    try {
      await().atMost(TIMEOUT).until(() -> polled.take(Long.MAX_VALUE).authChanged());
    } finally {
      late.stop();
    }
  }

  @Test
  void whatTheUserMayNotSeeIsLeftAlone() {
    member.refuse(ErrorCode.PERMISSION_DENIED);
    AtomicInteger seen = new AtomicInteger();
    await()
        .during(QUIET)
        .atMost(TIMEOUT)
        .until(() -> seen.getAndSet(member.refused()) == member.refused() && seen.get() > 0);
    member.refuseNothing();

    addUser();

    assertThat(polled.take(Long.MAX_VALUE).authChanged()).isFalse();
  }

  private static void addUser() {
    var unused =
        cluster.connection.write(
            AuthGrpc.getUserAddMethod(),
            AuthUserAddRequest.newBuilder().setName("u" + ++users).setPassword("p").build());
  }
}
