package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KeepAliveSharingTest extends SharedEtcdTestBase {
  static LeaseKeepAliveRequest renewal(long lease) {
    return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
  }

  @Test
  void renewalsOfOneLeaseBecomeOne() throws Exception {
    long lease = direct.grant(60);
    try (TestProxy proxy = new TestProxy(config())) {
      TestClient client = proxy.client();
      List<TestStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>> streams =
          Stream.generate(client::keepAlives).limit(100).toList();

      streams.forEach(stream -> stream.send(renewal(lease)));

      for (var stream : streams) {
        assertThat(stream.next().getTTL()).isEqualTo(60);
      }
      assertThat(proxy.metric("upstream_keepalives_total")).isLessThan(10);
      assertThat(proxy.metric("upstream_keepalive_streams")).isOne();
      streams.forEach(TestStream::close);
      proxy.awaitMetric("upstream_keepalive_streams", 0);
    }
  }

  @Test
  void aRevokedLeaseIsNeverReportedAsRenewed() throws Exception {
    long lease = direct.grant(60);
    try (TestProxy proxy = new TestProxy(config())) {
      proxy.client().keepAlives().send(renewal(lease)).next();
      direct.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());

      assertThat(proxy.client().keepAlives().send(renewal(lease)).next().getTTL()).isZero();
    }
  }

  @Test
  void responsesKeepTheOrderOfRequestsThoughOneWaitsForOtherClients() throws Exception {
    long shared = direct.grant(60);
    long own = direct.grant(30);
    try (TestProxy proxy = new TestProxy(config())) {
      proxy.client().keepAlives().send(renewal(shared)).next();

      var stream = proxy.client().keepAlives().send(renewal(shared)).send(renewal(own)).halfClose();

      assertThat(List.of(stream.next().getID(), stream.next().getID()))
          .containsExactly(shared, own);
      assertFails(stream::next, "OK");
    }
  }
}
