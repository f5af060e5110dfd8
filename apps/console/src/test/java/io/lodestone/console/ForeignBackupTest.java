package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.Backup;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of two servers with one cluster id and one repository. */
@Tag("slow")
final class ForeignBackupTest {
  @TempDir Path folder;

  @Test
  void showsBackupOnlyForItsOwner() throws Exception {
    String peer = "http://127.0.0.1:" + FreePorts.take(1).get(0);
    try (EtcdCluster shop = server("shop", peer);
        EtcdCluster mill = server("mill", peer);
        Stage stage = new Stage(folder)) {
      Backup.of(shop.endpoints().get(0), "file:" + folder.resolve("backups"))
          .named("shop")
          .snapshot()
          .run();
      stage.settings(
          "defaults: {repository: 'file:FOLDER/backups'}\nclusters: {shop: {source: {endpoints: %s}}, mill: {source: {endpoints: %s}}}",
          shop.endpoints().get(0), mill.endpoints().get(0));
      stage.console();
      Script api = Script.loggedIn(stage.link());

      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(
              () -> {
                assertThat(api.json("/clusters/mill").toString())
                    .contains("belongs to cluster shop");
                assertThat(
                        api.json("/clusters/shop/backups")
                            .at("/backup/backupVerdict/restorable/revision")
                            .asLong())
                    .isEqualTo(2);
              });
    }
  }

  private EtcdCluster server(String name, String peer) throws Exception {
    EtcdCluster etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name))
            .token("etcd-cluster")
            .flags("--initial-advertise-peer-urls=" + peer, "--initial-cluster=m1=" + peer)
            .start();
    etcd.etcdctl("put", "owner", name);
    return etcd;
  }
}
