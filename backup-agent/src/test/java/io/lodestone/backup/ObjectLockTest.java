package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.Repository;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** An attacker removes every version that the bucket's lock no longer protects. */
@Tag("slow")
final class ObjectLockTest {
  private static final String BUCKET = "locked";
  private static final Keyset KEYSET = Keyset.generate();

  @TempDir Path folder;

  @Test
  void locksKeptFilesAsLongAsNewestBase() throws Exception {
    Path key = Files.writeString(folder.resolve("ca.key"), "the key of the CA");
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
        S3Server server =
            S3Server.start(S3Product.MINIO, Files.createDirectory(folder.resolve("minio")));
        S3Client owner = client(server)) {
      owner.createBucket(r -> r.bucket(BUCKET).objectLockEnabledForBucket(true));
      String address = "s3://" + BUCKET + "/prod?endpoint=" + server.endpoint();
      long revision;
      try (Repository repository = Repository.openOrCreate(open(address, server), KEYSET)) {
        // What is written before the bucket has a retention stands for locks that have run out.
        snapshot(cluster, repository).keepFiles(new FileSelection(false, List.of(key))).run();
        lockNewVersions(owner);
        etcd.etcdctl("put", "written", "later");
        revision = snapshot(cluster, repository).run().durable();
      }

      assertThat(deleteUnlockedVersions(owner)).isPositive();

      try (Repository past =
          Repository.open(open(ObjectStores.asOf(address, Instant.now()), server), KEYSET)) {
        FileSets sets = past.fileSets();
        assertThat(sets.hosts()).hasSize(1);
        assertThat(sets.at(sets.hosts().get(0), Instant.MAX).orElseThrow().files())
            .anySatisfy(
                file ->
                    assertThat(file.content().map(ByteString::toStringUtf8))
                        .hasValue("the key of the CA"));
        assertThat(
                past.resolver(Clock.systemUTC()).toRestore(RecoveryTarget.NEWEST).plan().revision())
            .isEqualTo(revision);
      }
    }
  }

  private Backup snapshot(EtcdConnection cluster, Repository repository) {
    return Backup.of(cluster, repository).spoolDirectory(folder.resolve("spool")).snapshot();
  }

  private static ObjectStore open(String address, S3Server server) {
    return ObjectStores.open(
        address, new ObjectStoreCredentials(server.accessKey(), server.secretKey()));
  }

  private static S3Client client(S3Server server) {
    return S3Client.builder()
        .endpointOverride(URI.create(server.endpoint()))
        .forcePathStyle(true)
        .region(Region.US_EAST_1)
        .credentialsProvider(
            () -> AwsBasicCredentials.create(server.accessKey(), server.secretKey()))
        .build();
  }

  private static void lockNewVersions(S3Client owner) {
    owner.putObjectLockConfiguration(
        r ->
            r.bucket(BUCKET)
                .objectLockConfiguration(
                    lock ->
                        lock.objectLockEnabled("Enabled")
                            .rule(
                                rule ->
                                    rule.defaultRetention(d -> d.mode("COMPLIANCE").days(30)))));
  }

  private static int deleteUnlockedVersions(S3Client owner) {
    int deleted = 0;
    for (ObjectVersion version : owner.listObjectVersions(r -> r.bucket(BUCKET)).versions()) {
      try {
        owner.deleteObject(r -> r.bucket(BUCKET).key(version.key()).versionId(version.versionId()));
        deleted++;
      } catch (S3Exception e) {
        assertThat(e).hasMessageContaining("WORM");
      }
    }
    return deleted;
  }
}
