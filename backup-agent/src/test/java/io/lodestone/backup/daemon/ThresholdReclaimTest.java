package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ThresholdReclaimTest {
  private static final int QUOTA = 8 << 20;

  @TempDir Path folder;

  @Test
  void aClusterThatHasRunOutOfSpaceTakesWritesAgainAndItsBackupHasNoGap() throws Exception {
    Path backups = folder.resolve("repository");
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
                .flags("--quota-backend-bytes=" + QUOTA)
                .start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)))) {
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("key"))
              .setValue(ByteString.copyFrom(new byte[QUOTA / 32]))
              .build();
      assertThatThrownBy(
              () ->
                  IntStream.range(0, 1_000).forEach(i -> cluster.write(KVGrpc.getPutMethod(), put)))
          .hasMessageContaining("database space exceeded");
      long full = cluster.revision();

      try (RunningDaemon agent =
          new RunningDaemon(
              folder,
              "one",
              "clusters:",
              "  prod:",
              "    source: {endpoints: " + etcd.endpoints() + "}",
              "    repository: " + backups,
              "    reclaim-above: 70%",
              "    schedules: {reclaim: every 1s}")) {
        agent.awaitMetric(
            "lodestone_agent_task_success_timestamp_seconds{cluster=\"prod\",task=\"reclaim\"}", 1);
        agent.awaitDurable(
            "prod", cluster.write(KVGrpc.getPutMethod(), put).getHeader().getRevision());
      }

      try (Repository repository = Repository.open(ObjectStores.open(backups.toString()))) {
        assertThat(RepositoryDescriber.restorable(repository, repository.lineages().get(0)))
            .singleElement()
            .satisfies(range -> assertThat(range.firstRevision()).isLessThanOrEqualTo(2))
            .returns(full + 1, RepositoryDescription.Range::lastRevision);
      }
    }
  }
}
