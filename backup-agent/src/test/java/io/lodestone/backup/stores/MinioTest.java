package io.lodestone.backup.stores;

import static org.awaitility.Awaitility.await;

import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("ci")
@EnabledIf("isInstalled")
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"http", "https"})
final class MinioTest extends VersionedBucketSuite {
  private static S3Server server;

  @Parameter String scheme;

  static boolean isInstalled() {
    return S3Product.installed().anyMatch(S3Product.MINIO::equals);
  }

  /** One MinIO serves only one of the two schemes. */
  @BeforeParameterizedClassInvocation
  static void start(String scheme, @TempDir Path directory) throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("test", directory);
    if (scheme.equals("https")) {
      Identity tls = authority.issuePkcs8("server");
      Path certs = Files.createDirectory(directory.resolve("certs"));
      Files.copy(tls.certificate(), certs.resolve("public.crt"));
      Files.copy(tls.key(), certs.resolve("private.key"));
    }
    server = S3Server.start(S3Product.MINIO, directory);
    connectTo(server.endpoint().replace("http", scheme), authority);
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    server.close();
  }

  @Test
  void runningAgentReportsSuspendedVersioning() throws Exception {
    String bucket = owner.createBucket();
    owner.setVersioning(bucket, "Enabled");
    try (EtcdCluster etcd = startEtcd();
        EtcdConnection cluster = connect(etcd);
        Repository repository = Repository.openOrCreate(open(owner.address(bucket)))) {
      Lineage lineage = backup(cluster, repository).snapshot().run().lineage();
      owner.setVersioning(bucket, "Suspended");

      var agent = backup(cluster, repository).start();
      try {
        await()
            .atMost(Duration.ofMinutes(1))
            .pollInterval(Duration.ofSeconds(1))
            .until(
                () ->
                    BackupVerdict.read(repository, lineage).has(BackupVerdict.Kind.BUCKET_LIMITED));
      } finally {
        agent.close();
      }
    }
  }
}
