package io.lodestone.restore.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MetricsScraper;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.Installation.ClientAccess;
import io.lodestone.restore.machine.Machine;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Probes members of stock etcd that all advertise one Service beside their own URL. */
@NullMarked
@Tag("slow")
final class PeerProbeTest {
  @Test
  void attributesAnswerAtSharedUrlToItsSender(@TempDir Path folder) throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder).members(3).start();
        FlakyTcpProxy service = FlakyTcpProxy.to(etcd.endpoints().get(0))) {
      String shared = "http://" + service.endpoint();
      ClientAccess access =
          new ClientAccess(shared, Optional.empty(), Optional.empty(), Optional.empty(), false);
      Peers peers =
          new PeerProbe(
              new MemberProbe(
                  new Machine(folder, "m1", Optional.empty()), access, MemberLogin.NONE, List.of()),
              shared);
      List<MemberList.Entry> members =
          peers.askOwnMember().orElseThrow().members().stream()
              .sorted(Comparator.comparing(MemberList.Entry::name))
              .map(
                  one ->
                      new MemberList.Entry(
                          one.id(),
                          one.name(),
                          one.peerUrls(),
                          List.of(shared, one.clientUrls().get(0)),
                          false))
              .toList();
      MemberList.Entry dead = members.get(2);
      etcd.member(2).kill();

      assertThat(peers.probe(members))
          .extracting(PeerStatus::endpoint)
          .containsExactly(
              "http://" + etcd.endpoints().get(0), "http://" + etcd.endpoints().get(1));
      assertThat(peers.probe(List.of(dead)))
          .as("still shows that the cluster runs")
          .singleElement()
          .matches(status -> status.isFromOtherThan(dead));
    }
  }

  @Test
  void doesNotWaitForLoginAtMemberWithoutLeader(@TempDir Path folder) throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder).members(2).start()) {
      etcd.etcdctl("user", "add", "root:secret");
      etcd.etcdctl("user", "grant-role", "root", "root");
      etcd.etcdctl("auth", "enable");
      String own = "http://" + etcd.endpoints().get(0);
      Peers peers =
          new PeerProbe(
              new MemberProbe(
                  new Machine(folder, "m1", Optional.empty()),
                  new ClientAccess(
                      own, Optional.empty(), Optional.empty(), Optional.empty(), false),
                  new MemberLogin(
                      Optional.of("root"), "secret", Optional.empty(), Optional.empty()),
                  List.of()),
              own);
      assertThat(peers.askOwnMember().orElseThrow().members()).hasSize(2);

      etcd.member(1).kill();
      MetricsScraper metrics = new MetricsScraper(ClientOptions.of(own));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  metrics
                      .page(Endpoint.parse(own), "/metrics")
                      .contains("etcd_server_has_leader 0"));

      // Two logins that time out would take 30 seconds.
      Stopwatch asking = Stopwatch.createStarted();
      assertThat(peers.askOwnMember().orElseThrow().state())
          .isNotEqualTo(PeerStatus.State.HAS_LEADER);
      assertThat(asking.elapsed()).isLessThan(Duration.ofSeconds(15));
    }
  }
}
