package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.BackupVerdict;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.Repository;
import io.lodestone.repository.Succession;
import io.lodestone.repository.Successions;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.TaggedObject;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void locksWhatRecoveryNeedsAsLongAsNewestBase(String client) throws Exception {
    Path key = Files.writeString(folder.resolve("ca.key"), "the key of the CA");
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
        S3Server server =
            S3Server.start(S3Product.MINIO, Files.createDirectory(folder.resolve("minio")));
        S3Client owner = client(server)) {
      owner.createBucket(r -> r.bucket(BUCKET).objectLockEnabledForBucket(true));
      String address =
          client.equals("s3")
              ? "s3://" + BUCKET + "/prod?endpoint=" + server.endpoint()
              : server.endpoint().replace("http", "minio") + "/" + BUCKET + "/prod?tls=false";
      long revision;
      List<String> needed;
      RestrictedStore store = new RestrictedStore(open(address, server));
      try (Repository repository = Repository.openOrCreate(store, KEYSET)) {
        repository.upgradeFormat();
        // What is written before the bucket has a retention stands for locks that have run out.
        snapshot(cluster, repository).keepFiles(new FileSelection(false, List.of(key))).run();
        Lineage lineage = repository.lineages().get(0);
        repository.fileSets().add("zz-other", new FileSet(Instant.EPOCH, List.of()));
        repository
            .successions()
            .record(
                new Successions.NewCluster(
                    Succession.Cause.RESTORE, lineage, 7, 1_000, OptionalLong.of(1), 0),
                Instant.now());
        repository.recordCopy(lineage, folder.resolve("copy").toString());
        needed =
            names(store).stream()
                .filter(
                    name ->
                        !name.matches(
                            ".*/(log|parts|takeovers|hashes|checks)/.*|requests/.*|files/.*/checked.json"))
                .toList();
        assertThat(String.join(" ", needed))
            .contains(
                "repository.json",
                "features/",
                "successions/",
                "origin.json",
                "owner.json",
                "notes/members/");
        lockNewVersions(owner);
        store.deniesFiles = true;
        snapshot(cluster, repository).run();
        assertThat(repository.verdict(lineage).problem().map(BackupVerdict.Finding::kind))
            .hasValue(BackupVerdict.Kind.LOCK_RENEWAL_FAILED);
        store.deniesFiles = false;
        etcd.etcdctl("put", "written", "later");
        revision = snapshot(cluster, repository).run().durable();
        assertThat(repository.verdict(lineage).findings()).isEmpty();
      }

      assertThat(deleteUnlockedVersions(owner)).isPositive();

      ObjectStore left = open(ObjectStores.asOf(address, Instant.now()), server);
      try (Repository past = Repository.open(left, KEYSET)) {
        assertThat(names(left)).containsAll(needed);
        assertThat(past.audit(past.lineages().get(0), Clock.systemUTC()).run().findings())
            .isEmpty();
        FileSets sets = past.fileSets();
        assertThat(sets.hosts()).hasSize(2);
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

  /** Imitates a policy that forbids writing kept files. */
  private static final class RestrictedStore extends ForwardingStore {
    volatile boolean deniesFiles;

    RestrictedStore(ObjectStore store) {
      super(store);
    }

    @Override
    public boolean replaceIfUnchanged(String name, TaggedObject object) throws IOException {
      if (deniesFiles && name.startsWith("files/")) {
        throw new RefusedStoreException("cannot write " + name, "change the policy", null);
      }
      return super.replaceIfUnchanged(name, object);
    }
  }

  private static List<String> names(ObjectStore store) throws IOException {
    return Streams.stream(store.list("", "")).map(StoredObject::name).toList();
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
