package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.ProxyAdminClient;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.tls.ReloadingSecret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MaintenanceModeTest extends SharedEtcdTestBase {
  @Test
  void readsAndRenewalsPassWhileWritesWaitUntilTheHoldExpires() throws Exception {
    long lease = direct.grant(60);
    try (TestProxy proxy = new TestProxy(config())) {
      TestClient client = proxy.client();
      proxy.admin.holdWrites(Duration.ofMinutes(1));
      Future<PutResponse> write = client.putLater("held", "1");
      proxy.awaitMetric("held_writes", 1);

      assertThat(client.read(TestClient.key("held"))).isEmpty();
      assertThat(client.keepAlives().send(KeepAliveSharingTest.renewal(lease)).next().getTTL())
          .isEqualTo(60);
      assertThat(write).isNotDone();

      proxy.admin.holdWrites(Duration.ofMillis(100));
      write.get(30, TimeUnit.SECONDS);
      assertThat(client.read(TestClient.key("held"))).containsExactly("held=1");
    }
  }

  @Test
  void onceAHoldIsAnsweredTheRevisionStandsStill() throws Exception {
    try (FlakyTcpProxy line = FlakyTcpProxy.to(etcd.member(0).endpoint());
        TestProxy proxy = new TestProxy(List.of(line.endpoint()), folder)) {
      TestClient client = proxy.client();
      line.slowDown(50);
      try (BackgroundLoop writer = new BackgroundLoop(step -> client.put("drained", "" + step))) {
        writer.awaitSteps(2);

        proxy.admin.holdWrites(Duration.ofMinutes(1));

        List<String> atHold = direct.read(TestClient.key("drained"));
        proxy.awaitMetric("held_writes", 1);
        assertThat(client.read(TestClient.key("drained"))).isEqualTo(atHold);
        proxy.admin.releaseWrites();
      }
    }
  }

  @Test
  void controlNeedsTheAdminToken() throws Exception {
    try (TestProxy guarded = new TestProxy(config());
        TestProxy closed =
            new TestProxy(
                ProxyConfig.builder(ClientOptions.of(etcd.member(0).endpoint()), folder));
        ProxyAdminClient wrong = admin(guarded.endpoint(), Optional.of("guess"));
        ProxyAdminClient none = admin(guarded.endpoint(), Optional.empty());
        ProxyAdminClient ofEtcd = admin(etcd.member(0).endpoint(), Optional.of(TestProxy.TOKEN))) {
      assertFails(() -> wrong.holdWrites(Duration.ofSeconds(1)), "the admin token is wrong");
      assertFails(
          () -> none.switchCluster(List.of(Endpoint.parse(closed.endpoint()))),
          "the admin token is wrong");
      assertFails(closed.admin::status, "without --admin-token-file");
      assertFails(ofEtcd::status, "is not a lodestone proxy");
      assertFails(() -> guarded.admin.holdWrites(Duration.ofHours(1)), "1 ms to 1 m");
      assertThat(none.traffic()).isPresent();
    }
  }

  @Test
  void aRotatedAdminTokenReplacesTheOldOne() throws Exception {
    Path file = Files.writeString(folder.resolve("token"), TestProxy.TOKEN);
    try (TestProxy proxy = new TestProxy(config().adminToken(ReloadingSecret.inFile(file)));
        ProxyAdminClient next = admin(proxy.endpoint(), Optional.of("the next token"))) {
      Files.writeString(file, "the next token\n");

      assertThat(next.status().getHeldWrites()).isZero();
      assertFails(proxy.admin::status, "the admin token is wrong");
    }
  }

  private static ProxyAdminClient admin(String endpoint, Optional<String> token) {
    return new ProxyAdminClient(Endpoint.parse(endpoint), ClientOptions.of(endpoint), token);
  }

  @Test
  void aSwitchToAClusterWithFewerRevisionsMustBeForced(@TempDir Path dataDir) throws Exception {
    direct.put("before", "");
    try (EtcdCluster empty = TestProxy.etcd(dataDir).token("empty").start();
        TestProxy proxy = new TestProxy(etcd.endpoints(), dataDir)) {
      List<Endpoint> endpoints = List.of(Endpoint.parse(empty.member(0).endpoint()));
      proxy.awaitMetric("upstream_healthy", 1);

      assertFails(() -> proxy.admin.switchCluster(endpoints), "the new cluster is at revision 1,");

      assertThat(proxy.client().read(TestClient.key("before"))).hasSize(1);
      proxy.admin.forceSwitch(endpoints);
      assertThat(proxy.client().read(TestClient.key("before"))).isEmpty();
    }
  }

  @Test
  void aSwitchThatCannotBeRecordedChangesNothing() throws Exception {
    Path notADirectory = Files.writeString(folder.resolve("file"), "");
    try (FlakyTcpProxy other = FlakyTcpProxy.to(etcd.member(0).endpoint());
        TestProxy proxy = new TestProxy(etcd.endpoints(), notADirectory)) {
      assertFails(
          () -> proxy.admin.switchCluster(List.of(Endpoint.parse(other.endpoint()))),
          "cannot record the switch");

      assertThat(proxy.member()).isEqualTo(etcd.member(0).endpoint());
      assertThat(proxy.client().put("still", "works")).isPositive();
    }
  }

  @Test
  void aSwitchOutlivesARestartWithTheSameEndpoints(@TempDir Path dataDir) throws Exception {
    try (FlakyTcpProxy old = FlakyTcpProxy.to(etcd.member(0).endpoint());
        FlakyTcpProxy third = FlakyTcpProxy.to(etcd.member(0).endpoint())) {
      try (TestProxy proxy = new TestProxy(List.of(old.endpoint()), dataDir)) {
        proxy.admin.switchCluster(List.of(Endpoint.parse(etcd.member(0).endpoint())));
      }

      try (TestProxy same = new TestProxy(List.of(old.endpoint()), dataDir);
          TestProxy changed = new TestProxy(List.of(third.endpoint()), dataDir)) {
        assertThat(same.member()).isEqualTo(etcd.member(0).endpoint());
        assertThat(changed.member()).isEqualTo(third.endpoint());
      }
    }
  }
}
