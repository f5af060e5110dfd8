package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.proxypb.TrafficRow;
import io.lodestone.proxy.traffic.ClientLimit;
import io.lodestone.settings.InvalidConfigException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TrafficAndLimitsTest extends SharedEtcdTestBase {
  private static final String LOOPBACK = "addr:127.0.0.1";

  @Test
  void requestsBytesWatchersAndLeasesAreCountedByClientMethodAndPrefix() throws Exception {
    try (TestProxy proxy = new TestProxy(config())) {
      TestClient client = proxy.client();
      TestWatch watch = client.watch("/registry/pods/", 0);
      long lease = client.grant(60);
      PutRequest put = TestClient.putOf("/registry/pods/default/web", "1").setLease(lease).build();
      client.kv().put(put);
      client.put("no-folder", "");

      assertThat(proxy.metric("client_requests_total{client=\"" + LOOPBACK + "\"}")).isEqualTo(4);
      assertThat(proxy.metric("method_requests_total{method=\"Put\"}")).isEqualTo(2);
      assertThat(proxy.metric("prefix_watchers{prefix=\"/registry/pods/\"}")).isOne();
      assertThat(proxy.metric("prefix_leases{prefix=\"/registry/pods/\"}")).isOne();
      assertThat(proxy.admin.traffic().orElseThrow().getCombinationsList())
          .filteredOn(row -> row.getName().equals(LOOPBACK + " Put /registry/pods/"))
          .map(TrafficRow::getReceivedBytes)
          .containsExactly((long) put.getSerializedSize());
      assertThat(proxy.page("/metrics"))
          .contains("etcd_server_has_leader 1", "lodestone_proxy_client_sent_bytes_total")
          .doesNotContain("no-folder", "default/web");

      watch.close();
      client.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
      proxy.awaitMetric("client_watchers{client=\"" + LOOPBACK + "\"}", 0);
      proxy.awaitMetric("client_leases{client=\"" + LOOPBACK + "\"}", 0);
    }
  }

  @Test
  void oddAndEndlessPrefixesLeaveAValidPageOfBoundedSize() throws Exception {
    try (TestProxy proxy = new TestProxy(config())) {
      TestClient client = proxy.client();
      client.read(TestClient.key("\"}\n\\\u202e/k"));
      for (int i = 0; i < 1100; i++) {
        client.read(TestClient.key(i + "/k").setSerializable(true));
      }

      assertThat(proxy.admin.traffic().orElseThrow().getPrefixesList()).hasSize(1001);
      assertThat(proxy.metric("prefix_requests_total{prefix=\"(others)\"}")).isEqualTo(101);
      assertThat(proxy.page("/metrics").lines())
          .allMatch(line -> line.matches("# .*|\\w+(\\{(\\w+=\"([^\"\\\\]|\\\\.)*\",?)*})? \\S+"));
    }
  }

  @Test
  void aClientOverItsRateIsRefusedAndLaterAdmitted() throws Exception {
    try (TestProxy proxy =
        new TestProxy(
            config().requestsPerSecond(ClientLimit.parse(List.of("1000", LOOPBACK + "=2"))))) {
      TestClient client = proxy.client();

      assertFails(
          () -> IntStream.range(0, 50).forEach(i -> client.put("rate", "")),
          ErrorCode.TOO_MANY_REQUESTS.text());

      assertThat(proxy.metric("client_refused_total{client=\"" + LOOPBACK + "\"}")).isOne();
      await().ignoreExceptions().atMost(TestClient.TIMEOUT).until(() -> client.put("rate", "") > 0);
    }
  }

  @Test
  void aClientWithTooManyRequestsInFlightIsRefusedUntilOneEnds() throws Exception {
    try (TestProxy proxy =
        new TestProxy(config().requestsInFlight(ClientLimit.parse(List.of("2"))))) {
      TestClient client = proxy.client();
      proxy.admin.holdWrites(Duration.ofMinutes(1));
      Future<PutResponse> first = client.putLater("flight", "1");
      Future<PutResponse> second = client.putLater("flight", "2");
      proxy.awaitMetric("held_writes", 2);

      assertFails(() -> client.read(TestClient.key("flight")), ErrorCode.TOO_MANY_REQUESTS.text());

      second.cancel(true);
      proxy.awaitMetric("held_writes", 1);
      assertThat(client.read(TestClient.key("flight"))).isEmpty();
      proxy.admin.releaseWrites();
      first.get();
      assertThat(client.read(TestClient.key("flight"))).containsExactly("flight=1");
    }
  }

  @Test
  void aRangeOfTooManyKeysMustBeReadInPages() throws Exception {
    List.of("page/1", "page/2", "page/3").forEach(key -> direct.put(key, ""));
    try (TestProxy proxy = new TestProxy(config().maxRangeKeys(2))) {
      TestClient client = proxy.client();
      TxnRequest inTxn =
          TxnRequest.newBuilder()
              .addSuccess(RequestOp.newBuilder().setRequestRange(TestClient.prefix("page/")))
              .build();

      assertFails(
          () -> client.read(TestClient.prefix("page/")), "more than 2 keys; read it in pages");
      assertFails(() -> client.read(TestClient.prefix("page/").setLimit(3)), "more than 2 keys");
      assertFails(() -> client.kv().txn(inTxn), "more than 2 keys");
      assertThat(client.read(TestClient.prefix("page/").setLimit(2))).hasSize(2);
      assertThat(client.read(TestClient.prefix("page/").setKey(TestClient.bytes("page/2"))))
          .hasSize(2);
      assertThat(
              client.kv().range(TestClient.prefix("page/").setCountOnly(true).build()).getCount())
          .isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-1", "alice=5", "user:=5", "user:alice=", "user:alice=many", "=5"})
  void aLimitThatCannotBeReadIsRefused(String value) {
    assertThatThrownBy(() -> ClientLimit.parse(List.of(value)))
        .isInstanceOf(InvalidConfigException.class);
  }
}
