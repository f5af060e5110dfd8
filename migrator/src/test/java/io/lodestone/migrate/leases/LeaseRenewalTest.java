package io.lodestone.migrate.leases;

import static org.awaitility.Awaitility.await;

import io.lodestone.api.LeaseId;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.fence.AlarmFence;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renewals behind an alarm, where etcd never answers for a lease that has run out. */
@Tag("slow")
final class LeaseRenewalTest {
  private static final int TTL = 10;

  @TempDir Path folder;

  @Test
  void keepsLeasesThatQueueBehindExpiredOne() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.of(EtcdRelease.of("3.5"), folder).start();
        EtcdConnection connection =
            EtcdConnection.open(ClientOptions.of(cluster.endpoints().get(0)));
        LeaseKeepAlive keeper = new LeaseKeepAlive(connection)) {
      LeaseCalls calls = new LeaseCalls(connection);
      RetryingCalls retries = new RetryingCalls(Duration.ofSeconds(10));
      LeaseId expired = new LeaseId(1);
      LeaseId live = new LeaseId(2);
      calls.grant(live, TTL, retries);
      calls.grant(expired, 2, retries);
      new AlarmFence(connection).raise();
      await().until(() -> calls.describe(expired).getTTL() < 0);

      keeper.keep(expired);
      keeper.keep(live);
      keeper.start();

      await()
          .during(Duration.ofSeconds(TTL + 2))
          .atMost(Duration.ofSeconds(2 * TTL))
          .until(() -> calls.describe(live).getTTL() > 0);
    }
  }
}
