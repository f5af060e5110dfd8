package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SourceHashRecorderTest {
  /** A cluster that was restored with a bump is in that state until its first write. */
  @Test
  void aRevisionAtWhichTheSourceIsCompactedGetsNoHash(@TempDir Path folder) throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder)
                .flags("--heartbeat-interval=20", "--election-timeout=200")
                .start();
        EtcdConnection connection = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
        Repository repository =
            Repository.openOrCreate(ObjectStores.open(folder.resolve("backup").toString()))) {
      etcd.etcdctl("put", "a", "1");
      connection.compact(2);
      // A member remembers the hash of its last compaction until it ends.
      etcd.member(0).kill();
      etcd.member(0).start();
      etcd.awaitReady();
      SourceHashRecorder recorder =
          new SourceHashRecorder(connection, repository, Clock.systemUTC(), Long.MAX_VALUE);

      assertThat(recorder.attest(new Lineage(connection.clusterId().value(), 1), 2)).isEmpty();
    }
  }
}
