package io.lodestone.repository.format;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import io.lodestone.json.JsonMappers;
import java.io.IOException;

/**
 * Converts object headers, and small documents such as {@code repository.json}, to and from JSON.
 * Unknown fields and anything else unexpected count as damage of the object. Times are in ISO-8601.
 */
public final class HeaderJson {
  private static final JsonMapper MAPPER =
      JsonMappers.withOptionalsAndTimes()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
          .build();

  private HeaderJson() {}

  public static ByteString write(Object document) {
    try {
      return ByteString.copyFrom(MAPPER.writeValueAsBytes(document));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot write " + document, e);
    }
  }

  /** Reads the bytes [from, to) of an object; anything unexpected counts as corruption. */
  static <T> T read(Class<T> type, String object, byte[] bytes, int from, int to) {
    try {
      T document = MAPPER.readValue(bytes, from, to - from, type);
      if (document == null) {
        throw CorruptionErrors.corrupt(object, from, "its header is empty");
      }
      return document;
    } catch (IOException | RuntimeException e) {
      throw CorruptionErrors.corrupt(object, from, "its header is invalid", e);
    }
  }

  /** Parses a complete small document, such as {@code repository.json}. */
  public static <T> T read(Class<T> type, String object, ByteString bytes) {
    return read(type, object, bytes.toByteArray(), 0, bytes.size());
  }
}
