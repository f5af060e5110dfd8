package io.lodestone.cli.output;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.repository.contents.KeyVersion;
import java.util.Base64;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for how keys and values are shown, as stored or as hex bytes. Also formats them. */
public final class KeyValueFormatOptions {
  @Option(
      names = "--raw",
      description = "show values as stored, without decoding Kubernetes objects")
  private boolean raw;

  @Option(names = "--hex", description = "show keys and values as hex bytes in the table")
  private boolean hex;

  @Mixin private final ShowSecretsOption secrets = new ShowSecretsOption();

  public ShowSecretsOption secrets() {
    return secrets;
  }

  /** Whether values are wanted as they are stored. */
  public boolean showsBytes() {
    return raw || hex;
  }

  /** A key as one line of text, which can be typed back. */
  public String shown(ByteString key) {
    return hex ? KeyText.hex(key) : KeyText.of(key);
  }

  /** A value for people: an object of Kubernetes as JSON, anything else as its bytes. */
  String shownValue(ByteString value, Optional<DecodedValue> object) {
    if (object.isPresent()
        && (StorageCodec.hasMagic(value) || secrets.masks(object.get().object()))) {
      return TerminalSafeJson.line(secrets.shown(object.get()));
    }
    return hex ? KeyText.hex(value) : KeyText.ofValue(value);
  }

  /** A live key with all its numbers and its value. */
  ObjectNode json(KeyValue row, Optional<DecodedValue> object) {
    ObjectNode line = jsonOfKey(row);
    line.put("size", row.getValue().size());
    // An object replaces protobuf. JSON stays beside it, and so do bytes that could not be read.
    if (!StorageCodec.hasMagic(row.getValue()) || object.filter(DecodedValue::readable).isEmpty()) {
      putBytes(line, "value", row.getValue());
    }
    object.ifPresent(value -> line.set("object", secrets.shown(value)));
    return line;
  }

  /** A live key with all its numbers, without its value. */
  public ObjectNode jsonOfKey(KeyValue row) {
    ObjectNode line = JsonNodeFactory.instance.objectNode();
    putBytes(line, "key", row.getKey());
    line.put("createRevision", row.getCreateRevision());
    line.put("modRevision", row.getModRevision());
    line.put("version", row.getVersion());
    line.put("lease", Long.toHexString(row.getLease()));
    return line;
  }

  /**
   * Adds text under the name itself, and other bytes in Base64 under the name followed by {@code
   * Base64}.
   */
  public static void putBytes(ObjectNode line, String name, ByteString bytes) {
    if (bytes.isValidUtf8()) {
      line.put(name, bytes.toStringUtf8());
    } else {
      line.put(name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
  }

  /** A version of a key, without its value. */
  public static ObjectNode json(KeyVersion version) {
    ObjectNode line = JsonNodeFactory.instance.objectNode();
    line.put("revision", version.revision());
    version.at().ifPresent(at -> line.put("time", at.toString()));
    line.put("deleted", version.deleted());
    line.put("createRevision", version.createRevision());
    line.put("version", version.version());
    line.put("lease", Long.toHexString(version.lease()));
    line.put("size", version.valueBytes());
    return line;
  }
}
