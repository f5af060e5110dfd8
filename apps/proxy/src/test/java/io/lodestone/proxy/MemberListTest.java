package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.proxy.members.ResolverSettings;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.FlakyTcpProxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MemberListTest extends SharedEtcdTestBase {
  private static List<String> listed(TestClient client) {
    return ClusterGrpc.newBlockingStub(client.channel())
        .memberList(MemberListRequest.getDefaultInstance())
        .getMembersList()
        .stream()
        .map(member -> member.getClientURLs(0))
        .toList();
  }

  @Test
  void aProxyListsItselfUnlessItAdvertisesNothing() throws Exception {
    try (TestProxy usual = new TestProxy(config());
        TestProxy named = new TestProxy(config().advertise("proxy.test:1"));
        TestProxy hidden = new TestProxy(config().advertise(""))) {
      assertThat(listed(usual.client())).containsExactly(usual.endpoint());
      assertThat(listed(named.client())).containsExactly("proxy.test:1");
      assertThat(listed(hidden.client())).isEqualTo(listed(direct));
    }
  }

  @Test
  void ourProxyAndEtcdsListEachOther() throws Exception {
    String stock = "127.0.0.1:" + FreePorts.take();
    List<String> command =
        List.of(
            etcd.release().etcd().toString(),
            "grpc-proxy",
            "start",
            "--endpoints=" + etcd.member(0).endpoint(),
            "--listen-addr=" + stock,
            "--advertise-client-url=" + stock,
            "--resolver-prefix=proxies",
            "--resolver-ttl=60",
            "--data-dir=" + folder.resolve("stock"));
    try (ChildProcess etcds = ChildProcess.start(command, Map.of(), folder.resolve("stock.log"));
        TestClient ofStock = new TestClient(stock)) {
      try (TestProxy ours = new TestProxy(config().resolver(new ResolverSettings("proxies", 60)))) {
        TestClient client = ours.client();
        await()
            .atMost(TestClient.TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(listed(client))
                        .as("beside process " + etcds.pid())
                        .containsExactlyInAnyOrder(stock, ours.endpoint()));
        await()
            .ignoreExceptions()
            .atMost(TestClient.TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(listed(ofStock)).containsExactlyInAnyOrder(stock, ours.endpoint()));
      }
      assertThat(direct.read(TestClient.prefix("proxies/"))).hasSize(1);
    }
  }

  @Test
  void aProxyRegistersAgainIfItsLeaseIsLostAndSkipsOtherValues() throws Exception {
    direct.put("again/junk", "{not json");
    try (TestProxy proxy = new TestProxy(config().resolver(new ResolverSettings("again", 2)))) {
      RangeRequest own = TestClient.key("again/" + proxy.endpoint()).build();
      await().atMost(TestClient.TIMEOUT).until(() -> direct.kv().range(own).getCount() == 1);

      direct
          .leases()
          .leaseRevoke(
              LeaseRevokeRequest.newBuilder()
                  .setID(direct.kv().range(own).getKvs(0).getLease())
                  .build());

      await().atMost(TestClient.TIMEOUT).until(() -> direct.kv().range(own).getCount() == 1);
      assertThat(listed(proxy.client())).containsExactly(proxy.endpoint());
    }
  }

  @Test
  void endpointsAreSyncedWithTheMembers() throws Exception {
    try (FlakyTcpProxy first = FlakyTcpProxy.to(etcd.member(0).endpoint());
        TestProxy proxy =
            new TestProxy(
                TestProxy.config(List.of(first.endpoint()), folder)
                    .syncInterval(Duration.ofMillis(200)))) {
      TestWatch watch = proxy.client().watch("synced", 0);

      await()
          .atMost(TestClient.TIMEOUT)
          .until(() -> proxy.member().equals(etcd.member(0).endpoint()));
      first.cut();

      long revision = proxy.client().put("synced", "");
      assertThat(watch.revisionsThrough(revision)).containsExactly(revision);
    }
  }
}
