package io.lodestone.mvcc.keyspace;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Revision;
import java.nio.ByteBuffer;

/**
 * Builds and reads the keys of the column family {@code index}. Such a key is the user's key in a
 * form that keeps its order, then the complement of main and sub revision (8 bytes each). So the
 * newest revision of a key comes first.
 *
 * <p>In the user's key, a zero byte is written as {@code 00 ff}, and {@code 00 01} ends it: {@code
 * "a"} sorts before {@code "a\0"} as it must.
 */
public final class IndexKeys {
  private static final int SUFFIX_LENGTH = 2 * Long.BYTES;
  private static final byte ESCAPED_ZERO = (byte) 0xff;
  private static final byte END = 1;
  private static final byte AFTER_END = 2;

  /** The row's value for a deletion; a put has an empty value. */
  public static final ByteString TOMBSTONE = ByteString.copyFrom(new byte[] {'t'});

  private IndexKeys() {}

  public static ByteString of(ByteString key, long main, long sub) {
    byte[] bytes = escaped(key, END, SUFFIX_LENGTH);
    ByteBuffer.wrap(bytes, bytes.length - SUFFIX_LENGTH, SUFFIX_LENGTH)
        .putLong(~main)
        .putLong(~sub);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** Sorts before every revision of {@code key} that is at or below {@code main}. */
  static ByteString newestUpTo(ByteString key, long main) {
    return of(key, main, -1);
  }

  /** Sorts before every revision of {@code key} and of all greater keys. */
  static ByteString before(ByteString key) {
    return UnsafeByteOperations.unsafeWrap(escaped(key, END, 0));
  }

  /** The same for the end of a range; empty if the range has none. */
  static ByteString beforeEnd(ByteString to) {
    return to.isEmpty() ? to : before(to);
  }

  /** Sorts after every revision of {@code key} and before those of all greater keys. */
  static ByteString afterKey(ByteString key) {
    return UnsafeByteOperations.unsafeWrap(escaped(key, AFTER_END, 0));
  }

  private static byte[] escaped(ByteString key, byte end, int more) {
    int zeros = 0;
    for (int i = 0; i < key.size(); i++) {
      zeros += key.byteAt(i) == 0 ? 1 : 0;
    }
    byte[] bytes = new byte[key.size() + zeros + 2 + more];
    int at = 0;
    if (zeros == 0) {
      key.copyTo(bytes, 0);
      at = key.size();
    } else {
      for (int i = 0; i < key.size(); i++) {
        byte b = key.byteAt(i);
        bytes[at++] = b;
        if (b == 0) {
          bytes[at++] = ESCAPED_ZERO;
        }
      }
    }
    bytes[at + 1] = end;
    return bytes;
  }

  /** Whether both belong to the same key, whatever their revisions. */
  public static boolean ofSameKey(ByteString indexKey, ByteString other) {
    return indexKey.size() == other.size()
        && indexKey.size() >= SUFFIX_LENGTH
        && indexKey.startsWith(other.substring(0, other.size() - SUFFIX_LENGTH));
  }

  /** Sorts before every revision of the same key that is at or below {@code main}. */
  static ByteString sameUpTo(ByteString indexKey, long main) {
    byte[] bytes = indexKey.toByteArray();
    ByteBuffer.wrap(bytes, bytes.length - SUFFIX_LENGTH, SUFFIX_LENGTH).putLong(~main).putLong(0);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** Sorts after every revision of the same key and before those of all greater keys. */
  static ByteString afterSameKey(ByteString indexKey) {
    byte[] bytes = indexKey.substring(0, indexKey.size() - SUFFIX_LENGTH).toByteArray();
    bytes[bytes.length - 1] = AFTER_END;
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** The revision in an index key. */
  public static Revision revision(ByteString indexKey) {
    if (indexKey.size() < SUFFIX_LENGTH) {
      throw damaged(indexKey);
    }
    ByteBuffer suffix = indexKey.substring(indexKey.size() - SUFFIX_LENGTH).asReadOnlyByteBuffer();
    long main = ~suffix.getLong();
    long sub = ~suffix.getLong();
    if (main < 0 || sub < 0) {
      throw damaged(indexKey);
    }
    return new Revision(main, sub);
  }

  private static CorruptDataException damaged(ByteString indexKey) {
    return new CorruptDataException(
        "an index key of " + indexKey.size() + " bytes is malformed",
        "check the disk; restore this data directory from a backup");
  }
}
