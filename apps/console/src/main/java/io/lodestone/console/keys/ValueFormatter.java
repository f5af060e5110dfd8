package io.lodestone.console.keys;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.config.ClusterConfig.KubernetesConfig;
import io.lodestone.console.keys.FormattedValue.Format;
import io.lodestone.console.request.Failure;
import io.lodestone.console.text.Formats;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.codec.KubernetesRelease;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.print.KubectlJson;
import io.lodestone.kubernetes.print.KubectlYaml;
import io.lodestone.kubernetes.print.SecretMask;
import java.io.IOException;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Turns values into text. The data of Kubernetes' Secrets come out in no format, unless revealed.
 * Immutable.
 */
public final class ValueFormatter {
  private static final int MOST_LINES = 4000;
  private static final int MOST_CHARACTERS = 256 << 10;
  private static final int HEX_LINE_BYTES = 16;
  private static final int PREVIEW_CHARACTERS = 120;
  private static final JsonFactory JSON = new JsonFactory();

  private final KubernetesConfig kubernetes;
  private final boolean revealsSecrets;

  public ValueFormatter(KubernetesConfig kubernetes) {
    this(kubernetes, false);
  }

  private ValueFormatter(KubernetesConfig kubernetes, boolean revealsSecrets) {
    this.kubernetes = kubernetes;
    this.revealsSecrets = revealsSecrets;
  }

  public ValueFormatter revealingSecrets() {
    return new ValueFormatter(kubernetes, true);
  }

  /** Formats a value as wanted if it can be shown so, and else in its best format. */
  public FormattedValue format(KeyValue row, Optional<Format> wanted) {
    Optional<DecodedValue> decoded = object(row);
    boolean masked = !revealsSecrets && isSecret(row, decoded);
    Optional<DecodedValue> object = decoded.filter(found -> !masked || canMaskFields(found));
    Optional<String> json = object.isPresent() ? Optional.empty() : indentedJson(row.getValue());
    List<Format> formats = formats(row.getValue(), object.isPresent(), json.isPresent(), masked);
    Format format = wanted.filter(formats::contains).orElse(formats.get(0));
    Optional<ObjectNode> tree =
        object.map(DecodedValue::object).map(found -> masked ? SecretMask.apply(found) : found);
    String text =
        switch (format) {
          case YAML -> KubectlYaml.of(tree.orElseThrow());
          case JSON -> json.orElseGet(() -> KubectlJson.of(tree.orElseThrow()));
          case TEXT -> masked ? SecretMask.MASK : row.getValue().toStringUtf8();
          case HEX -> hexDump(row.getValue());
        };
    List<String> lines = lines(text);
    return new FormattedValue(
        format,
        formats,
        lines.subList(0, Math.min(lines.size(), MOST_LINES)),
        lines.size() > MOST_LINES || text.length() > MOST_CHARACTERS,
        masked,
        object
            .flatMap(found -> kubernetes.layout().parse(row.getKey()))
            .map(ref -> KeyText.visible(ref.toString())),
        object
            .flatMap(DecodedValue::problem)
            .map(problem -> Failure.of(new LodestoneException(problem.cause(), problem.hint()))));
  }

  /** A Secret inside another object has no fixed place, so that value is masked as a whole. */
  private static boolean canMaskFields(DecodedValue value) {
    return !value.readable()
        || (SecretMask.isSecret(value.object())
            && !holdsSecret(SecretMask.apply(value.object()).path("metadata")));
  }

  private static boolean holdsSecret(JsonNode tree) {
    return SecretManifests.areIn(ByteString.copyFromUtf8(tree.toString()));
  }

  /** The beginning of a value in one line. Empty for a Secret, and for an API server's objects. */
  public String preview(KeyValue row) {
    ByteString value = row.getValue();
    if (StorageCodec.hasMagic(value)
        || kubernetes.layout().parse(row.getKey()).isPresent()
        || isSecret(row)) {
      return "";
    }
    String text =
        KeyText.ofValue(value.size() > 4096 ? value.substring(0, PREVIEW_CHARACTERS) : value);
    return Formats.shortened(text, PREVIEW_CHARACTERS) + (value.size() > 4096 ? "…" : "");
  }

  public boolean isSecret(KeyValue row) {
    return isSecret(row, object(row));
  }

  /** Goes by the key too, since a Secret that is damaged does not tell its kind. */
  private boolean isSecret(KeyValue row, Optional<DecodedValue> object) {
    return row.getKey().startsWith(kubernetes.layout().key("secrets/"))
        || object.filter(found -> SecretMask.isSecret(found.object())).isPresent()
        || object
            .filter(DecodedValue::readable)
            .map(found -> holdsSecret(found.object()))
            .orElseGet(() -> SecretManifests.areIn(row.getValue()));
  }

  /** Other programs keep JSON below {@code /registry} too, but without an apiVersion and a kind. */
  private Optional<DecodedValue> object(KeyValue row) {
    boolean magic = StorageCodec.hasMagic(row.getValue());
    if (!magic && kubernetes.layout().parse(row.getKey()).isEmpty()) {
      return Optional.empty();
    }
    Optional<DecodedValue> decoded =
        kubernetes
            .codec()
            .decode(row.getKey(), row.getValue(), KubernetesRelease.NEWEST)
            .filter(
                found -> magic || (found.object().has("apiVersion") && found.object().has("kind")));
    decoded.ifPresent(
        found ->
            JsonTrees.objectAt(found.object(), "metadata")
                .put("resourceVersion", Long.toString(row.getModRevision())));
    return decoded;
  }

  private static List<Format> formats(
      ByteString value, boolean object, boolean json, boolean masked) {
    if (object) {
      return masked
          ? List.of(Format.YAML, Format.JSON)
          : List.of(Format.YAML, Format.JSON, Format.HEX);
    }
    if (masked) {
      return List.of(Format.TEXT);
    }
    if (json) {
      return List.of(Format.JSON, Format.TEXT, Format.HEX);
    }
    return value.isValidUtf8() ? List.of(Format.TEXT, Format.HEX) : List.of(Format.HEX);
  }

  /** Indents one JSON object or array. Numbers keep their digits, and names their order. */
  private static Optional<String> indentedJson(ByteString value) {
    if (!value.isValidUtf8() || value.size() > MOST_CHARACTERS) {
      return Optional.empty();
    }
    StringWriter text = new StringWriter();
    try (JsonParser in = JSON.createParser(value.toStringUtf8());
        JsonGenerator out = JSON.createGenerator(text).setPrettyPrinter(indentation())) {
      if (in.nextToken() == null || !in.currentToken().isStructStart()) {
        return Optional.empty();
      }
      do {
        if (in.currentToken().isNumeric()) {
          out.writeNumber(in.getText());
        } else {
          out.copyCurrentEvent(in);
        }
      } while (!in.getParsingContext().inRoot()
          && text.getBuffer().length() < 8 * MOST_CHARACTERS
          && in.nextToken() != null);
      out.flush();
      return in.getParsingContext().inRoot() && in.nextToken() == null
          ? Optional.of(text.toString())
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // no JSON, so it is shown as text
    }
  }

  private static DefaultPrettyPrinter indentation() {
    DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
    Separators separators =
        Separators.createDefaultInstance()
            .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
            .withObjectEmptySeparator("")
            .withArrayEmptySeparator("");
    return new DefaultPrettyPrinter(separators)
        .withObjectIndenter(indenter)
        .withArrayIndenter(indenter);
  }

  private static String hexDump(ByteString value) {
    StringJoiner dump = new StringJoiner("\n");
    for (int offset = 0;
        offset < value.size() && dump.length() <= MOST_CHARACTERS;
        offset += HEX_LINE_BYTES) {
      byte[] bytes =
          value.substring(offset, Math.min(value.size(), offset + HEX_LINE_BYTES)).toByteArray();
      StringBuilder ascii = new StringBuilder();
      for (byte one : bytes) {
        ascii.append(one >= ' ' && one < 0x7f ? (char) one : '.');
      }
      dump.add(
          String.format(
              Locale.ROOT,
              "%08x  %-47s  %s",
              offset,
              HexFormat.ofDelimiter(" ").formatHex(bytes),
              ascii));
    }
    return dump.toString();
  }

  private static List<String> lines(String text) {
    String shown = text.substring(0, Math.min(text.length(), MOST_CHARACTERS));
    return Splitter.on('\n')
        .splitToStream(shown.endsWith("\n") ? shown.substring(0, shown.length() - 1) : shown)
        .limit(MOST_LINES + 1)
        .map(
            line ->
                Splitter.on('\t')
                    .splitToStream(line)
                    .map(KeyText::visible)
                    .collect(Collectors.joining("\t")))
        .toList();
  }
}
