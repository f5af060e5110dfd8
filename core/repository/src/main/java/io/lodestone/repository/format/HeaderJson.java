package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import io.lodestone.json.RecordCodec;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;

/**
 * Converts object headers, and small documents such as {@code repository.json}, to and from JSON.
 * Unknown fields and anything else unexpected count as damage of the object. Times are in ISO-8601.
 */
public final class HeaderJson {
  private static final RecordCodec CODEC =
      new RecordCodec(
          Map.of(Instant.class, Instant::parse, Sha256.class, Sha256::new),
          Map.of(EntryHeader.class, Map.of("state", "standing")));

  private HeaderJson() {}

  /** Writes a record whose components have the types that {@link RecordCodec} lists. */
  public static ByteString write(Object document) {
    return ByteString.copyFrom(CODEC.write(document));
  }

  /** Reads the bytes [from, to) of an object; anything unexpected counts as corruption. */
  static <T> T read(Class<T> type, String object, byte[] bytes, int from, int to) {
    try {
      return CODEC.read(type, bytes, from, to);
    } catch (IOException e) {
      throw CorruptionErrors.corrupt(object, from, "its header is invalid", e);
    }
  }

  /** Parses a complete small document, such as {@code repository.json}. */
  public static <T> T read(Class<T> type, String object, ByteString bytes) {
    return read(type, object, bytes.toByteArray(), 0, bytes.size());
  }
}
