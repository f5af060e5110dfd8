package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.client.ClientOptions;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.V2Keys;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a backup does about state that raises no revision. */
@Tag("slow")
final class NonKeyStateTest {
  @TempDir Path folder;

  private String address() {
    return folder.resolve("backup").toString();
  }

  @Test
  void recordsV2Keys() throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.4"), folder.resolve("etcd"))
                .flags("--enable-v2")
                .start();
        Repository repository = Repository.openOrCreate(ObjectStores.open(address()))) {
      Lineage lineage = Backup.of(etcd.endpoints().get(0), address()).snapshot().run().lineage();
      assertThat(V2Note.read(new RepositorySource(repository, lineage).notes()).hasKeys())
          .isFalse();

      V2Keys.put(etcd, "/service/config");

      assertThat(Backup.of(etcd.endpoints().get(0), address()).snapshot().run().bases()).isOne();
      assertThat(V2Note.read(new RepositorySource(repository, lineage).notes()).hasKeys()).isTrue();
    }
  }

  @Test
  void takesBaseAfterAuthenticationIsTurnedOn() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start()) {
      etcd.etcdctl("user", "add", "root:r");
      etcd.etcdctl("user", "grant-role", "root", "root");
      ClientOptions root = ClientOptions.of(etcd.endpoints().get(0)).withUser("root", "r");
      assertThat(Backup.of(root, address()).untilCaughtUp().run().bases()).isOne();

      etcd.etcdctl("auth", "enable");

      assertThat(Backup.of(root, address()).untilCaughtUp().run().bases()).isOne();
      assertThat(Backup.of(root, address()).untilCaughtUp().run().bases()).isZero();
    }
  }
}
