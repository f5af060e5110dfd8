package io.lodestone.repository.deletions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tells the age of a namespace from its stored object. */
final class TerminationsTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("/registry/namespaces/shop");
  private static final KeyGroup SHOP =
      new KeyGroup(KeyGroup.Kind.NAMESPACE, ByteString.copyFromUtf8("shop"), KeyGroup.REGISTRY);
  private static final long CREATED = 1_700_000_000;

  private static ByteString field(int number, Field.Builder value) {
    return UnknownFieldSet.newBuilder().addField(number, value.build()).build().toByteString();
  }

  private static ByteString nested(int number, ByteString message) {
    return field(number, Field.newBuilder().addLengthDelimited(message));
  }

  private static ByteString time(int number, long seconds) {
    return nested(number, field(1, Field.newBuilder().addVarint(seconds)));
  }

  private static ByteString namespace(ByteString moreMetadata) {
    return ByteString.copyFromUtf8("k8s\0")
        .concat(nested(2, nested(1, time(8, CREATED).concat(moreMetadata))));
  }

  private static boolean isShortLived(ByteString value, boolean wasSeenToAppear) {
    Terminations namespaces = new Terminations();
    KeyValue row = KeyValue.newBuilder().setKey(KEY).setVersion(2).setValue(value).build();
    Instant appeared = wasSeenToAppear ? Instant.EPOCH : Instant.MIN;
    namespaces.changed(SHOP, RevisionRecord.put(new Revision(5, 0), row), appeared, Instant.EPOCH);
    return namespaces.of(SHOP, Instant.EPOCH).filter(one -> one.isShortLived()).isPresent();
  }

  @Test
  void prefersTimestampsToObservedAge() {
    assertThat(isShortLived(namespace(time(9, CREATED + 86_399)), false)).isTrue();
    assertThat(isShortLived(namespace(time(9, CREATED + 86_400)), true)).isFalse();
  }

  @Test
  void ignoresUpdateWithoutDeletionTimestamp() {
    assertThat(isShortLived(namespace(ByteString.EMPTY), true)).isFalse();
  }

  @Test
  void usesObservedAgeOfEncryptedObject() {
    ByteString encrypted = ByteString.copyFromUtf8("k8s:enc:aescbc:v1:key1:...");
    assertThat(isShortLived(encrypted, true)).isTrue();
    assertThat(isShortLived(encrypted, false)).isFalse();
  }

  @Test
  void survivesDamagedJsonAndLeases() {
    String json =
        "{\"kind\":[1],\"metadata\":{\"labels\":{},\"creationTimestamp\":\"2026-11-01T00:00:00Z\"}}";
    assertThat(ObjectTimestamps.parse(ByteString.copyFromUtf8(json))).isPresent();
    ByteString lease =
        ByteString.copyFromUtf8("k8s\0").concat(nested(2, nested(2, time(4, CREATED))));
    assertThat(ObjectTimestamps.renewal(lease)).contains(Instant.ofEpochSecond(CREATED));
    Random random = new Random(1);
    for (int i = 0; i < 4_000; i++) {
      byte[] bytes = (i % 2 == 0 ? ByteString.copyFromUtf8(json) : lease).toByteArray();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      ByteString damaged = ByteString.copyFrom(bytes, 0, bytes.length - random.nextInt(3));
      assertThatCode(() -> ObjectTimestamps.parse(damaged)).doesNotThrowAnyException();
      assertThatCode(() -> ObjectTimestamps.renewal(damaged)).doesNotThrowAnyException();
    }
  }

  @Test
  void survivesDamagedObjects() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      byte[] bytes = namespace(time(9, CREATED + 60)).toByteArray();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      ByteString damaged = ByteString.copyFrom(bytes, 0, bytes.length - random.nextInt(3));
      assertThatCode(() -> isShortLived(damaged, false)).doesNotThrowAnyException();
    }
  }
}
