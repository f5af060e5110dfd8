package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.lodestone.kubernetes.codec.Schema.Cardinality;
import io.lodestone.kubernetes.codec.Schema.MessageField;
import io.lodestone.kubernetes.codec.Schema.MessageType;
import io.lodestone.kubernetes.codec.Schema.Presence;
import java.io.IOException;
import java.util.Optional;

/**
 * Decodes the protobuf of one built-in object to the JSON that Go's {@code encoding/json} makes of
 * it. The API server writes every field that is no pointer, also if it is zero. So the schema
 * decides which zeros JSON leaves out. Confined to one thread.
 */
final class ProtobufDecoder {
  private final Schema schema;
  private final KubernetesRelease release;
  private Optional<String> unknownField = Optional.empty();

  ProtobufDecoder(Schema schema, KubernetesRelease release) {
    this.schema = schema;
    this.release = release;
  }

  /** A field with a value that was skipped, since the schema lacks it. */
  Optional<String> unknownField() {
    return unknownField;
  }

  ObjectNode decode(MessageType type, ByteString bytes) throws IOException {
    ObjectNode object = JsonTrees.object();
    CodedInputStream in = bytes.newCodedInput();
    in.enableAliasing(true);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      MessageField field = type.fields().get(WireFormat.getTagFieldNumber(tag));
      if (field == null) {
        skip(type, tag, in);
      } else {
        read(field, WireFormat.getTagWireType(tag), in, object);
      }
    }
    for (MessageField field : type.fields().values()) {
      if (!object.has(field.name()) && field.is(Presence.NULLABLE, release)) {
        object.putNull(field.name());
      }
    }
    return object;
  }

  private void read(MessageField field, int wireType, CodedInputStream in, ObjectNode object)
      throws IOException {
    Optional<ScalarType> varint = field.scalar().filter(ScalarType::isVarint);
    if (wireType
        != (varint.isPresent()
            ? WireFormat.WIRETYPE_VARINT
            : WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
      throw new IOException("the field " + field.name() + " has wire type " + wireType);
    }
    if (field.cardinality() == Cardinality.MAP) {
      WireMessage entry = WireMessage.parse(in.readBytes());
      object.withObjectProperty(field.name()).set(entry.text(1), value(field, entry.bytes(2)));
      return;
    }
    JsonNode value =
        varint.isPresent() ? varint.get().decode(in.readInt64()) : value(field, in.readBytes());
    if (field.cardinality() == Cardinality.LIST) {
      object.withArrayProperty(field.name()).add(value);
    } else if (field.isInline()) {
      object.setAll((ObjectNode) value);
    } else if (!isZero(value) || !field.is(Presence.OMIT_ZERO, release)) {
      object.set(field.name(), value);
    }
  }

  private JsonNode value(MessageField field, ByteString bytes) throws IOException {
    return field.scalar().isPresent()
        ? field.scalar().get().decode(bytes)
        : decode(schema.message(field.type()).orElseThrow(), bytes);
  }

  private static boolean isZero(JsonNode value) {
    return value.isTextual() ? value.asText().isEmpty() : value.isEmpty() && value.asLong() == 0;
  }

  private void skip(MessageType type, int tag, CodedInputStream in) throws IOException {
    boolean hasValue =
        switch (WireFormat.getTagWireType(tag)) {
          case WireFormat.WIRETYPE_VARINT -> in.readInt64() != 0;
          case WireFormat.WIRETYPE_LENGTH_DELIMITED -> !in.readBytes().isEmpty();
          case WireFormat.WIRETYPE_FIXED64 -> in.readFixed64() != 0;
          default -> throw new IOException(type.name() + " has the invalid tag " + tag);
        };
    if (hasValue) {
      unknownField =
          Optional.of("field " + WireFormat.getTagFieldNumber(tag) + " of " + type.name());
    }
  }
}
