package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.RefusedStoreException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where Alibaba OSS and Google Cloud Storage differ from S3, according to their documents. */
final class ServiceQuirksTest {
  private static final ByteString DIGITS = ByteString.copyFromUtf8("0123456789");
  private static final String GOOGLE = "s3://b?endpoint=https://storage.googleapis.com";

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void asksOssForRangeThatEndsBeyondObject(String client) throws Exception {
    try (ImitatedService service = new ImitatedService(S3Dialect.OSS);
        ObjectStore store = service.open(client)) {
      store.overwrite("part", DIGITS);

      assertRange(store, 6, 64 << 20, "6789");
      assertThat(service.wholeObjectsSent()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void cutsRangeOutOfWholeObject(String client) throws Exception {
    try (ImitatedService service = new ImitatedService(S3Dialect.OSS);
        ObjectStore store = service.open(client)) {
      store.overwrite("part", DIGITS);
      service.ignoreRanges();

      assertRange(store, 6, 64 << 20, "6789");
      assertRange(store, 2, 3, "234");
      assertRange(store, 0, 3, "012");
      assertRange(store, 12, 3, "");
    }
  }

  private static void assertRange(ObjectStore store, long offset, long length, String expected)
      throws Exception {
    try (InputStream in = store.read("part", offset, length)) {
      assertThat(ByteString.readFrom(in).toStringUtf8()).isEqualTo(expected);
    }
  }

  @Test
  void givesUsableAddressWhenOssForbidsPublicEndpoint() {
    String hint =
        S3Failures.refused("list", 400, "PublicEndpointForbidden", new Exception()).hint();

    BucketAddress address = BucketAddress.ofS3(hint.substring(hint.indexOf("s3://")));

    assertThat(address.dialect()).isEqualTo(S3Dialect.OSS);
    assertThat(address.pathStyle()).isFalse();
    assertThat(hint).contains(address.bucket() + "." + address.endpoint().orElseThrow().getHost());
  }

  @Test
  void passesKmsKeyToGoogle() throws Exception {
    String key = "projects/p/locations/eu/keyRings/r/cryptoKeys/k";
    try (ImitatedService service = new ImitatedService(S3Dialect.GCS);
        ObjectStore store =
            ObjectStores.open(
                service.address() + "&dialect=gcs&sse-kms-key-id=" + key,
                new ObjectStoreCredentials("access", "secret"))) {
      assertThat(store.create("part", DIGITS)).isTrue();

      assertThat(service.lastKmsKey()).hasValue(key);
    }
  }

  @Test
  void reportsNoLockToRenewOnGoogle() throws Exception {
    try (ImitatedService service = new ImitatedService(S3Dialect.GCS);
        ObjectStore store = service.open("s3")) {
      assertThat(store.protection()).isEmpty();
    }
  }

  @Test
  void warnsOfKmsWithoutKey() throws Exception {
    try (ImitatedService service = new ImitatedService(S3Dialect.COS);
        ObjectStore store =
            ObjectStores.open(
                service.address() + "&dialect=cos&sse=kms",
                new ObjectStoreCredentials("access", "secret"))) {
      assertThat(store.checkBucket().orElseThrow().describe())
          .anyMatch(line -> line.contains("aws/s3"));
    }
    assertThat(new S3Backend().parse("s3://b?sse-kms-key-id=alias/own").warnings()).isEmpty();
  }

  @Test
  void namesEncryptionOnlyForRefusedUpload() {
    assertThat(S3Failures.refused("create a", 403, "AccessDenied", new Exception()).hint())
        .contains("sse-kms-key-id");
    assertThat(S3Failures.refused("read a", 403, "AccessDenied", new Exception()).hint())
        .doesNotContain("sse");
  }

  @Test
  void refusesOptionsThatGoogleLacks() {
    assertThatThrownBy(() -> ObjectStores.check(GOOGLE + "&as-of=2026-03-02T06:00:00Z"))
        .hasMessageContaining("cannot be read as it was");
    assertThatThrownBy(() -> ObjectStores.check(GOOGLE + "&sse=kms"))
        .hasMessageContaining("no sse=kms without a key");
  }

  /** The imitation of OSS answers S3's condition with NotImplemented, as Backblaze B2 does. */
  @Test
  void aServerThatRejectsTheConditionIsWrittenToWithout() throws Exception {
    ObjectStoreCredentials keys = new ObjectStoreCredentials("access", "secret");
    try (ImitatedService service = new ImitatedService(S3Dialect.OSS);
        ObjectStore plain = ObjectStores.open(service.address(), keys);
        ObjectStore chosen =
            ObjectStores.open(service.address() + "&conditional-writes=false", keys)) {
      assertThatThrownBy(() -> plain.create("a", ByteString.copyFromUtf8("first")))
          .isInstanceOfSatisfying(
              RefusedStoreException.class,
              e -> assertThat(e.hint()).contains("conditional-writes=false"));
      assertThat(chosen.create("a", ByteString.copyFromUtf8("first"))).isTrue();
      assertThat(chosen.create("a", ByteString.copyFromUtf8("second"))).isFalse();
      assertThat(plain.size("a")).isPresent();
    }
  }
}
