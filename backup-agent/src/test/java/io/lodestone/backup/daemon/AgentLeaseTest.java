package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.daemon.AgentLease.Answer;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whose the lease is: etcd renews it for whoever asks. */
@Tag("slow")
@Tag("ci")
final class AgentLeaseTest {
  private static final Duration LONGEST = Duration.ofSeconds(30);

  @TempDir Path folder;

  @Test
  void anAgentThatWakesUpLeavesTheLeaseOfTheNextOneAlone() throws Exception {
    AtomicInteger doubts = new AtomicInteger();
    try (EtcdCluster cluster = EtcdCluster.of(EtcdRelease.of("3.5"), folder).start();
        EtcdConnection connection =
            EtcdConnection.open(ClientOptions.of(cluster.endpoints().toArray(String[]::new)));
        AgentLease paused = lease(connection, doubts::incrementAndGet);
        AgentLease second = lease(connection, () -> {});
        AgentLease third = lease(connection, () -> {})) {
      assertThat(paused.tryAcquire()).isEqualTo(Answer.GRANTED);
      assertThat(second.tryAcquire()).isEqualTo(Answer.HELD);
      awaitGranted(second);

      paused.keepAlive();
      await().atMost(LONGEST).until(() -> doubts.get() == 1);
      assertThat(third.tryAcquire()).isEqualTo(Answer.HELD);
      awaitGranted(third);
      assertThat(doubts).hasValue(1);
    }
  }

  private static AgentLease lease(EtcdConnection connection, Runnable doubt) {
    return new AgentLease(connection, "file:/backups", Optional.empty(), "lease", doubt);
  }

  private static void awaitGranted(AgentLease lease) {
    await().atMost(LONGEST).until(() -> lease.tryAcquire() == Answer.GRANTED);
  }
}
