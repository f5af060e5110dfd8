package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.kubernetes.codec.Schema.MessageType;
import io.lodestone.kubernetes.remedy.ObjectRemedy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Decodes and encodes the values that kube-apiserver stores in etcd. Thread-safe.
 *
 * <pre>{@code
 * k8s\0 + runtime.Unknown   built-in types: 1 = (1 = apiVersion, 2 = kind), 2 = the object's protobuf
 * JSON                      custom resources, their definitions, and APIServices
 * k8s:enc:...               either of them, encrypted at rest
 * }</pre>
 *
 * An object keeps the API version in which it is stored. It has no resourceVersion, since that is
 * the key's mod revision.
 */
public final class StorageCodec {
  private static final String UPDATE_HINT = "a newer Lodestone may support it";
  private static final ByteString PROTOBUF_MAGIC = ByteString.copyFromUtf8("k8s\0");
  private static final ByteString CBOR_MAGIC = ByteString.fromHex("d9d9f7");
  private static final List<ByteString> JSON_BEGINNINGS =
      List.of(ByteString.copyFromUtf8("{\"apiVersion\":"), ByteString.copyFromUtf8("{\"kind\":"));

  private final Schema schema = new Schema();
  private final EncryptionConfiguration encryption;

  public StorageCodec(EncryptionConfiguration encryption) {
    this.encryption = encryption;
  }

  public Schema schema() {
    return schema;
  }

  /** Whether only an API server can have written this value. Anybody may store JSON. */
  public static boolean hasMagic(ByteString value) {
    return value.startsWith(PROTOBUF_MAGIC) || value.startsWith(EncryptionKeyId.MAGIC);
  }

  /** Decodes a value; empty if it has none of the stored forms. Damage is a result, no failure. */
  public Optional<DecodedValue> decode(
      ByteString etcdKey, ByteString value, KubernetesRelease release) {
    return value.startsWith(EncryptionKeyId.MAGIC)
        ? Optional.of(decrypt(etcdKey, value, release))
        : decodePlain(value, release);
  }

  /** The plain form of a value that is encrypted at rest, if a key fits; otherwise the value. */
  public ByteString decrypted(ByteString etcdKey, ByteString value) {
    return !value.startsWith(EncryptionKeyId.MAGIC)
        ? value
        : encryption.decrypt(etcdKey, value).stream()
            .filter(plain -> plain.startsWith(PROTOBUF_MAGIC) || decodeJson(plain).isPresent())
            .findFirst()
            .orElse(value);
  }

  /**
   * The type and namespace of an object, for example {@code apps/v1 Deployment in shop}. Empty if
   * the value is no object, or is encrypted.
   */
  public Optional<String> typeAndNamespace(ByteString value) {
    Optional<ObjectNode> header =
        value.startsWith(PROTOBUF_MAGIC)
            ? Optional.of(header(value))
            : decodeJson(value).map(DecodedValue::object);
    return header
        .filter(object -> object.has("kind"))
        .map(
            object -> {
              String namespace = object.path("metadata").path("namespace").asText();
              return typeOf(object) + (namespace.isEmpty() ? "" : " in " + namespace);
            });
  }

  /** Encodes a built-in object as protobuf, any other as JSON. Fails if it violates its schema. */
  public ByteString encode(ObjectNode object) throws IOException {
    ObjectNode stored = object.deepCopy();
    JsonTrees.objectAt(stored, "metadata").remove("resourceVersion");
    Optional<MessageType> type = messageOf(object);
    if (type.isEmpty()) {
      return ByteString.copyFromUtf8(stored + "\n");
    }
    WireMessage typeMeta =
        WireMessage.EMPTY
            .with(1, stored.get("apiVersion").asText())
            .with(2, stored.get("kind").asText());
    ByteString raw = new ProtobufEncoder(schema).encode(type.get(), stored);
    return PROTOBUF_MAGIC.concat(
        WireMessage.EMPTY.with(1, typeMeta.toByteString()).with(2, raw).toByteString());
  }

  private DecodedValue decrypt(ByteString etcdKey, ByteString value, KubernetesRelease release) {
    Optional<EncryptionKeyId> key = EncryptionKeyId.of(value);
    if (key.isEmpty()) {
      return DecodedValue.damaged(
          JsonTrees.object(), "the prefix of the encrypted value is truncated");
    }
    if (key.get().provider().equals("kms")) {
      return DecodedValue.encrypted(
          key.get(),
          "",
          "only an API server with that KMS plugin can read it: start one on a restored copy");
    }
    String reason =
        encryption.hasKeyFor(value) ? ", and the given key of that name does not decrypt it" : "";
    return encryption.decrypt(etcdKey, value).stream()
        .flatMap(plain -> decodePlain(plain, release).stream())
        .findFirst()
        .orElseGet(
            () ->
                DecodedValue.encrypted(
                    key.get(),
                    reason,
                    "provide the EncryptionConfiguration that the API server used at that time",
                    ObjectRemedy.NAME_ENCRYPTION_CONFIG));
  }

  private Optional<DecodedValue> decodePlain(ByteString value, KubernetesRelease release) {
    if (value.startsWith(CBOR_MAGIC)) {
      return Optional.of(
          DecodedValue.unreadable(
              JsonTrees.object(),
              "the value is CBOR, which this build does not read",
              UPDATE_HINT,
              ObjectRemedy.READ_RAW));
    }
    return value.startsWith(PROTOBUF_MAGIC)
        ? Optional.of(decodeProtobuf(value, release))
        : decodeJson(value);
  }

  private DecodedValue decodeProtobuf(ByteString value, KubernetesRelease release) {
    try {
      WireMessage envelope = WireMessage.parse(value.substring(PROTOBUF_MAGIC.size()));
      ObjectNode object = typeMeta(envelope);
      if (envelope.repeated(2).isEmpty()) {
        throw new IOException("it ends before the object");
      }
      Optional<MessageType> type = messageOf(object);
      if (type.isEmpty()) {
        return DecodedValue.unreadable(
            header(value),
            "the kind " + typeOf(object) + " is unknown",
            UPDATE_HINT,
            ObjectRemedy.READ_RAW);
      }
      ProtobufDecoder decoder = new ProtobufDecoder(schema, release);
      DecodedValue decoded =
          DecodedValue.of(object.setAll(decoder.decode(type.get(), envelope.bytes(2))));
      return decoder
          .unknownField()
          .map(
              field ->
                  decoded.withProblem(
                      field + " is unknown, and is omitted", UPDATE_HINT, ObjectRemedy.READ_RAW))
          .orElse(decoded);
    } catch (InvalidProtocolBufferException e) {
      return DecodedValue.damaged(
          header(value), "the protobuf is truncated or damaged (" + value.size() + " bytes)");
    } catch (IOException e) {
      return DecodedValue.damaged(
          header(value), "the protobuf is truncated or damaged: " + e.getMessage());
    }
  }

  /** As much of type and metadata as can be read. Field 1 of every kind is its ObjectMeta. */
  private ObjectNode header(ByteString value) {
    ObjectNode header = JsonTrees.object();
    try {
      WireMessage envelope = WireMessage.parse(value.substring(PROTOBUF_MAGIC.size()));
      header.setAll(typeMeta(envelope));
      MessageType objectMeta = schema.message("meta.k8s.io/v1.ObjectMeta").orElseThrow();
      ByteString metadata = WireMessage.parse(envelope.bytes(2)).bytes(1);
      return header.set(
          "metadata",
          new ProtobufDecoder(schema, KubernetesRelease.NEWEST).decode(objectMeta, metadata));
    } catch (IOException e) {
      return header; // decoding the whole value reports the damage
    }
  }

  private static ObjectNode typeMeta(WireMessage envelope) throws IOException {
    WireMessage type = WireMessage.parse(envelope.bytes(1));
    if (type.text(2).isEmpty()) {
      throw new IOException("it has no kind");
    }
    return JsonTrees.object().put("apiVersion", type.text(1)).put("kind", type.text(2));
  }

  private static Optional<DecodedValue> decodeJson(ByteString value) {
    if (value.isEmpty() || value.byteAt(0) != '{') {
      return Optional.empty();
    }
    try {
      return Optional.of(JsonTrees.objectAt(JsonTrees.parse(value)))
          .filter(object -> object.has("apiVersion") && object.has("kind"))
          .map(DecodedValue::of);
    } catch (IOException e) {
      return JSON_BEGINNINGS.stream().anyMatch(value::startsWith)
          ? Optional.of(
              DecodedValue.damaged(
                  JsonTrees.object(), "the value is truncated or damaged: " + e.getMessage()))
          : Optional.empty();
    }
  }

  private Optional<MessageType> messageOf(ObjectNode object) {
    return schema.message(object.path("apiVersion").asText() + "." + object.path("kind").asText());
  }

  private static String typeOf(ObjectNode object) {
    return object.path("apiVersion").asText() + " " + object.path("kind").asText();
  }
}
