package io.lodestone.kubernetes.codec;

import static io.lodestone.kubernetes.TestJson.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values that an API server has stored, and what may be left of them. */
final class StorageCodecTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("/registry/configmaps/default/web");
  private static final ByteString CONFIG_MAP =
      ByteString.copyFrom(
          Base64.getDecoder()
              .decode(
                  "azhzAAoPCgJ2MRIJQ29uZmlnTWFwElIKQQoDd2ViEgAaB2RlZmF1bHQiACoFdWlkLTEyADgAQggI"
                      + "gIHIrAYQAFoKCgNhcHASA3dlYmIMCgRub3RlEgRmaW5lEg0KBWNvbG9yEgRibHVlGgAiAA=="));
  private static final String POD =
      "{'apiVersion':'v1','kind':'Pod','metadata':{'managedFields':[{'time':'2026-01-01T00:00:00Z','fieldsV1':{'f:spec':{}}}]},"
          + "'spec':{'priority':-1,'containers':[{'name':'web','resources':{'limits':{'cpu':'1'}},'livenessProbe':{'httpGet':{'port':'http'}}}]}}";

  private final StorageCodec codec = new StorageCodec(EncryptionConfiguration.NONE);

  @TempDir Path folder;

  @Test
  void theZerosThatProtobufHasAreLeftOut() {
    assertThat(decode(codec, CONFIG_MAP).object())
        .isEqualTo(
            json(
                "{'apiVersion':'v1','kind':'ConfigMap','data':{'color':'blue'},'metadata':{'name':'web','namespace':'default','uid':'uid-1',"
                    + "'creationTimestamp':'2024-01-01T00:00:00Z','labels':{'app':'web'},'annotations':{'note':'fine'}}}"));
    assertThat(codec.typeAndNamespace(CONFIG_MAP)).contains("v1 ConfigMap in default");
  }

  @Test
  void whatIsEncodedDecodesToTheSame() throws Exception {
    assertThat(decode(codec, codec.encode(json(POD))).object()).isEqualTo(json(POD));
  }

  @Test
  void whatViolatesTheSchemaIsNotEncoded() {
    assertThatThrownBy(() -> codec.encode(json(POD.replace("priority", "rank"))))
        .hasMessage("v1.PodSpec has no field rank");
    assertThatThrownBy(() -> codec.encode(json(POD.replace("-1", "'high'"))))
        .hasMessageContaining("priority");
  }

  @Test
  void aFieldOfANewerReleaseIsNamed() throws Exception {
    WireMessage envelope = WireMessage.parse(CONFIG_MAP.substring(4));
    ByteString object = WireMessage.parse(envelope.bytes(2)).with(99, "new").toByteString();

    DecodedValue decoded =
        decode(codec, CONFIG_MAP.substring(0, 4).concat(envelope.with(2, object).toByteString()));

    assertThat(decoded.readable()).isTrue();
    assertThat(decoded.problem().orElseThrow().cause()).contains("field 99 of v1.ConfigMap");
  }

  @Test
  void noTruncatedValuePassesForAnObject() throws Exception {
    for (ByteString value :
        List.of(codec.encode(json(POD)), ByteString.copyFromUtf8(json(POD).toString()))) {
      for (int length = 14; length < value.size(); length++) {
        DecodedValue decoded = decode(codec, value.substring(0, length));
        assertThat(decoded.readable()).isFalse();
        assertThat(decoded.problem().orElseThrow().cause()).contains("truncated");
      }
    }
  }

  @Test
  void aTreeThatWouldOverflowTheStackIsRefused() {
    String deep =
        "{\"kind\":\"Widget\",\"apiVersion\":\"v1\",\"spec\":"
            + "[".repeat(998)
            + "]".repeat(998)
            + "}";

    assertThat(decode(codec, ByteString.copyFromUtf8(deep)).problem().orElseThrow().cause())
        .contains("more than 200 levels");
  }

  @Test
  void anyDamageGivesAnObjectOrACause() throws Exception {
    Random random = new Random(40);
    ByteString pod = codec.encode(json(POD));
    for (int i = 0; i < 5_000; i++) {
      byte[] damaged = (i % 2 == 0 ? pod : CONFIG_MAP).toByteArray();
      for (int slips = random.nextInt(3); slips >= 0; slips--) {
        damaged[4 + random.nextInt(damaged.length - 4)] = (byte) random.nextInt(256);
      }
      DecodedValue decoded = decode(codec, ByteString.copyFrom(damaged));
      assertThat(decoded.readable() ? decoded.object().has("kind") : decoded.problem().isPresent())
          .isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"aescbc", "aesgcm", "secretbox"})
  void onlyTheRightKeyDecryptsAndOnlyACompleteValue(String provider) throws Exception {
    EncryptionKeyId id = new EncryptionKeyId(provider, "v1", "key1");
    EncryptionConfiguration right = keys(provider, "A".repeat(43) + "=");
    StorageCodec decrypting = new StorageCodec(right);
    ByteString value = right.encrypt(id, KEY, CONFIG_MAP);

    assertThat(decode(decrypting, value)).isEqualTo(decode(codec, CONFIG_MAP));
    assertThat(decode(codec, value).encryptedBy()).contains(id);
    assertThat(
            decode(new StorageCodec(keys(provider, "E".repeat(43) + "=")), value)
                .problem()
                .orElseThrow()
                .cause())
        .contains("does not decrypt it");
    for (int length = 8; length < value.size(); length++) {
      assertThat(decode(decrypting, value.substring(0, length)).readable()).isFalse();
    }
  }

  @Test
  void keysOfOneNameAreAllTriedButNoneIsChosenToEncrypt() throws Exception {
    EncryptionKeyId id = new EncryptionKeyId("aescbc", "v1", "key1");
    ByteString value = keys("aescbc", "A".repeat(32)).encrypt(id, KEY, CONFIG_MAP);
    EncryptionConfiguration both =
        keys("aescbc", "E".repeat(32) + "}, {name: key1, secret: " + "A".repeat(32));

    assertThat(decode(new StorageCodec(both), value).readable()).isTrue();
    assertThatThrownBy(() -> both.encrypt(id, KEY, CONFIG_MAP))
        .hasMessage("there are 2 aescbc keys called key1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hunter2!", "hunter22"})
  void anUnusableKeyIsNamedButNotShown(String secret) {
    assertThatThrownBy(() -> keys("aescbc", secret))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("key1")
        .hasMessageNotContaining(secret);
  }

  private EncryptionConfiguration keys(String provider, String secret) throws IOException {
    return EncryptionConfiguration.read(
        Files.writeString(
            folder.resolve("encryption.yaml"),
            "kind: EncryptionConfiguration\nresources: [{providers: [{identity: {}}, {"
                + provider
                + ": {keys: [{name: key1, secret: "
                + secret
                + "}]}}]}]"));
  }

  private static DecodedValue decode(StorageCodec codec, ByteString value) {
    return codec.decode(KEY, value, KubernetesRelease.NEWEST).orElseThrow();
  }
}
