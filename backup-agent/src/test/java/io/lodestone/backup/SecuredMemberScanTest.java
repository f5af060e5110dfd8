package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority.Identity;
import io.lodestone.testkit.production.ProductionCluster;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scans three members of stock etcd with mutual TLS and authentication, given one endpoint. */
@NullMarked
@Tag("slow")
final class SecuredMemberScanTest {
  private static final SourceHashPolicy SCAN = SourceHashPolicy.DEFAULT.upTo(0);

  @TempDir Path folder;

  @Test
  @Timeout(120)
  void scansAsRootAndFailsBackupOfUserWhoCannotScan() throws Exception {
    try (ProductionCluster etcd = new ProductionCluster(EtcdRelease.of("3.5"), folder);
        Repository repository =
            Repository.openOrCreate(ObjectStores.open("file:" + folder.resolve("repository")))) {
      etcd.grow();
      etcd.etcdctl("put", "outside-the-app", "1");

      try (EtcdConnection root = connect(etcd, etcd.root())) {
        Lineage lineage = backup(root, repository).snapshot().run().lineage();

        assertThat(new MemberChecks(repository.log(lineage)).read().agreedRevision()).isEqualTo(2);
        assertThat(new SourceKeyReader(root, repository, SCAN).digest(lineage, 2)).isPresent();
        assertUnfinishedScanFails(root, repository);
      }
      try (EtcdConnection app = connect(etcd, etcd.app())) {
        assertThatThrownBy(backup(app, repository).snapshot()::run)
            .hasMessageContaining("permission denied");
        assertThatThrownBy(backup(app, repository).untilCaughtUp()::run)
            .hasMessageContaining("permission denied");
        assertThatThrownBy(backup(app, repository)::run).hasMessageContaining("permission denied");
        if (EtcdRelease.of("3.5").minor().equals("3.5")) {
          assertThatThrownBy(() -> Voters.requireStatusAccess(Voters.survey(app)))
              .hasMessageContaining("permission denied");
        } else {
          // Newer releases report their status to every user.
          Voters.requireStatusAccess(Voters.survey(app));
        }
      }
    }
  }

  private static void assertUnfinishedScanFails(EtcdConnection root, Repository repository)
      throws Exception {
    Lineage lineage = new Lineage(root.clusterId().value(), 1);
    try (MemberGuard guard =
        new MemberGuard(
            root, repository, lineage, Optional.of(SCAN), Clock.systemUTC(), () -> {})) {
      guard.compareIfQuick();
      assertThatThrownBy(guard::requireScanned).hasMessageContaining("comparison of the members");
      guard.finishScan(() -> false);
      guard.requireScanned();
    }
  }

  private Backup backup(EtcdConnection cluster, Repository repository) {
    return Backup.of(cluster, repository)
        .spoolDirectory(folder)
        .flush(FlushPolicy.DEFAULT.hashed(SCAN));
  }

  private static EtcdConnection connect(ProductionCluster etcd, Identity user) {
    return EtcdConnection.open(
        ClientOptions.of(etcd.endpoints().get(0))
            .withTls(
                TlsOptions.trusting(etcd.caFile())
                    .withClientCertificate(user.certificate(), user.key())));
  }
}
