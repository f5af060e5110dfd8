package io.lodestone.mvcc.rocks;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.TruncatedDataException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a sequence number up to which RocksDB has synced its log. RocksDB takes any unreadable
 * record for the end of that log, and this number tells whether a crash can explain it. The file is
 * not synced, so the number may be too low, but never too high. The format is in {@code
 * docs/formats/engine.md}. Thread-safe.
 */
final class SyncedSequenceFile {
  private static final Logger LOG = LoggerFactory.getLogger(SyncedSequenceFile.class);
  private static final int MAGIC = 0x4c45_5359;
  private static final int VERSION = 1;
  private static final int CONTENT_BYTES = 2 * Integer.BYTES + Long.BYTES;

  private final Path file;

  @GuardedBy("this")
  private long written;

  @GuardedBy("this")
  private boolean failing;

  SyncedSequenceFile(Path directory) {
    this.file = directory.resolve("lodestone.synced");
  }

  /** Fails if a database that ends at {@code stored} has lost rows that were synced. */
  void requireReached(long stored) throws IOException {
    long synced = read();
    if (stored < synced) {
      throw lostRows(file, synced - stored);
    }
  }

  /** The failure of a store that lacks rows of which {@code witness} knows. */
  static TruncatedDataException lostRows(Path witness, long rows) {
    return new TruncatedDataException(
        "the store in "
            + witness.getParent()
            + " is incomplete: it lacks at least "
            + rows
            + " rows that were synced to disk",
        "check the disk, and restore from a backup into an empty directory; or delete "
            + witness
            + " to continue without the newest writes");
  }

  /** Returns 0 if the file is missing, or if a crash came before it was on disk. */
  private long read() throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    if (bytes.length < CONTENT_BYTES) {
      return 0;
    }
    long sequence = ByteBuffer.wrap(bytes).getLong(2 * Integer.BYTES);
    return Arrays.equals(bytes, encode(sequence)) ? sequence : 0;
  }

  /** Only logs a failure, since the rows are on disk without this file. */
  synchronized void advance(long sequence) {
    if (sequence <= written) {
      return;
    }
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.write(encode(sequence));
      written = sequence;
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.atWarn().setCause(e).log("cannot record how far RocksDB's log is synced");
      }
      failing = true;
    }
  }

  private static byte[] encode(long sequence) {
    ByteBuffer out = ByteBuffer.allocate(CONTENT_BYTES + Integer.BYTES);
    out.putInt(MAGIC).putInt(VERSION).putLong(sequence);
    CRC32C crc = new CRC32C();
    crc.update(out.array(), 0, CONTENT_BYTES);
    return out.putInt((int) crc.getValue()).array();
  }
}
