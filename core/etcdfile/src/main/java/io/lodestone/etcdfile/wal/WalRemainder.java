package io.lodestone.etcdfile.wal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.HardState;
import io.lodestone.api.walpb.Record;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The records that lie behind a {@link WalEnd} in its file. They tell damage from a torn write.
 *
 * <p>The sectors of one write reach the disk in any order, so a few records may also follow a torn
 * one. etcd writes entries, then one hard state, and then syncs. So whatever follows that hard
 * state proves that the unreadable record was on disk before. Confined to one thread.
 */
final class WalRemainder {
  private static final int BLOCK_BYTES = 256 << 10;

  private final long lastIndexBefore;
  private long records;
  private long lastIndex;
  private boolean hasEntry;
  private boolean hasState;
  private boolean commitsLostEntry;
  private boolean passedSync;
  private boolean writtenAfterSync;

  private WalRemainder(long lastIndexBefore) {
    this.lastIndexBefore = lastIndexBefore;
    this.lastIndex = lastIndexBefore;
  }

  /**
   * Looks for a record at every aligned offset behind {@code end}.
   *
   * @param lastIndex of the last entry before {@code end}
   */
  static WalRemainder scan(WalEnd end, long lastIndex) throws IOException {
    WalRemainder remainder = new WalRemainder(lastIndex);
    try (RandomAccessFile file = new RandomAccessFile(end.segment().toFile(), "r")) {
      long size = file.length();
      ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN).limit(0);
      long blockStart = 0;
      long offset = end.offset() + Long.BYTES;
      while (offset + Long.BYTES < size) {
        if (offset - blockStart + Long.BYTES > block.limit()) {
          blockStart = offset;
          block.limit((int) Math.min(BLOCK_BYTES, size - offset));
          file.seek(offset);
          file.readFully(block.array(), 0, block.limit());
        }
        long lengthField = block.getLong((int) (offset - blockStart));
        offset += Long.BYTES;
        if (isFrame(lengthField, size - offset) && remainder.acceptAt(file, offset, lengthField)) {
          offset += WalReader.length(lengthField) + WalReader.padding(lengthField);
        }
      }
    }
    return remainder;
  }

  static boolean isFrame(long lengthField, long room) {
    long length = WalReader.length(lengthField);
    return length > 0
        && length <= Math.min(room, WalReader.MAX_RECORD_BYTES)
        && lengthField == WalWriter.lengthField(length);
  }

  /** Counts the record at {@code offset}. Returns false if the bytes there are none. */
  private boolean acceptAt(RandomAccessFile file, long offset, long lengthField)
      throws IOException {
    file.seek(offset);
    if (file.read() != Record.TYPE_FIELD_NUMBER << 3) {
      return false; // spares reading a long run of a value that only looks like a frame
    }
    byte[] bytes = new byte[(int) WalReader.length(lengthField)];
    file.seek(offset);
    file.readFully(bytes);
    try {
      return accept(Record.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      // The bytes are part of a value, or of a record that is unreadable too.
      return false;
    }
  }

  private boolean accept(Record record) throws InvalidProtocolBufferException {
    boolean afterSync = passedSync;
    if (record.getType() == RecordType.ENTRY) {
      long index = Entry.parseFrom(record.getData()).getIndex();
      // An earlier hard state has ended the write of the entries that are missing.
      afterSync |= hasState && index > lastIndex + 1;
      lastIndex = index;
      hasEntry = true;
    } else if (record.getType() == RecordType.STATE) {
      commitsLostEntry |= HardState.parseFrom(record.getData()).getCommit() > lastIndexBefore;
      passedSync |= hasEntry || commitsLostEntry;
      hasState = true;
    } else if (record.getType() == RecordType.SNAPSHOT) {
      passedSync = true;
    } else {
      return false;
    }
    writtenAfterSync |= afterSync;
    records++;
    return true;
  }

  /**
   * Whether writes may have been acknowledged that reading up to the end would lose: the end had
   * been synced, or entries follow it and the log says that it was committed.
   */
  boolean provesDamage() {
    return writtenAfterSync || (hasEntry && commitsLostEntry);
  }

  /** Whether the end had been synced, which rules out a torn write. */
  boolean followsSyncedRecord() {
    return writtenAfterSync;
  }

  long records() {
    return records;
  }

  /** Says what follows, as a part of a sentence. */
  String description() {
    return records + " records follow it" + (hasEntry ? ", up to entry " + lastIndex : "");
  }
}
