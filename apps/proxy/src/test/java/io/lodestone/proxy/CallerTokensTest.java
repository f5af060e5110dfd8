package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.proxy.kv.CacheSettings;
import io.lodestone.proxy.members.ResolverSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.testkit.FlakyTcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice may use keys below {@code a/}, and Bob may only read them. Eve has no role. */
final class CallerTokensTest extends SharedEtcdTestBase {
  @BeforeAll
  void enableAuth() throws Exception {
    for (String line :
        List.of(
            "user add root:pw",
            "user add alice:pw",
            "user add bob:pw",
            "user add eve:pw",
            "role add writer",
            "role add reader",
            "role grant-permission writer readwrite a/ --prefix",
            "role grant-permission reader read a/ --prefix",
            "user grant-role alice writer",
            "user grant-role bob reader",
            "user grant-role root root",
            "auth enable")) {
      etcd.etcdctl(line.split(" ", -1));
    }
  }

  @Test
  void usersShareAWatchOnlyIfTheClusterPermitsEach() throws Exception {
    try (TestProxy proxy = new TestProxy(config())) {
      TestClient alice = proxy.client().login("alice");
      TestWatch first = alice.watch("a/", 0);
      TestWatch second = proxy.client().login("bob").watch("a/", 0);

      assertThat(proxy.client().login("eve").watch("a/", 0).created.getCancelReason())
          .contains("permission denied");
      assertThat(proxy.client().watch("a/", 0).created.getCancelReason())
          .contains("user name is empty");
      proxy.awaitMetric("upstream_watchers", 1);
      proxy.awaitMetric("upstream_watch_streams", 1);
      first.close();
      long revision = alice.put("a/watched", "");
      assertThat(second.revisionsThrough(revision)).containsExactly(revision);
      assertThat(proxy.metric("client_watchers{client=\"user:bob\"}")).isOne();
    }
  }

  @Test
  void theCacheServesNoOtherCaller() throws Exception {
    RangeRequest.Builder read = TestClient.key("a/secret").setSerializable(true);
    try (TestProxy proxy =
        new TestProxy(config().cache(new CacheSettings(1 << 20, Duration.ofHours(1))))) {
      TestClient alice = proxy.client().login("alice");
      TestClient eve = proxy.client().login("eve");
      alice.put("a/secret", "1");
      assertThat(alice.read(read)).hasSize(1);

      assertFails(() -> eve.read(read), "permission denied");
      assertFails(() -> proxy.client().read(read), "user name is empty");
    }
  }

  @Test
  void theProxysOwnUserRegistersItAndServesNoClient() throws Exception {
    ClientOptions asRoot = ClientOptions.of(etcd.member(0).endpoint()).withUser("root", "pw");
    try (TestProxy proxy =
        new TestProxy(
            ProxyConfig.builder(asRoot, folder).resolver(new ResolverSettings("proxies", 60)))) {
      TestClient root = proxy.client().login("root");

      await()
          .atMost(TestClient.TIMEOUT)
          .until(() -> root.read(TestClient.prefix("proxies/")).size() == 1);
      assertFails(() -> proxy.client().read(TestClient.prefix("proxies/")), "user name is empty");
    }
  }

  @Test
  void aWatchWhoseTokenHasExpiredIsResumedWithAnotherClientsOwn() throws Exception {
    try (FlakyTcpProxy line = FlakyTcpProxy.to(etcd.member(0).endpoint());
        TestProxy proxy = new TestProxy(List.of(line.endpoint()), folder)) {
      TestWatch bobs = proxy.client().login("bob").watch("a/", 0);
      TestClient alice = proxy.client().login("alice");
      TestWatch alices = alice.watch("a/", 0);
      proxy.awaitMetric("upstream_watchers", 1);
      AuthGrpc.newBlockingStub(proxy.client().login("root").channel())
          .userChangePassword(
              AuthUserChangePasswordRequest.newBuilder().setName("bob").setPassword("pw").build());

      line.heal();

      assertFails(
          bobs.stream::next, "UNAVAILABLE: lodestone proxy: the cluster does not resume the watch");
      long revision = alice.put("a/resumed", "");
      assertThat(alices.revisionsThrough(revision)).containsExactly(revision);
    }
  }

  @Test
  void afterASwitchOldTokensAreRefusedAtOnce(@TempDir Path dataDir) throws Exception {
    try (EtcdCluster young = TestProxy.etcd(dataDir).token("young").start();
        TestProxy proxy = new TestProxy(etcd.endpoints(), dataDir)) {
      for (String line : List.of("user add root:pw", "user grant-role root root", "auth enable")) {
        young.etcdctl(line.split(" ", -1));
      }
      TestClient root = proxy.client().login("root");

      List<Endpoint> endpoints = List.of(Endpoint.parse(young.member(0).endpoint()));
      assertFails(() -> proxy.admin.switchCluster(endpoints), "the proxy has no login");
      root.put("still-here", "");

      proxy.admin.forceSwitch(endpoints);

      assertFails(() -> root.put("k", ""), ErrorCode.INVALID_AUTH_TOKEN.text());
      assertThat(root.login("root").put("k", "")).isEqualTo(2);
    }
  }
}
