package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.ports.CloseStack;
import io.lodestone.proxy.kv.CacheSettings;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SharedReadsTest extends SharedEtcdTestBase {
  private static final CacheSettings LASTING = new CacheSettings(1 << 20, Duration.ofHours(1));

  @Test
  void sharedLinearizableReadsSeeEveryAcknowledgedWrite() throws Exception {
    AtomicLong acknowledged = new AtomicLong(direct.put("linear", ""));
    try (TestProxy proxy = new TestProxy(config());
        CloseStack loops = new CloseStack()) {
      TestClient client = proxy.client();
      for (int i = 0; i < 8; i++) {
        BackgroundLoop reader =
            new BackgroundLoop(
                step -> {
                  long least = acknowledged.get();
                  assertThat(
                          client
                              .kv()
                              .range(TestClient.key("linear").build())
                              .getKvs(0)
                              .getModRevision())
                      .isGreaterThanOrEqualTo(least);
                });
        loops.add(reader);
      }
      for (int i = 0; i < 300; i++) {
        acknowledged.set(direct.put("linear", ""));
      }
      assertThat(proxy.metric("shared_reads_total")).isPositive();
    }
  }

  @Test
  void theCacheHidesOtherWritesUntilItsEntriesAreTooOld() throws Exception {
    RangeRequest.Builder read = TestClient.key("cached").setSerializable(true);
    direct.put("cached", "old");
    try (TestProxy lasting = new TestProxy(config().cache(LASTING));
        TestProxy brief =
            new TestProxy(config().cache(new CacheSettings(1 << 20, Duration.ofMillis(100))))) {
      TestClient client = lasting.client();
      TestClient other = brief.client();
      client.read(read);
      other.read(read);
      direct.put("cached", "new");

      assertThat(client.read(read)).containsExactly("cached=old");
      assertThat(client.read(TestClient.key("cached"))).containsExactly("cached=new");
      await()
          .atMost(TestClient.TIMEOUT)
          .until(() -> other.read(read).equals(List.of("cached=new")));
    }
  }

  @Test
  void theCacheNeverHidesAWriteThroughTheProxy() throws Exception {
    Random random = new Random(44);
    try (TestProxy proxy = new TestProxy(config().cache(LASTING))) {
      TestClient client = proxy.client();
      for (int step = 0; step < 150; step++) {
        write(client, random);
        for (int i = 0; i < 4; i++) {
          RangeRequest.Builder read = someRange(random).setSerializable(true);
          assertThat(client.read(read)).as("step %d: %s", step, read).isEqualTo(direct.read(read));
        }
      }
      assertThat(proxy.metric("cache_hits_total")).isGreaterThan(50);
    }
  }

  private static RangeRequest.Builder someRange(Random random) {
    RangeRequest.Builder range = TestClient.key("~model/" + random.nextInt(5));
    return range.setRangeEnd(
        TestClient.bytes(List.of("", "", "", "\0", "~model/3").get(random.nextInt(5))));
  }

  private static void write(TestClient client, Random random) {
    RangeRequest.Builder range = someRange(random);
    PutRequest.Builder put =
        TestClient.putOf(range.getKey().toStringUtf8(), "v" + random.nextInt());
    switch (random.nextInt(8)) {
      case 0 ->
          client
              .kv()
              .deleteRange(
                  DeleteRangeRequest.newBuilder()
                      .setKey(range.getKey())
                      .setRangeEnd(range.getRangeEnd())
                      .build());
      case 1, 2 -> {
        TxnRequest.Builder inner =
            TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
        client
            .kv()
            .txn(
                TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                    .build());
      }
      case 3 -> {
        long lease = client.grant(60);
        client.kv().put(put.setLease(lease).build());
        client.read(range.setSerializable(true));
        client.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
      }
      default -> client.kv().put(put.build());
    }
  }

  @Test
  void theCacheStaysWithinItsSize() throws Exception {
    direct.put("bounded", "x".repeat(10_000));
    try (TestProxy proxy =
        new TestProxy(config().cache(new CacheSettings(100_000, Duration.ofHours(1))))) {
      TestClient client = proxy.client();
      for (int limit = 1; limit <= 40; limit++) {
        client.read(TestClient.key("bounded").setLimit(limit).setSerializable(true));
      }
      assertThat(proxy.metric("cache_bytes")).isBetween(80_000.0, 100_000.0);
    }
  }

  @Test
  void withOrderingAReadIsNeverOlderThanAnEarlierOne() throws Exception {
    RangeRequest.Builder read = TestClient.key("ordered").setSerializable(true);
    direct.put("ordered", "old");
    try (TestProxy proxy = new TestProxy(config().cache(LASTING).monotonicReads(true))) {
      TestClient client = proxy.client();
      client.read(read);
      direct.put("ordered", "new");
      client.read(TestClient.key("another").setSerializable(true));

      assertThat(client.read(read)).containsExactly("ordered=new");
    }
  }
}
