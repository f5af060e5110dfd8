package io.lodestone.etcdfile.wal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.walpb.Record;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A place in a WAL file from which records can be read and verified. Immutable.
 *
 * <p>Each record stores the checksum of all data up to its own. So after damage, the first record
 * that can be decoded is not verifiable itself, but it verifies all that follow.
 *
 * @param checksum the chained checksum before the record at {@code offset}
 */
@NullMarked
record WalResumption(long offset, int checksum) {
  static final WalResumption START = new WalResumption(0, 0);

  private static final int BLOCK_BYTES = 256 << 10;

  private record Frame(Record record, long end) {}

  /** Finds the first verifiable record after {@code damage}, within the same file. */
  static Optional<WalResumption> after(WalEnd damage) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(damage.segment().toFile(), "r");
        InputStream in = Files.newInputStream(damage.segment())) {
      long size = file.length();
      in.skipNBytes(damage.offset());
      ByteBuffer block = ByteBuffer.allocate(0);
      for (long offset = damage.offset(); offset + Long.BYTES < size; offset += Long.BYTES) {
        if (!block.hasRemaining()) {
          block = ByteBuffer.wrap(in.readNBytes(BLOCK_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        }
        if (WalRemainder.isFrame(block.getLong(), size - offset - Long.BYTES)) {
          Optional<WalResumption> found = afterRecordAt(file, offset);
          if (found.isPresent()) {
            return found;
          }
        }
      }
      return Optional.empty();
    }
  }

  private static Optional<WalResumption> afterRecordAt(RandomAccessFile file, long offset)
      throws IOException {
    Optional<Frame> anchor = frameAt(file, offset);
    Optional<Frame> next =
        anchor.isPresent() ? frameAt(file, anchor.get().end()) : Optional.empty();
    if (next.isEmpty() || next.get().record().getData().isEmpty()) {
      return Optional.empty();
    }
    WalResumption place =
        new WalResumption(anchor.orElseThrow().end(), anchor.get().record().getCrc());
    ChainedCrc crc = new ChainedCrc(place.checksum());
    crc.update(next.get().record().getData());
    return crc.value() == next.get().record().getCrc() ? Optional.of(place) : Optional.empty();
  }

  private static Optional<Frame> frameAt(RandomAccessFile file, long offset) throws IOException {
    long start = offset + Long.BYTES;
    if (start >= file.length()) {
      return Optional.empty();
    }
    file.seek(offset);
    long field = Long.reverseBytes(file.readLong());
    if (!WalRemainder.isFrame(field, file.length() - start)
        || file.read() != Record.TYPE_FIELD_NUMBER << 3) {
      return Optional.empty();
    }
    byte[] bytes = new byte[(int) WalReader.length(field)];
    file.seek(start);
    file.readFully(bytes);
    try {
      return Optional.of(
          new Frame(Record.parseFrom(bytes), start + bytes.length + WalReader.padding(field)));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty(); // Part of a value, or damaged too.
    }
  }
}
