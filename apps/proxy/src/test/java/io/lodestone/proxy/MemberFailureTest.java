package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.v3electionpb.CampaignRequest;
import io.lodestone.api.v3electionpb.ElectionGrpc;
import io.lodestone.api.v3electionpb.LeaderKey;
import io.lodestone.api.v3electionpb.LeaderRequest;
import io.lodestone.api.v3electionpb.ProclaimRequest;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.testkit.FlakyTcpProxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class MemberFailureTest {
  @TempDir Path folder;

  @Test
  void aKilledMemberIsReplacedUnseen() throws Exception {
    try (EtcdCluster etcd = TestProxy.etcd(folder).members(3).start();
        TestProxy proxy = new TestProxy(etcd.endpoints(), folder)) {
      TestClient client = proxy.client();
      long lease = client.grant(60);
      var keepAlives = client.keepAlives();
      LeaderRequest election = LeaderRequest.newBuilder().setName(TestClient.bytes("vote")).build();
      LeaderKey leader =
          ElectionGrpc.newBlockingStub(client.channel())
              .campaign(
                  CampaignRequest.newBuilder().setName(election.getName()).setLease(lease).build())
              .getLeader();
      var observation =
          new TestStream<>(client.channel(), ElectionGrpc.getObserveMethod())
              .send(election)
              .halfClose();
      observation.next();
      TestWatch watch = client.watch("k/", 0);
      List<String> acknowledged = new CopyOnWriteArrayList<>();
      List<Status> failures = new CopyOnWriteArrayList<>();

      try (BackgroundLoop writer =
              new BackgroundLoop(step -> write(client, "k/" + step, acknowledged, failures));
          BackgroundLoop reader = new BackgroundLoop(step -> client.read(TestClient.key("k/0")));
          BackgroundLoop renewer =
              new BackgroundLoop(
                  step ->
                      assertThat(
                              keepAlives.send(KeepAliveSharingTest.renewal(lease)).next().getTTL())
                          .isEqualTo(60))) {
        writer.awaitSteps(30);
        etcd.member(etcd.endpoints().indexOf(proxy.member())).kill();
        List.of(writer, reader, renewer).forEach(loop -> loop.awaitSteps(30));
      }
      long last = client.put("k/last", "");

      List<Event> events = watch.eventsThrough(last);
      assertThat(events)
          .map(event -> event.getKv().getModRevision())
          .isEqualTo(TestWatch.revisions(watch.created.getHeader().getRevision() + 1, last));
      assertThat(events)
          .map(event -> event.getKv().getKey().toStringUtf8())
          .doesNotHaveDuplicates()
          .containsAll(acknowledged);
      assertThat(failures)
          .as("the write under way, and one during the election")
          .hasSizeLessThanOrEqualTo(2);
      ElectionGrpc.newBlockingStub(client.channel())
          .proclaim(
              ProclaimRequest.newBuilder()
                  .setLeader(leader)
                  .setValue(TestClient.bytes("still"))
                  .build());
      assertThat(observation.next().getKv().getValue().toStringUtf8()).isEqualTo("still");
    }
  }

  /** The outcome of a write that was under way is unknown, as it is without a proxy. */
  private static void write(
      TestClient client, String key, List<String> acknowledged, List<Status> failures) {
    try {
      client.put(key, "");
      acknowledged.add(key);
    } catch (StatusRuntimeException e) {
      assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      failures.add(e.getStatus());
    }
  }

  @Test
  void aSilentMemberIsReplacedAndAQuietWatchOutlivesACompaction() throws Exception {
    try (EtcdCluster etcd = TestProxy.etcd(folder).start();
        FlakyTcpProxy one = FlakyTcpProxy.to(etcd.member(0).endpoint());
        FlakyTcpProxy two = FlakyTcpProxy.to(etcd.member(0).endpoint());
        TestProxy proxy = new TestProxy(List.of(one.endpoint(), two.endpoint()), folder)) {
      TestClient client = proxy.client();
      TestWatch quiet = client.watch("quiet/", 0);
      client.put("other", "1");
      client.compact(client.put("other", "2"));
      quiet.requestProgress().next();

      (proxy.member().equals(one.endpoint()) ? one : two).silence();

      assertThat(client.read(TestClient.key("other"))).containsExactly("other=2");
      long revision = client.put("quiet/a", "");
      assertThat(quiet.revisionsThrough(revision)).containsExactly(revision);
    }
  }

  @Test
  void aProxyThatIsCutOffSendsItsClientsAwayAndRecovers() throws Exception {
    try (EtcdCluster etcd = TestProxy.etcd(folder).start();
        FlakyTcpProxy line = FlakyTcpProxy.to(etcd.member(0).endpoint());
        TestProxy proxy = new TestProxy(List.of(line.endpoint()), folder)) {
      TestClient client = proxy.client();
      TestWatch watch = client.watch("k", 0);

      line.cut();

      assertThatThrownBy(watch.stream::next)
          .hasMessage("UNAVAILABLE: there is no connection available");
      assertThatThrownBy(() -> client.put("k", ""))
          .hasMessage("UNAVAILABLE: there is no connection available");
      assertThat(proxy.page("/health")).startsWith("{\"health\":\"false\"");
      assertThat(proxy.page("/metrics")).contains("lodestone_proxy_upstream_healthy 0");
      line.heal();
      await()
          .atMost(TestClient.TIMEOUT)
          .until(() -> proxy.page("/health").startsWith("{\"health\":\"true\""));
      assertThat(client.read(TestClient.key("k"))).isEmpty();
    }
  }
}
