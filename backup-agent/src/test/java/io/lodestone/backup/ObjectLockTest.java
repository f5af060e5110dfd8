package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.SecondRepositories;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.TaggedObject;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Feature;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.restore.archive.SnapshotImport;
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
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
    try (EtcdCluster etcd = startEtcd("etcd");
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
        S3Server server = startMinio();
        S3Client owner = client(server)) {
      createBucket(owner);
      String address =
          client.equals("s3")
              ? address(server)
              : server.endpoint().replace("http", "minio") + "/" + BUCKET + "/prod?tls=false";
      long revision;
      List<String> needed;
      RestrictedStore store = new RestrictedStore(open(address, server));
      try (Repository repository = Repository.openOrCreate(store, KEYSET)) {
        repository.root().require(Set.of(Feature.PREFIXES)); // stores a marker
        // What is written before the bucket has a retention stands for locks that have run out.
        snapshot(cluster, repository).keepFiles(new FileSelection(false, List.of(key))).run();
        Lineage lineage = repository.lineages().get(0);
        repository.fileSets().add("zz-other", new FileSet(Instant.EPOCH, List.of()));
        new Successions(repository)
            .record(
                new Successions.NewCluster(
                    Succession.Cause.RESTORE, lineage, 7, 1_000, OptionalLong.of(1), 0),
                Instant.now());
        SecondRepositories.record(
            repository.log(lineage), folder.resolve("copy").toString(), repository.warnings());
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
        assertThat(
                BackupVerdict.read(repository, lineage).problem().map(BackupVerdict.Finding::kind))
            .hasValue(BackupVerdict.Kind.LOCK_RENEWAL_FAILED);
        store.deniesFiles = false;
        etcd.etcdctl("put", "written", "later");
        revision = snapshot(cluster, repository).run().durable();
        assertThat(BackupVerdict.read(repository, lineage).findings()).isEmpty();
      }

      assertThat(deleteUnlockedVersions(owner)).isPositive();

      ObjectStore left = open(ObjectStores.asOf(address, Instant.now()), server);
      try (Repository past = Repository.open(left, KEYSET)) {
        assertThat(names(left)).containsAll(needed);
        assertThat(
                new BackupAudit(past, past.lineages().get(0), Clock.systemUTC()).run().findings())
            .isEmpty();
        FileSets sets = past.fileSets();
        assertThat(sets.hosts()).hasSize(2);
        assertThat(sets.at(sets.hosts().get(0), Instant.MAX).orElseThrow().files())
            .anySatisfy(
                file ->
                    assertThat(file.content().map(ByteString::toStringUtf8))
                        .hasValue("the key of the CA"));
        assertThat(
                new LineageResolver(past, Clock.systemUTC())
                    .toRestore(RecoveryTarget.NEWEST)
                    .plan()
                    .revision())
            .isEqualTo(revision);
      }
    }
  }

  @Test
  void locksRootAndMarkAsLongAsImportedBase() throws Exception {
    String file = folder.resolve("snapshot.db").toString();
    try (EtcdCluster etcd = startEtcd("etcd")) {
      etcd.etcdctl("put", "key", "value");
      etcd.etcdctl("snapshot", "save", file);
    }
    try (S3Server server = startMinio();
        S3Client owner = client(server)) {
      createBucket(owner);
      ObjectStore store = open(address(server), server);
      try (Repository repository = Repository.openOrCreate(store, KEYSET)) {
        repository.root().require(Set.of(Feature.PREFIXES)); // stores a marker
        List<String> needed = names(store);
        lockNewVersions(owner);
        SnapshotImport.of(List.of(file)).into(repository);
        Lineage lineage = repository.lineages().get(0);
        new Marks(repository.log(lineage)).add(2, Clock.systemUTC());

        assertThat(deleteUnlockedVersions(owner)).isPositive();

        assertThat(names(store)).contains("repository.json").containsAll(needed);
        assertThat(new Marks(repository.log(lineage)).list())
            .extracting(Mark::revision)
            .containsExactly(2L);
        assertThat(RepositoryVerifier.verify(repository, (objects, bytes) -> {}).problems())
            .isEmpty();
      }
    }
  }

  @Test
  void repeatsFailedRenewalOfEndedLineage() throws Exception {
    try (EtcdCluster oldEtcd = startEtcd("old");
        EtcdCluster newEtcd = startEtcd("new");
        EtcdConnection ended = EtcdConnection.open(ClientOptions.of(oldEtcd.endpoints().get(0)));
        EtcdConnection next = EtcdConnection.open(ClientOptions.of(newEtcd.endpoints().get(0)));
        S3Server server = startMinio();
        S3Client owner = client(server)) {
      createBucket(owner);
      RestrictedStore store = new RestrictedStore(open(address(server), server));
      try (Repository repository = Repository.openOrCreate(store, KEYSET)) {
        FileSet replaced = new FileSet(Instant.EPOCH, List.of());
        repository.fileSets().add("host", replaced);
        lockNewVersions(owner);
        store.deniesFiles = true;
        snapshot(ended, repository).run();
        Lineage lineage = repository.lineages().get(0);
        assertThat(
                BackupVerdict.read(repository, lineage).has(BackupVerdict.Kind.LOCK_RENEWAL_FAILED))
            .isTrue();

        store.deniesFiles = false;
        repository.fileSets().add("host", new FileSet(Instant.now(), List.of()));
        new Successions(repository)
            .recordMove(ended.clusterId().value(), next.clusterId().value(), 1, Instant.now());
        snapshot(next, repository).run();
        assertThat(deleteUnlockedVersions(owner)).isPositive();

        assertThat(repository.fileSets().at("host", Instant.EPOCH)).contains(replaced);
        assertThat(
                BackupVerdict.read(repository, lineage).has(BackupVerdict.Kind.LOCK_RENEWAL_FAILED))
            .isFalse();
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

  private EtcdCluster startEtcd(String name) throws IOException, InterruptedException {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).start();
  }

  private S3Server startMinio() throws IOException, InterruptedException {
    return S3Server.start(S3Product.MINIO, Files.createDirectory(folder.resolve("minio")));
  }

  private static void createBucket(S3Client owner) {
    owner.createBucket(r -> r.bucket(BUCKET).objectLockEnabledForBucket(true));
  }

  private static String address(S3Server server) {
    return "s3://" + BUCKET + "/prod?region=us-east-1&endpoint=" + server.endpoint();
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
