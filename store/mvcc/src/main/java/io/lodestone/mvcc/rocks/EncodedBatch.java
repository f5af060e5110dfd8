package io.lodestone.mvcc.rocks;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * A write batch in RocksDB's format: the sequence number of its first row (8 bytes) and the number
 * of rows (4), in little endian, and then the rows. RocksDB counts the rows of a database, and
 * ignores the sequence number in a batch that it is given. Confined to one thread.
 */
final class EncodedBatch {
  static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private final ByteBuffer bytes;

  /** Does not copy {@code bytes}. */
  EncodedBatch(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** One batch with the rows of all, in order. */
  static EncodedBatch concat(List<EncodedBatch> batches) {
    int rowBytes = batches.stream().mapToInt(batch -> batch.bytes().length - HEADER_BYTES).sum();
    EncodedBatch all = new EncodedBatch(new byte[HEADER_BYTES + rowBytes]);
    all.bytes.position(HEADER_BYTES);
    for (EncodedBatch batch : batches) {
      all.bytes.put(batch.bytes(), HEADER_BYTES, batch.bytes().length - HEADER_BYTES);
    }
    all.setRows(batches.stream().mapToInt(EncodedBatch::rows).sum());
    return all;
  }

  byte[] bytes() {
    return bytes.array();
  }

  int rows() {
    return bytes.getInt(Long.BYTES);
  }

  void setRows(int rows) {
    bytes.putInt(Long.BYTES, rows);
  }

  long firstSequence() {
    return bytes.getLong(0);
  }

  void setFirstSequence(long sequence) {
    bytes.putLong(0, sequence);
  }

  long lastSequence() {
    return firstSequence() + rows() - 1;
  }

  /** Whether RocksDB wrote nothing between {@code before} and this batch. */
  boolean follows(EncodedBatch before) {
    return firstSequence() == before.lastSequence() + 1;
  }
}
