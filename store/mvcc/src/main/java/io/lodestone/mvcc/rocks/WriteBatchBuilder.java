package io.lodestone.mvcc.rocks;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Map;

/**
 * Builds one atomic write of puts and deletes. If a row is changed more than once, the last change
 * wins. Confined to one thread.
 *
 * <p>Encodes the batch in RocksDB's own format: the header of an {@link EncodedBatch}, then for
 * each row a tag, the column family's id and the length-prefixed key and value. So a batch of any
 * size needs only one call into native code, instead of one call for each row.
 */
public final class WriteBatchBuilder {
  private static final int HEADER_LENGTH = EncodedBatch.HEADER_BYTES;
  private static final int LONGEST_VARINT = 5;
  private static final int FIRST_CAPACITY = 1 << 14;
  private static final int LARGEST_KEPT = 1 << 22;
  private static final byte FAMILY_DELETION = 0x4;
  private static final byte FAMILY_VALUE = 0x5;

  private final Map<ColumnFamily, Integer> familyIds;
  private byte[] bytes = new byte[FIRST_CAPACITY];
  private int size = HEADER_LENGTH;
  private int count;

  /**
   * @param familyIds RocksDB's ids of the column families
   */
  WriteBatchBuilder(Map<ColumnFamily, Integer> familyIds) {
    this.familyIds = familyIds;
  }

  public void put(ColumnFamily family, ByteString key, ByteString value) {
    begin(FAMILY_VALUE, family, key, value.size() + LONGEST_VARINT);
    append(value);
  }

  public void delete(ColumnFamily family, ByteString key) {
    begin(FAMILY_DELETION, family, key, 0);
  }

  private void begin(byte tag, ColumnFamily family, ByteString key, int more) {
    ensure(1 + 2L * LONGEST_VARINT + key.size() + more);
    bytes[size++] = tag;
    appendVarint(familyIds.get(family));
    append(key);
    count++;
  }

  private void append(ByteString value) {
    appendVarint(value.size());
    value.copyTo(bytes, size);
    size += value.size();
  }

  private void appendVarint(int value) {
    int rest = value;
    while (rest >= 0x80) {
      bytes[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
  }

  private void ensure(long more) {
    long needed = size + more;
    if (needed > Integer.MAX_VALUE - HEADER_LENGTH) {
      throw new IllegalStateException("a batch of " + needed + " bytes is too large for one write");
    }
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, (int) Math.max(needed, Math.min(2L * bytes.length, 1L << 30)));
    }
  }

  public boolean isEmpty() {
    return count == 0;
  }

  public int sizeBytes() {
    return size;
  }

  /** Removes all mutations, so that the batch can be filled again. */
  public void clear() {
    if (bytes.length > LARGEST_KEPT) {
      bytes = new byte[FIRST_CAPACITY];
    }
    size = HEADER_LENGTH;
    count = 0;
  }

  EncodedBatch encoded() {
    EncodedBatch encoded = new EncodedBatch(Arrays.copyOf(bytes, size));
    encoded.setRows(count);
    return encoded;
  }
}
