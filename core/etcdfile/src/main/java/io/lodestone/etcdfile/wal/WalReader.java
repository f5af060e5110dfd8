package io.lodestone.etcdfile.wal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.walpb.Record;
import io.lodestone.etcdfile.wal.WalEnd.Cause;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Reads the records of a WAL over all its files (segments), and checks the chained checksum.
 *
 * <p>Reading stops at the first record that cannot be read, which {@link #end} describes. {@link
 * MemberLog} decides whether that is a torn write or damage. Memory: one record. Confined to one
 * thread.
 */
final class WalReader implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 << 10;

  /**
   * etcd 3.4 refuses more than 10 MiB; anything above this is damage, and must not be allocated.
   */
  static final int MAX_RECORD_BYTES = 64 << 20;

  private static final int SECTOR_BYTES = 512;
  private static final long LENGTH_MASK = (1L << WalWriter.PADDING_SHIFT) - 1;
  private static final int PADDING_MASK = 7;

  private final Iterator<Path> segments;
  private final ChainedCrc crc = new ChainedCrc(0);
  private Path segment;
  private InputStream in = InputStream.nullInputStream();
  private long size;
  private long offset;
  private long ordinal;
  private Optional<WalEnd> end = Optional.empty();

  /** Where the segment before ended in zeros. Records are missing there if the chain breaks. */
  private Optional<WalEnd> zerosBefore = Optional.empty();

  /**
   * @param segments in order, at least one
   */
  WalReader(List<Path> segments) throws IOException {
    this.segments = segments.iterator();
    openNextSegment();
  }

  /** Begins within the first segment. */
  WalReader(List<Path> segments, WalResumption start) throws IOException {
    this(segments);
    in.skipNBytes(start.offset());
    offset = start.offset();
    crc.restart(start.checksum());
  }

  /** The next record; empty at the end of the log. Checksum records are not returned. */
  Optional<WalRecord> next() throws IOException {
    while (end.isEmpty()) {
      byte[] prefix = in.readNBytes(Long.BYTES);
      long length = prefix.length == Long.BYTES ? littleEndian(prefix) : 0;
      if (prefix.length > 0 && prefix.length < Long.BYTES) {
        stop(Cause.CUT);
      } else if (length == 0) {
        endSegment(prefix.length == 0 ? Cause.END_OF_FILE : Cause.ZEROS);
      } else {
        Optional<WalRecord> record = readRecord(length);
        if (record.isPresent()) {
          return record;
        }
      }
    }
    return Optional.empty();
  }

  /** Where and why {@link #next} has found no more records. */
  WalEnd end() {
    return end.orElseThrow();
  }

  static long length(long lengthField) {
    return lengthField & LENGTH_MASK;
  }

  static int padding(long lengthField) {
    return lengthField < 0 ? (int) (lengthField >>> WalWriter.PADDING_SHIFT) & PADDING_MASK : 0;
  }

  private Optional<WalRecord> readRecord(long lengthField) throws IOException {
    long length = length(lengthField);
    int padding = padding(lengthField);
    long start = offset + Long.BYTES;
    if (length + padding > size - start) {
      stop(Cause.CUT);
      return Optional.empty();
    }
    if (length > MAX_RECORD_BYTES) {
      stop(Cause.TOO_LONG);
      return Optional.empty();
    }
    byte[] frame = in.readNBytes((int) length + padding);
    Optional<Record> record = decode(frame, (int) length);
    if (record.isEmpty()) {
      stop(hasUnwrittenSector(frame, start) ? Cause.UNWRITTEN_SECTOR : Cause.WRONG_CHECKSUM);
      return Optional.empty();
    }
    zerosBefore = Optional.empty();
    WalRecord result =
        new WalRecord(record.get().getType(), record.get().getData(), ordinal++, segment, offset);
    offset = start + frame.length;
    return record.get().getType() == RecordType.CRC ? Optional.empty() : Optional.of(result);
  }

  /** Decodes a record; empty if the bytes are not a record or its checksum is wrong. */
  private Optional<Record> decode(byte[] frame, int length) {
    try {
      Record record = Record.parser().parseFrom(frame, 0, length);
      if (record.getType() == RecordType.CRC) {
        return acceptChecksum(record) ? Optional.of(record) : Optional.empty();
      }
      crc.update(record.getData());
      return crc.value() == record.getCrc() ? Optional.of(record) : Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      // Not a record: the caller distinguishes a torn end from damage, as for a wrong checksum.
      return Optional.empty();
    }
  }

  /** Checks a checksum record. The first one that is read gives the start of the chain. */
  private boolean acceptChecksum(Record record) {
    if (crc.value() != 0 && crc.value() != record.getCrc()) {
      return false;
    }
    crc.restart(record.getCrc());
    return true;
  }

  private static boolean hasUnwrittenSector(byte[] frame, long frameStart) {
    int from = 0;
    while (from < frame.length) {
      int rest = SECTOR_BYTES - (int) ((frameStart + from) % SECTOR_BYTES);
      int to = Math.min(frame.length, from + rest);
      if (isZero(frame, from, to)) {
        return true;
      }
      from = to;
    }
    return false;
  }

  private static boolean isZero(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private void endSegment(Cause cause) throws IOException {
    if (!segments.hasNext()) {
      stop(cause);
      return;
    }
    if (cause == Cause.ZEROS && zerosBefore.isEmpty()) {
      zerosBefore = Optional.of(new WalEnd(segment, offset, cause));
    }
    openNextSegment();
  }

  private void openNextSegment() throws IOException {
    in.close();
    segment = segments.next();
    size = Files.size(segment);
    in = new BufferedInputStream(Files.newInputStream(segment), BUFFER_BYTES);
    offset = 0;
  }

  private void stop(Cause cause) {
    end = Optional.of(zerosBefore.orElse(new WalEnd(segment, offset, cause)));
  }

  private static long littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
