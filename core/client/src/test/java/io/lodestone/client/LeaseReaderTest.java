package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaseReaderTest {
  private static final List<LeaseId> IDS =
      LongStream.rangeClosed(1, 1_000).mapToObj(LeaseId::new).toList();

  @TempDir Path folder;

  @Test
  void readsManyLeasesInFewRoundTripsAndChangesMember() throws Exception {
    try (TestCluster cluster = TestCluster.start(EtcdRelease.of("3.5"), folder, 1);
        FlakyTcpProxy first = FlakyTcpProxy.to(cluster.etcd.endpoints().get(0));
        FlakyTcpProxy second = FlakyTcpProxy.to(cluster.etcd.endpoints().get(0));
        EtcdConnection distant =
            EtcdConnection.open(ClientOptions.of(first.endpoint(), second.endpoint()))) {
      for (long id : new long[] {1, 200, 201, 1_000}) {
        cluster.connection.write(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setID(id).setTTL(id + 600).build());
      }
      Duration roundTrip = Duration.ofMillis(100);
      first.cut();
      second.setRoundTrip(roundTrip);

      long begin = System.nanoTime();
      Map<LeaseId, Long> ttls = new LeaseReader(distant).grantedTtls(IDS);

      assertThat(Duration.ofNanos(System.nanoTime() - begin))
          .isLessThan(roundTrip.multipliedBy(IDS.size() / 3));
      assertThat(ttls.keySet()).extracting(LeaseId::value).containsExactly(1L, 200L, 201L, 1_000L);
      assertThat(ttls.values()).containsExactly(601L, 800L, 801L, 1_600L);

      second.cut();
      assertThatThrownBy(() -> new LeaseReader(distant).read(IDS))
          .isInstanceOf(UnavailableException.class);
    }
  }
}
