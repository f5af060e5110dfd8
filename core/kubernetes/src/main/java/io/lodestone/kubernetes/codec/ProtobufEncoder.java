package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.lodestone.kubernetes.codec.Schema.Cardinality;
import io.lodestone.kubernetes.codec.Schema.MessageField;
import io.lodestone.kubernetes.codec.Schema.MessageType;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.List;
import java.util.Map;

/**
 * Encodes the JSON of a built-in object as protobuf. Writes only the fields that the JSON has. The
 * API server would write zeros for the others, and reads both alike. Immutable.
 */
final class ProtobufEncoder {
  private final Schema schema;

  ProtobufEncoder(Schema schema) {
    this.schema = schema;
  }

  /** Fails if the object has a field that the message lacks, or a value of a wrong type. */
  ByteString encode(MessageType type, JsonNode object) throws IOException {
    require(object.isObject(), type.name());
    ObjectNode remaining = JsonTrees.object().setAll((ObjectNode) object);
    ByteString bytes = takeFields(type, remaining);
    remaining.remove(List.of("apiVersion", "kind")); // only the envelope has them
    if (!remaining.isEmpty()) {
      throw new IOException(type.name() + " has no field " + remaining.fieldNames().next());
    }
    return bytes;
  }

  /** Encodes the fields of {@code type}, and removes them from {@code remaining}. */
  private ByteString takeFields(MessageType type, ObjectNode remaining) throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 128);
    for (MessageField field : type.fields().values()) {
      if (field.isInline()) {
        out.writeBytes(field.number(), takeFields(messageOf(field), remaining));
      } else if (remaining.has(field.name())) {
        write(field, remaining.remove(field.name()), out);
      }
    }
    out.flush();
    return bytes.toByteString();
  }

  private void write(MessageField field, JsonNode value, CodedOutputStream out) throws IOException {
    if (field.cardinality() == Cardinality.MAP) {
      require(value.isObject() || value.isNull(), field.name());
      for (Map.Entry<String, JsonNode> entry : value.properties()) {
        WireMessage pair =
            WireMessage.EMPTY.with(1, entry.getKey()).with(2, bytes(field, entry.getValue()));
        out.writeBytes(field.number(), pair.toByteString());
      }
    } else if (field.cardinality() == Cardinality.LIST) {
      require(value.isArray() || value.isNull(), field.name());
      for (JsonNode item : value) {
        writeOne(field, item, out);
      }
    } else if (!value.isNull() || field.scalar().filter(type -> type.accepts(value)).isPresent()) {
      writeOne(field, value, out);
    }
  }

  private void writeOne(MessageField field, JsonNode value, CodedOutputStream out)
      throws IOException {
    if (field.scalar().filter(type -> type.isVarint() && type.accepts(value)).isPresent()) {
      out.writeInt64(field.number(), value.asLong());
    } else {
      out.writeBytes(field.number(), bytes(field, value));
    }
  }

  private ByteString bytes(MessageField field, JsonNode value) throws IOException {
    if (field.scalar().isEmpty()) {
      return encode(messageOf(field), value);
    }
    require(field.scalar().get().accepts(value), field.name());
    try {
      return field.scalar().get().encode(value);
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new IOException(field.name() + " has a value that is not a " + field.type(), e);
    }
  }

  private MessageType messageOf(MessageField field) {
    return schema.message(field.type()).orElseThrow();
  }

  private static void require(boolean fits, String name) throws IOException {
    if (!fits) {
      throw new IOException(name + " has a value of the wrong type");
    }
  }
}
