package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.FlakyTcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members of stock etcd that advertise only a shared address. The first loses writes. */
@NullMarked
@Tag("slow")
final class UnreachableMajorityTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final FlushPolicy UNCOMPARED =
      FlushPolicy.DEFAULT.hashed(SourceHashPolicy.DEFAULT.every(Optional.empty()));

  @TempDir Path folder;

  @Test
  void keepsLineageUntilOtherMembersAnswerOrComparisonsAreOff() throws Exception {
    try (FlakyTcpProxy service = FlakyTcpProxy.to("127.0.0.1:" + FreePorts.take(1).get(0));
        EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
                .members(3)
                .flags("--advertise-client-urls=http://" + service.endpoint())
                .start();
        EtcdConnection all =
            EtcdConnection.open(ClientOptions.of(etcd.endpoints().toArray(String[]::new)));
        Repository repository = Repository.openOrCreate(ObjectStores.open(address()))) {
      etcd.etcdctl("put", "saved", "1");
      Lineage lineage =
          Backup.of(all, repository).spoolDirectory(folder).snapshot().run().lineage();
      DatabaseEdits.losePuts(etcd, 0, "a", "b", "c");
      service.redirect(etcd.endpoints().get(1));
      backup(service).untilCaughtUp().run();
      service.redirect(etcd.endpoints().get(0));

      assertThatThrownBy(backup(service).snapshot()::run)
          .hasMessageContaining("too few others answer");

      AtomicBoolean waiting = new AtomicBoolean();
      AgentListener listener =
          new AgentListener() {
            @Override
            public void baseFailed(String reason) {
              waiting.set(true);
            }
          };
      try (RunningJob agent = backup(service).listener(listener).start()) {
        await().atMost(PATIENCE).untilTrue(waiting);
        etcd.etcdctl("put", "later", "1");
        service.balance(etcd.endpoints());
        await()
            .atMost(PATIENCE)
            .until(() -> LogTail.read(repository.log(lineage)).orElseThrow().revision() == 6);
        assertThat(agent.isRunning()).isTrue();
      }
      assertThat(repository.lineages()).containsExactly(lineage);

      service.redirect(etcd.endpoints().get(0));
      assertThat(backup(service).flush(UNCOMPARED).untilCaughtUp().run().lineage())
          .isEqualTo(lineage.nextTimeline());
    }
  }

  private String address() {
    return "file:" + folder.resolve("repository");
  }

  private Backup backup(FlakyTcpProxy service) {
    return Backup.of(service.endpoint(), address()).spoolDirectory(folder);
  }
}
