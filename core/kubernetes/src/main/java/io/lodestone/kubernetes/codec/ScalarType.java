package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Locale;

/**
 * The types of fields that JSON does not show as messages. Besides protobuf's own, these are the
 * messages of k8s.io/apimachinery with a JSON form of their own, such as {@code Quantity}.
 */
enum ScalarType {
  BOOL,
  INT32,
  INT64,
  STRING,
  BYTES,
  TIME,
  MICRO_TIME,
  QUANTITY,
  INT_OR_STRING,
  /** {@code RawExtension} and {@code FieldsV1}. */
  RAW_JSON,
  /** A list as the value of a map. */
  STRING_LIST;

  private static final DateTimeFormatter MICROSECONDS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  boolean isVarint() {
    return this == BOOL || this == INT32 || this == INT64;
  }

  /** Decodes a varint to the node that parsing its JSON would give. */
  JsonNode decode(long varint) {
    if (this == BOOL) {
      return BooleanNode.valueOf(varint != 0);
    }
    return this == INT32 || varint == (int) varint
        ? IntNode.valueOf((int) varint)
        : LongNode.valueOf(varint);
  }

  JsonNode decode(ByteString bytes) throws IOException {
    return switch (this) {
      case BOOL, INT32, INT64 -> throw new IOException("bytes in place of a number");
      case STRING -> TextNode.valueOf(bytes.toStringUtf8());
      case BYTES -> TextNode.valueOf(Base64.getEncoder().encodeToString(bytes.toByteArray()));
      case TIME, MICRO_TIME -> bytes.isEmpty() ? NullNode.instance : time(WireMessage.parse(bytes));
      case QUANTITY -> TextNode.valueOf(bytes.isEmpty() ? "0" : WireMessage.parse(bytes).text(1));
      case INT_OR_STRING -> {
        WireMessage either = WireMessage.parse(bytes);
        yield either.number(1) == 0
            ? INT32.decode(either.number(2))
            : STRING.decode(either.bytes(3));
      }
      case RAW_JSON -> {
        JsonNode json = JsonTrees.parse(WireMessage.parse(bytes).bytes(1));
        yield json.isMissingNode() ? NullNode.instance : json;
      }
      case STRING_LIST -> {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        WireMessage.parse(bytes).repeated(1).forEach(item -> list.add(item.toStringUtf8()));
        yield list;
      }
    };
  }

  private JsonNode time(WireMessage timestamp) throws IOException {
    try {
      Instant second = Instant.ofEpochSecond(timestamp.number(1));
      return TextNode.valueOf(
          this == TIME
              ? second.toString()
              : MICROSECONDS.format(second.plusNanos(timestamp.number(2))));
    } catch (DateTimeException e) {
      throw new IOException("a time is out of range", e);
    }
  }

  /** Whether JSON may have this node for the type. */
  boolean accepts(JsonNode value) {
    return switch (this) {
      case BOOL -> value.isBoolean();
      case INT32 -> value.isIntegralNumber() && value.canConvertToInt();
      case INT64 -> value.isIntegralNumber() && value.canConvertToLong();
      case STRING, BYTES -> value.isTextual();
      case TIME, MICRO_TIME -> value.isTextual() || value.isNull();
      case QUANTITY -> value.isTextual() || value.isNumber();
      case INT_OR_STRING -> value.isTextual() || INT32.accepts(value);
      case RAW_JSON -> true;
      case STRING_LIST -> value.isArray();
    };
  }

  /** Encodes an accepted value of a type that is no varint. */
  ByteString encode(JsonNode value) {
    if (value.isNull()) {
      return ByteString.EMPTY;
    }
    WireMessage message = WireMessage.EMPTY;
    return switch (this) {
      case BOOL, INT32, INT64 -> throw new IllegalStateException(this + " is a varint");
      case STRING -> ByteString.copyFromUtf8(value.asText());
      case BYTES -> ByteString.copyFrom(Base64.getDecoder().decode(value.asText()));
      case TIME, MICRO_TIME -> {
        Instant time = Instant.parse(value.asText());
        yield message
            .with(1, time.getEpochSecond())
            .with(2, this == TIME ? 0 : time.getNano())
            .toByteString();
      }
      case QUANTITY -> message.with(1, value.asText()).toByteString();
      case INT_OR_STRING ->
          (value.isTextual()
                  ? message.with(1, 1).with(3, value.asText())
                  : message.with(2, value.asInt()))
              .toByteString();
      case RAW_JSON -> message.with(1, value.toString()).toByteString();
      case STRING_LIST ->
          ByteString.copyFrom(
              value
                  .valueStream()
                  .map(item -> message.with(1, item.asText()).toByteString())
                  .toList());
    };
  }
}
