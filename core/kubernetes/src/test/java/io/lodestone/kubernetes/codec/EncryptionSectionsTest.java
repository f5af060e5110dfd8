package io.lodestone.kubernetes.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.print.KubectlYaml;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EncryptionSectionsTest {
  private static final ByteString OBJECT = ByteString.copyFromUtf8("k8s\0an object");
  private static final String SECRET = "/registry/secrets/shop/password";

  @TempDir Path folder;

  private static String provider(String cipher, String name, char filler) {
    String secret =
        Base64.getEncoder()
            .encodeToString(String.valueOf(filler).repeat(32).getBytes(StandardCharsets.UTF_8));
    return "{%s: {keys: [{name: %s, secret: '%s'}]}}".formatted(cipher, name, secret);
  }

  private Path file(String resources, String... providers) throws IOException {
    return Files.writeString(
        Files.createTempFile(folder, "encryption", ".yaml"),
        """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
          - resources: [%s]
            providers: [%s]
        """
            .formatted(resources, String.join(", ", providers)));
  }

  private static ValueSample sample(String key, ByteString value) {
    ValueSampler sampler = new ValueSampler();
    sampler.put(ByteString.copyFromUtf8(key), value);
    return sampler.samples().get(0);
  }

  private static ValueSample encrypted(Path file, String cipher, String name, String key)
      throws Exception {
    EncryptionKeyId id = new EncryptionKeyId(cipher, "v1", name);
    return sample(
        key, EncryptionConfiguration.read(file).encrypt(id, ByteString.copyFromUtf8(key), OBJECT));
  }

  /** Adds what is missing, and reads the result as an API server would get it. */
  private EncryptionSections amend(Path present, ValueSample sample, Path kept) throws IOException {
    EncryptionSections before = EncryptionSections.read(present);
    assertThat(before.canRead(sample)).isFalse();
    String yaml =
        KubectlYaml.of(
            before
                .withProviderFor(sample, List.of(EncryptionSections.read(kept)))
                .orElseThrow()
                .toTree());
    EncryptionSections after =
        EncryptionSections.read(Files.writeString(folder.resolve("amended.yaml"), yaml));
    assertThat(after.canRead(sample)).isTrue();
    return after;
  }

  @ParameterizedTest
  @CsvSource({"aescbc,new", "aesgcm,new", "secretbox,new", "aesgcm,old", "aescbc,old"})
  void appendsRotatedKeyAlsoIfItsNameWasUsedAgain(String cipher, String newName) throws Exception {
    Path kept = file("secrets", provider(cipher, "old", 'a'));
    Path present = file("secrets", provider(cipher, newName, 'b'));

    EncryptionSections amended = amend(present, encrypted(kept, cipher, "old", SECRET), kept);

    assertThat(amended.canRead(encrypted(present, cipher, newName, SECRET))).isTrue();
    assertThat(KubectlYaml.of(amended.toTree()))
        .as("the first key writes")
        .containsSubsequence("YmJi", "YWFh");
  }

  @Test
  void appendsIdentityForValuesFromBeforeEncryption() throws Exception {
    Path present = file("'*.*'", provider("aesgcm", "only", 'a'));

    assertThat(KubectlYaml.of(amend(present, sample(SECRET, OBJECT), present).toTree()))
        .containsSubsequence("aesgcm", "identity");
    assertThat(
            EncryptionSections.read(present)
                .canRead(sample("/registry/masterleases/10.0.0.1", OBJECT)))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "configmaps,/registry/configmaps/shop/settings",
    "widgets.example.com,/registry/example.com/widgets/shop/one",
    "nodes,/registry/minions/cp1"
  })
  void addsSectionForResourceThatIsNoLongerEncrypted(String resource, String key) throws Exception {
    Path kept = file(resource, provider("aesgcm", "old", 'a'));
    Path present = file("secrets", provider("aesgcm", "new", 'b'));

    assertThat(KubectlYaml.of(amend(present, encrypted(kept, "aesgcm", "old", key), kept).toTree()))
        .as("new values stay plain")
        .containsSubsequence("name: new", "identity", "name: old", resource);
  }

  @Test
  void addsNoKmsPluginAndNoUnknownKey() throws Exception {
    EncryptionSections kms = EncryptionSections.read(file("secrets", "{kms: {name: vault}}"));
    Path local = file("secrets", provider("aesgcm", "local", 'a'));
    ValueSample ofPlugin = sample(SECRET, ByteString.copyFromUtf8("k8s:enc:kms:v2:vault:data"));

    assertThat(kms.canRead(ofPlugin)).isTrue();
    assertThat(EncryptionSections.read(local).withProviderFor(ofPlugin, List.of(kms))).isEmpty();
    assertThat(kms.withProviderFor(encrypted(local, "aesgcm", "local", SECRET), List.of()))
        .isEmpty();
  }

  @Test
  void samplesOnlyLiveValues() {
    ValueSampler sampler = new ValueSampler();
    ByteString secret = ByteString.copyFromUtf8(SECRET);
    ByteString deleted = ByteString.copyFromUtf8(SECRET + "-2");
    sampler.put(secret, ByteString.copyFromUtf8("k8s:enc:aesgcm:v1:overwritten:x"));
    sampler.put(deleted, ByteString.copyFromUtf8("k8s:enc:aesgcm:v1:deleted:x"));
    sampler.put(secret, ByteString.copyFromUtf8("k8s:enc:aesgcm:v1:live:x"));
    sampler.delete(deleted);

    assertThat(sampler.samples())
        .map(one -> one.keyId().orElseThrow().name())
        .containsExactly("live");
  }
}
