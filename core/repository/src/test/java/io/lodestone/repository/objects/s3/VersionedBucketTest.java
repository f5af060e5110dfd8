package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.SharedS3Server;
import io.lodestone.repository.objects.SharedS3Server.Running;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.TaggedObject;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import java.io.InputStream;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.jupiter.params.support.ParameterDeclarations;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/** Versions, object lock and server-side encryption, each in a new bucket of MinIO. */
@Tag("slow")
@ParameterizedClass(name = "{0}", autoCloseArguments = false, allowZeroInvocations = true)
@ArgumentsSource(VersionedBucketTest.Minio.class)
final class VersionedBucketTest {
  private static final int NAMES = 12;

  private final S3Server server;
  private final ObjectStoreCredentials keys;
  private final S3Client owner;
  private final String bucket = "bucket-" + UUID.randomUUID();

  static final class Minio implements ArgumentsProvider {
    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      return S3Product.installed()
          .filter(S3Product.MINIO::equals)
          .map(product -> Arguments.of(SharedS3Server.of(product, context)));
    }
  }

  VersionedBucketTest(Running running) {
    server = running.server();
    keys = new ObjectStoreCredentials(server.accessKey(), server.secretKey());
    owner =
        S3Client.builder()
            .endpointOverride(URI.create(server.endpoint()))
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(
                () -> AwsBasicCredentials.create(keys.accessKey(), keys.secretKey()))
            .build();
  }

  @AfterEach
  void close() {
    owner.close();
  }

  @Test
  void everyEarlierStateIsReadWhereverPagesEnd() throws Exception {
    owner.createBucket(r -> r.bucket(bucket).objectLockEnabledForBucket(true));
    Map<Instant, TreeMap<String, String>> states = new LinkedHashMap<>();
    TreeMap<String, String> state = new TreeMap<>();
    Random random = new Random(1);
    try (ObjectStore store = open("s3", "")) {
      for (int change = 1; change <= 100; change++) {
        String name = "log/" + random.nextInt(NAMES);
        if (random.nextInt(3) == 0) {
          store.delete(name);
          state.remove(name);
        } else {
          state.put(name, "x".repeat(change));
          store.overwrite(name, ByteString.copyFromUtf8(state.get(name)));
        }
        Thread.sleep(2); // the server's times are in milliseconds
        if (change % 25 == 10) {
          states.put(Instant.now(), new TreeMap<>(state));
          Thread.sleep(2);
        }
      }
    }
    for (var then : states.entrySet()) {
      assertState(then.getKey(), then.getValue(), 3);
      assertState(then.getKey(), then.getValue(), 1_000);
    }
  }

  private void assertState(Instant time, NavigableMap<String, String> state, int pageKeys)
      throws Exception {
    BucketAddress address = BucketAddress.ofS3(ObjectStores.asOf(address("s3"), time));
    try (ObjectStore past = new PastBucket(address, Optional.of(keys), pageKeys)) {
      for (int i = 0; i < NAMES; i++) {
        String name = "log/" + i;
        assertThat(past.size(name).isPresent()).as(name).isEqualTo(state.containsKey(name));
        if (state.containsKey(name)) {
          try (InputStream in = past.read(name, 0, 1_000)) {
            assertThat(in).hasContent(state.get(name));
          }
        }
      }
      assertThat(past.list("", ""))
          .toIterable()
          .map(StoredObject::name)
          .containsExactlyElementsOf(state.keySet());
      assertThat(past.list("log/", "log/2"))
          .toIterable()
          .map(StoredObject::name)
          .containsExactlyElementsOf(state.tailMap("log/2", false).keySet());
      assertThat(past.listFolder("log/").objects())
          .map(StoredObject::name)
          .containsExactlyElementsOf(state.keySet());
      assertThatThrownBy(() -> past.delete("log/1")).hasMessageContaining("cannot be changed");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void listsOnlyLineagesThatHaveObjects(String client) throws Exception {
    owner.createBucket(r -> r.bucket(bucket).objectLockEnabledForBucket(true));
    List<Lineage> all = IntStream.rangeClosed(1, 5).mapToObj(i -> new Lineage(7, i)).toList();
    try (ObjectStore store = open(client, "")) {
      for (Lineage lineage : all) {
        store.overwrite("lineages/" + lineage + "/log/1", ByteString.EMPTY);
      }
      store.delete("lineages/" + all.get(0) + "/log/1");
      assertThat(Repository.open(store).lineages()).isEqualTo(all.subList(1, 5));
    }
    BucketAddress now = BucketAddress.ofS3(ObjectStores.asOf(address("s3"), Instant.now()));
    try (Repository past = Repository.open(new PastBucket(now, Optional.of(keys), 2))) {
      assertThat(past.lineages()).isEqualTo(all.subList(1, 5));
    }
  }

  @ParameterizedTest
  @CsvSource({"s3, ''", "minio, ''", "s3, &sse=s3", "minio, &sse-kms-key-id=" + S3Product.KMS_KEY})
  void replacesOnlyUnchangedObject(String client, String options) throws Exception {
    owner.createBucket(r -> r.bucket(bucket).objectLockEnabledForBucket(true));
    ByteString changed = ByteString.copyFromUtf8("changed");
    try (ObjectStore store = open(client, options)) {
      store.overwrite("note", ByteString.copyFromUtf8("first"));
      TaggedObject first = store.readTagged("note").orElseThrow();
      assertThat(store.replaceIfUnchanged("note", first)).isTrue();
      store.overwrite("note", changed);

      assertThat(store.replaceIfUnchanged("note", first)).isFalse();

      assertThat(store.readTagged("note").orElseThrow().bytes()).isEqualTo(changed);
      assertThat(owner.listObjectVersions(r -> r.bucket(bucket)).versions()).hasSize(3);
      assertThatThrownBy(() -> store.readTagged("none")).isInstanceOf(MissingObjectException.class);
    }
  }

  @Test
  void aPastThatCannotBeKnownIsRefused() {
    owner.createBucket(r -> r.bucket(bucket));
    try (ObjectStore past = open("minio", "&as-of=2020-01-01T00:00:00Z")) {
      assertThatThrownBy(() -> past.size("a")).hasMessageContaining("is not versioned");
    }
    assertThatThrownBy(() -> ObjectStores.asOf(address("s3"), Instant.now().plusSeconds(3_600)))
        .hasMessageContaining("in the future");
    assertThatThrownBy(() -> ObjectStores.asOf("/backups", Instant.EPOCH))
        .hasMessageContaining("cannot be read as it was");
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void theProtectionOfABucketIsTold(String client) throws Exception {
    try (ObjectStore store = open(client, "")) {
      owner.createBucket(r -> r.bucket(bucket));
      assertThat(store.protection().orElseThrow().describe())
          .isEqualTo("versions are off; object lock is off");
      owner.deleteBucket(r -> r.bucket(bucket));
      owner.createBucket(r -> r.bucket(bucket).objectLockEnabledForBucket(true));
      assertThat(store.protection().orElseThrow().describe()).endsWith("so backups are not locked");
      owner.putObjectLockConfiguration(
          r ->
              r.bucket(bucket)
                  .objectLockConfiguration(
                      lock ->
                          lock.objectLockEnabled("Enabled")
                              .rule(
                                  rule ->
                                      rule.defaultRetention(
                                          kept -> kept.mode("COMPLIANCE").days(30)))));
      assertThat(store.protection().orElseThrow().describe())
          .isEqualTo("versions are on; object lock is on (compliance, 30 days)");
      assertThat(store.create("locked", ByteString.copyFromUtf8("some"))).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "s3, sse=s3, AES256",
    "minio, sse=s3, AES256",
    "s3, sse-kms-key-id=" + S3Product.KMS_KEY + ", aws:kms",
    "minio, sse=kms&sse-kms-key-id=" + S3Product.KMS_KEY + ", aws:kms"
  })
  void theServerEncryptsIfTheAddressAsks(String client, String options, String algorithm)
      throws Exception {
    owner.createBucket(r -> r.bucket(bucket));
    try (ObjectStore store = open(client, "&" + options)) {
      store.create("created", ByteString.copyFromUtf8("some bytes"));
      store.overwrite("written", ByteString.copyFromUtf8("some bytes"));
      assertThat(store.create("created", ByteString.EMPTY)).isFalse();
      assertThat(store.list("", ""))
          .toIterable()
          .map(StoredObject::sizeBytes)
          .containsExactly(10L, 10L);
      try (InputStream in = store.read("created", 5, 100)) {
        assertThat(in).hasContent("bytes");
      }
    }
    for (String name : List.of("created", "written")) {
      HeadObjectResponse stored = owner.headObject(r -> r.bucket(bucket).key("prod/" + name));
      assertThat(stored.serverSideEncryptionAsString()).isEqualTo(algorithm);
    }
  }

  @Test
  void anEncryptionThatCannotBeHadIsRefused() {
    owner.createBucket(r -> r.bucket(bucket));
    assertThatThrownBy(() -> open("s3", "&sse=yes")).hasMessageContaining("has an unknown value");
    assertThatThrownBy(() -> open("s3", "&sse=s3&sse-kms-key-id=a"))
        .hasMessageContaining("cannot be used with");
    try (ObjectStore store = open("s3", "&sse-kms-key-id=no-such-key")) {
      assertThatThrownBy(() -> store.create("a", ByteString.copyFromUtf8("some")))
          .hasMessageContaining("cannot create a");
    }
  }

  private ObjectStore open(String client, String options) {
    return ObjectStores.open(address(client) + options, keys);
  }

  private String address(String client) {
    return client.equals("s3")
        ? "s3://" + bucket + "/prod?endpoint=" + server.endpoint()
        : server.endpoint().replace("http", "minio") + "/" + bucket + "/prod?tls=false";
  }
}
