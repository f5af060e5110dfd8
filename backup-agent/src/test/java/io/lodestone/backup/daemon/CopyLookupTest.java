package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.Backup;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first backup of a cluster that has a {@code copy-to}. */
@NullMarked
@Tag("slow")
final class CopyLookupTest {
  @TempDir Path folder;

  @Test
  void storesFirstBackupWhileCopyHangs() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        EtcdCluster etcd = startEtcd()) {
      awaitFirstBackup(
          etcd,
          "{address: 's3://copy/prod?region=us-east-1&endpoint=http://127.0.0.1:%s', access-key-file: %s, secret-key-file: %<s}"
              .formatted(
                  silent.getLocalPort(), Files.writeString(folder.resolve("key"), "unused")));
    }

    assertThat(lineages("backup")).hasSize(1);
  }

  @Test
  void avoidsLineageNamesThatCopyAlreadyHas() throws Exception {
    String copy = folder.resolve("copy").toString();
    List<Lineage> copied;
    try (EtcdCluster etcd = startEtcd()) {
      Backup.of(etcd.endpoints().get(0), copy)
          .spoolDirectory(folder.resolve("earlier"))
          .snapshot()
          .run();
      copied = lineages("copy");

      awaitFirstBackup(etcd, copy);
    }

    assertThat(lineages("backup")).hasSize(1).doesNotContainAnyElementsOf(copied);
  }

  private EtcdCluster startEtcd() throws Exception {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
  }

  private void awaitFirstBackup(EtcdCluster etcd, String copy) throws Exception {
    etcd.etcdctl("put", "key", "value");
    String cluster =
        "  prod: {source: {endpoints: %s}, repository: %s, copy-to: %s, schedules: {copy: every 12h}}"
            .formatted(etcd.endpoints(), folder.resolve("backup"), copy);
    try (RunningDaemon agent = new RunningDaemon(folder, "agent", "clusters:", cluster)) {
      agent.awaitState("prod", "writing");
      agent.awaitDurable("prod", 2);
    }
  }

  private List<Lineage> lineages(String name) throws IOException {
    try (Repository repository =
        Repository.open(ObjectStores.open(folder.resolve(name).toString()))) {
      return repository.lineages();
    }
  }
}
