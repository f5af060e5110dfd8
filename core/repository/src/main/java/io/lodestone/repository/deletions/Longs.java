package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;

/** Encodes numbers for temporary maps, so that the bytes of positive ones sort as they do. */
final class Longs {
  private Longs() {}

  static ByteString encode(long... values) {
    ByteBuffer bytes = ByteBuffer.allocate(values.length * Long.BYTES);
    bytes.asLongBuffer().put(values);
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  /** Reads the first numbers of some bytes. */
  static long[] decode(ByteString bytes, int count) {
    long[] values = new long[count];
    bytes.asReadOnlyByteBuffer().asLongBuffer().get(values);
    return values;
  }
}
