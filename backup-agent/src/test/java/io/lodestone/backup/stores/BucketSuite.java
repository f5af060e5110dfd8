package io.lodestone.backup.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.Backup;
import io.lodestone.backup.setup.BackupSetup;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.BucketContract;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryReport;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract of object stores, and one setup, backup, expiry and restore of stock etcd. */
abstract class BucketSuite extends BucketContract {
  @TempDir Path folder;

  /** What the setup has said. */
  final List<String> steps = new ArrayList<>();

  @Test
  void backsUpExpiresAndRestores() throws Exception {
    try (EtcdCluster etcd = startEtcd();
        EtcdConnection cluster = connect(etcd)) {
      etcd.etcdctl("put", "first", "in the expired base");
      Lineage lineage = setUp(etcd, address()).lineage();
      assertThat(steps).anyMatch(step -> step.startsWith("the bucket passed its checks of"));
      try (Repository repository = Repository.open(open(address()))) {
        etcd.etcdctl("put", "second", "in the kept base");
        backup(cluster, repository).snapshot().run();
        etcd.etcdctl("put", "third", "in the log");
        backup(cluster, repository).untilCaughtUp().run();

        ExpiryReport expiry =
            Expiry.run(repository, lineage, RetentionPolicy.parse("1 base"), Clock.systemUTC());

        assertThat(expiry.objects()).isPositive();
        assertThat(expiry.refused()).isEmpty();
        assertRestores(address(), etcd);
      }
    }
  }

  final void assertRestores(String address, EtcdCluster source) throws Exception {
    EtcdCluster.Plan plan = plan("restored");
    BackupRepository backup = RestoreSource.repository(address);
    Restore.from(credentials().map(backup::withCredentials).orElse(backup))
        .into(
            RestoreTarget.dataDirectory(
                plan.dataDir("m1"),
                "m1",
                InitialCluster.parse(plan.token(), List.of("m1=" + plan.peerUrls().get("m1")))))
        .run();
    try (EtcdCluster restored = plan.start()) {
      assertThat(restored.etcdctl("get", "", "--prefix"))
          .isNotBlank()
          .isEqualTo(source.etcdctl("get", "", "--prefix"));
    }
  }

  /** Does what {@code init} does. */
  final BackupSetup.Result setUp(EtcdCluster etcd, String address) throws Exception {
    BackupSetup setup =
        BackupSetup.of(
            ClientOptions.of(etcd.endpoints().get(0)), address, folder.resolve("agent.yaml"));
    credentials().ifPresent(setup::withCredentials);
    return setup.withoutEncryption().withoutEtcdSearch().reportingTo(steps::add).run();
  }

  final Backup backup(EtcdConnection cluster, Repository repository) {
    return Backup.of(cluster, repository).spoolDirectory(folder.resolve("spool")).withoutRetries();
  }

  final ObjectStore open(String address) {
    return ObjectStores.open(address, credentials());
  }

  final EtcdCluster startEtcd() throws Exception {
    return plan("source").start();
  }

  static EtcdConnection connect(EtcdCluster etcd) {
    return EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
  }

  private EtcdCluster.Plan plan(String name) throws Exception {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name))
        .flags("--heartbeat-interval=20", "--election-timeout=200");
  }
}
