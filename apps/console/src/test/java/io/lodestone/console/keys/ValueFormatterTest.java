package io.lodestone.console.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.config.ClusterConfig.KubernetesConfig;
import io.lodestone.console.keys.FormattedValue.Format;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ValueFormatterTest {
  private static final List<String> PIECES =
      List.of(
          "a",
          " ",
          "\\n",
          "\\r",
          "\\t",
          "\\\\",
          "\\x00",
          "\\xff",
          "\\u202e",
          "ü",
          "😀",
          "{",
          "}",
          "[",
          "]",
          "\"",
          ":",
          ",",
          "1.50",
          "k8s\\x00",
          "<",
          "-");

  private final StorageCodec codec = new StorageCodec(EncryptionConfiguration.NONE);
  private final ValueFormatter formatter =
      new ValueFormatter(new KubernetesConfig(KeyLayout.DEFAULT, codec, Optional.empty()));

  private static KeyValue row(String key, ByteString value) {
    return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build();
  }

  private FormattedValue best(String key, String value) {
    return formatter.format(row(key, ByteString.copyFromUtf8(value)), Optional.empty());
  }

  @Test
  void anyValueIsShownWithoutHiddenCharactersAndSurvivesAForm() {
    Random random = new Random(42);
    for (int i = 0; i < 3000; i++) {
      ByteString value =
          KeyText.parse(
              random
                  .ints(random.nextInt(8), 0, PIECES.size())
                  .mapToObj(PIECES::get)
                  .collect(Collectors.joining()));
      for (Format format : Format.values()) {
        String shown =
            String.join(
                "",
                formatter.format(row("/registry/pods/a/b", value), Optional.of(format)).lines());
        assertThat(shown.codePoints().filter(letter -> letter != '\t' && KeyText.isHidden(letter)))
            .as(shown)
            .isEmpty();
      }
      ValueEncoding encoding = ValueEncoding.of(value);
      assertThat(encoding.decode(encoding.encode(value).replace("\n", "\r\n"))).isEqualTo(value);
      assertThat(ValueEncoding.ESCAPED.decode(ValueEncoding.ESCAPED.encode(value)))
          .isEqualTo(value);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"a\":1} trailing", "{\"a\":1}{}", "{\"a\":", "42", "", "[1,]"})
  void onlyOneCompleteObjectOrArrayCountsAsJson(String value) {
    assertThat(best("k", value).format()).isEqualTo(Format.TEXT);
  }

  @Test
  void jsonBelowRegistryIsNoObjectWithoutAKind() {
    assertThat(best("/registry/services/web", "{\"port\":80}").lines())
        .containsExactly("{", "  \"port\": 80", "}");
  }

  @Test
  void aHugeOrDeepValueIsCutShort() {
    assertThat(best("k", "line\n".repeat(300_000)))
        .matches(value -> value.truncated() && value.lines().size() == 4000);
    assertThat(best("k", "[".repeat(50_000) + "]".repeat(50_000)).format()).isEqualTo(Format.TEXT);
  }

  @Test
  void aSecretShowsNoDataWhereverItIsCutOrStored() throws IOException {
    ObjectNode secret = JsonTrees.object().put("apiVersion", "v1").put("kind", "Secret");
    secret.putObject("metadata").put("name", "db");
    secret.putObject("data").put("password", "c3dvcmRmaXNo");
    ByteString stored = codec.encode(secret);
    for (String key : List.of("/registry/secrets/shop/db", "/kubernetes.io/secrets/shop/db")) {
      for (int length = 0; length <= stored.size(); length++) {
        KeyValue row = row(key, stored.substring(0, length));
        for (Format format : Format.values()) {
          assertThat(
                  String.join("", formatter.format(row, Optional.of(format)).lines())
                      + formatter.preview(row))
              .doesNotContain("c3dv", "fish", "66 69 73 68");
        }
      }
    }
    assertThat(
            formatter
                .revealingSecrets()
                .format(row("/registry/secrets/shop/db", stored), Optional.empty())
                .lines())
        .contains("  password: c3dvcmRmaXNo");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'kind':'Secret','apiVersion':'v1','data':{'p':'c3dv'}}",
        " \n{'apiVersion':'v1','data':{'p':'c3dv'},'kind':'Secret'}",
        "{'kind':'Secret','stringData':{'p':'c3dv'}}",
        "{'apiVersion':'v1',,'data':{'p':'c3dv'},'kind':'Secret'}",
        "{'kind':'Secret','apiVersion':'v1','data':{'p':'c3dv",
        "{'apiVersion':'v1','kind':'SecretList','items':[{'data':{'p':'c3dv'}}]}",
        "{'apiVersion':'a.b/v1','kind':'Wrapper','spec':[{'kind':'Secret','data':{'p':'c3dv'}}]}",
        "apiVersion: v1\r\ndata:\r\n  p: c3dv\r\nkind: Secret\r\n",
        "kind: List\nitems:\n- data:\n    p: c3dv\n  kind: Secret\n",
        "a: 1\n---\n{kind: Secret, stringData: {p: c3dv}}",
        "'kind'  :\n  Secret\ndata: {p: c3dv}",
        "kind: >-\n  Secret\ndata: {p: c3dv}",
        "{'k\\\\u0069nd':'\\\\u0053ecret','data':{'p':'c3dv'}}",
        "name: &k Secret\nobject: {kind: *k, data: {p: c3dv}}",
        "base: &b {kind: Secret}\nobject: {<<: [*b], data: {p: c3dv}}",
        "file: |\n  kind: Secret\n  data: {p: c3dv}\n",
        "{'file':'kind: Secret\\\\ndata: {p: c3dv}'}",
        "'kind: Secret\\\\ndata: {p: c3dv}'",
        "a: 1\n# kind: Secret\n# data: {p: c3dv}",
        "{{- if .Values.db }}\n  kind: Secret\n  data:\n    p: c3dv\n{{- end }}",
        "applied {'kind':'Secret','data':{'p':'c3dv'}}",
        "\\xd9\\xd9\\xf7\\xa2Ddata\\xa1ApDc3dvDkindFSecret"
      })
  void aSecretThatIsNoProtobufIsMaskedBelowAnyKey(String manifest) {
    ByteString value = KeyText.parse(manifest.replace('\'', '"'));
    for (String key :
        List.of(
            "/k8s/secrets/shop/db", "/registry/a.b/wrappers/shop/db", "/registry/secrets/", "db")) {
      KeyValue row = row(key, value);
      for (Format format : Format.values()) {
        FormattedValue shown = formatter.format(row, Optional.of(format));
        assertThat(shown.masked()).as(key).isTrue();
        assertThat(shown + formatter.preview(row)).doesNotContain("c3dv", "63 33");
      }
      assertThat(formatter.revealingSecrets().format(row, Optional.empty()).masked()).isFalse();
    }
  }

  @Test
  void masksSecretInsideAnyEncodings() throws IOException {
    ObjectNode object = JsonTrees.object().put("apiVersion", "v1").put("kind", "Secret");
    object.putObject("data").put("password", "c3dvcmRmaXNo");
    ByteString yaml = ByteString.copyFromUtf8("kind: Secret\ndata:\n  password: c3dvcmRmaXNo\n");
    ByteString harmless = ByteString.copyFromUtf8("kind: ConfigMap\ndata:\n  name: Secret\n");
    for (long seed = 0; seed < 200; seed++) {
      for (ByteString inner : List.of(yaml, codec.encode(object), harmless)) {
        Random random = new Random(seed);
        ByteString value = inner;
        for (int layers = 1 + random.nextInt(4); layers > 0; layers--) {
          value = wrapped(value, random.nextInt(5));
        }
        assertThat(formatter.isSecret(row("any", value)))
            .as("seed %d: %s", seed, KeyText.ofValue(value))
            .isEqualTo(!inner.equals(harmless));
      }
    }
  }

  private ByteString wrapped(ByteString value, int way) throws IOException {
    String base64 = Base64.getMimeEncoder().encodeToString(value.toByteArray());
    boolean isText = value.isValidUtf8() && value.toStringUtf8().indexOf(0) < 0;
    String text = isText ? value.toStringUtf8() : base64;
    ObjectNode map = JsonTrees.object().put("apiVersion", "v1").put("kind", "ConfigMap");
    map.putObject("data").put("file", text);
    ByteString.Output packed = ByteString.newOutput();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      value.writeTo(out);
    }
    return switch (way) {
      case 0 -> ByteString.copyFromUtf8(base64);
      case 1 -> packed.toByteString();
      case 2 -> ByteString.copyFromUtf8(map.toString());
      case 3 -> ByteString.copyFromUtf8("files:\n- |\n" + text.indent(2));
      default -> codec.encode(map);
    };
  }

  @Test
  void masksCopyOfSecretInUnknownAnnotation() throws IOException {
    ObjectNode secret = JsonTrees.object().put("apiVersion", "v1").put("kind", "Secret");
    secret.putObject("data").put("password", "c3dvcmRmaXNo");
    String copy = secret.toString();
    secret.putObject("metadata").putObject("annotations").put("example.com/previous", copy);

    FormattedValue shown =
        formatter.format(row("/registry/secrets/shop/db", codec.encode(secret)), Optional.empty());

    assertThat(shown.toString()).doesNotContain("c3dv");
  }

  @Test
  void aReferenceToASecretIsShown() {
    assertThat(best("route", "data: 1\nrefs:\n- kind: Secret\n- data: 2\n").masked()).isFalse();
    String value = "{\"data\":1,\"certificateRefs\":[{\"kind\":\"Secret\",\"name\":\"db\"}]}";

    assertThat(best("gateway", value).masked()).isFalse();
  }

  @Test
  void aDiffKeepsThreeLinesAroundEachChange() {
    String before =
        IntStream.range(0, 30).mapToObj(Integer::toString).collect(Collectors.joining("\n"));

    ValueDiff diff =
        ValueDiff.of(
            formatter,
            Optional.of(row("k", ByteString.copyFromUtf8(before))),
            Optional.of(row("k", ByteString.copyFromUtf8(before.replace("15", "x")))));

    assertThat(diff.lines())
        .extracting(ValueDiff.Line::text)
        .containsExactly(
            "12 unchanged lines",
            "12",
            "13",
            "14",
            "15",
            "x",
            "16",
            "17",
            "18",
            "11 unchanged lines");
  }
}
