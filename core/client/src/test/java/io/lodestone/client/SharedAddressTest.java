package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.ClusterId;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three members of stock etcd behind one address, which picks a member for each connection. */
@NullMarked
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SharedAddressTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private EtcdCluster etcd;
  private EtcdConnection direct;
  private FlakyTcpProxy service;
  private Endpoint shared;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder).members(3).flags("--log-level=info").start();
    direct = connect(etcd.endpoints().toArray(String[]::new));
    service = FlakyTcpProxy.to(etcd.endpoints().get(0));
    shared = Endpoint.parse(service.endpoint());
  }

  @BeforeEach
  void leadToFirstMember() {
    service.redirect(etcd.endpoints().get(0));
  }

  @AfterAll
  void stop() throws IOException {
    service.close();
    direct.close();
    etcd.close();
  }

  @Test
  void reconnectsUntilExpectedMemberAnswers() {
    service.balance(etcd.endpoints());
    try (EtcdConnection member = direct.pinned(shared, id(2))) {
      assertThat(member.hashKv(shared, 0).getHeader().getMemberId()).isEqualTo(id(2));
      service.heal();
      assertThat(answeringMember(member)).isEqualTo(id(2));
    }
  }

  @Test
  void sendsNothingToOtherMemberAfterReconnect(@TempDir Path folder) throws Exception {
    try (EtcdConnection member = direct.pinned(shared, id(0))) {
      member.defragment(shared);
      service.redirect(etcd.endpoints().get(1));
      String refusal = "leads to member " + Long.toHexString(id(1));

      // The first call may still meet the connection that was cut.
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> member.defragment(shared))
                      .hasMessageContaining(refusal));
      assertThatThrownBy(() -> member.downloadSnapshot(shared, folder.resolve("db")))
          .hasMessageContaining(refusal);
      assertThatThrownBy(() -> KeyspaceWatch.open(member, shared, KeyRange.all(), 1, TIMEOUT))
          .hasMessageContaining(refusal);
      assertThat(etcd.member(0).log()).contains("starting defragment");
      assertThat(etcd.member(1).log()).doesNotContain("starting defragment");
    }
  }

  @Test
  void takesBaseOnlyFromItsOrigin(@TempDir Path folder) {
    StreamOrigin origin = new StreamOrigin(direct.clusterId().value(), id(1), "3.5");
    try (EtcdConnection any = direct.alone(shared)) {
      SnapshotDownload download =
          new SnapshotDownload(any, shared, origin, SnapshotProgress.SILENT, Clock.systemUTC());
      assertThatThrownBy(() -> download.into(folder.resolve("db")))
          .hasMessageContaining("not to member " + Long.toHexString(id(1)));
    }
  }

  @Test
  void rejectsHeaderOfOtherMember() {
    try (EtcdConnection member = direct.pinned(shared, id(0))) {
      StatusResponse other = direct.status(direct.endpoints().get(1));
      assertThatThrownBy(() -> member.requireOwnAnswer(other, shared))
          .isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void rejectsExpectedMemberIdInOtherCluster() {
    try (EtcdConnection member = direct.alone(shared)) {
      member.expectCluster(new ClusterId(direct.clusterId().value() + 1));
      member.expectMember(shared, id(0));
      assertThatThrownBy(() -> member.defragment(shared))
          .hasMessageContaining("belongs to cluster");
    }
  }

  @Test
  void skipsAvoidedMembers() {
    service.balance(etcd.endpoints());
    try (EtcdConnection others = direct.alone(shared)) {
      others.avoidMembers(Set.of(id(0), id(1)));
      assertThat(answeringMember(others)).isEqualTo(id(2));
    }
  }

  @Test
  void rejectsTwoEndpointsOfOneMember() {
    try (EtcdConnection twice = connect(service.endpoint(), etcd.endpoints().get(0))) {
      assertThatThrownBy(twice::expectDistinctMembers).hasMessageContaining("both lead to member");
    }
  }

  @Test
  void locatesMembersAtOwnUrlsBehindLoadBalancer() {
    assertThat(locate(direct.memberList(), service.endpoint()))
        .containsExactlyInAnyOrderElementsOf(direct.endpoints());
  }

  @Test
  void keepsAliasOfMemberUnlessSeveralAdvertiseIt() {
    String[] endpoints = {service.endpoint(), etcd.endpoints().get(1), etcd.endpoints().get(2)};
    List<Member> chart =
        direct.memberList().stream()
            .map(member -> member.toBuilder().addClientURLs(shared.toString()).build())
            .toList();

    assertThat(locate(direct.memberList(), endpoints)).hasSize(3).contains(shared);
    assertThat(locate(chart, endpoints)).isEqualTo(direct.endpoints());
  }

  private static List<Endpoint> locate(List<Member> members, String... endpoints) {
    try (EtcdConnection cluster = connect(endpoints)) {
      return ClusterSurvey.of(members, cluster.endpoints(), cluster::status)
          .withAdvertisedUrls(cluster, TIMEOUT)
          .reachable()
          .stream()
          .map(MemberStatus::endpoint)
          .toList();
    }
  }

  private static EtcdConnection connect(String... endpoints) {
    return EtcdConnection.open(ClientOptions.of(endpoints).withTimeouts(TIMEOUT, TIMEOUT));
  }

  private static long answeringMember(EtcdConnection connection) {
    return connection
        .read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
        .getHeader()
        .getMemberId();
  }

  private long id(int member) {
    return direct.status(direct.endpoints().get(member)).getHeader().getMemberId();
  }
}
