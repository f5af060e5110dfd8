package io.lodestone.mvcc.rocks;

import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A copy of the batches that RocksDB has written since it last synced its log. After a power loss,
 * {@link RedoRecovery} writes them again.
 *
 * <p>RocksDB's log grows, so each sync of it also has to write the file's size and blocks. This
 * file is allocated once and then overwritten, which takes half the time or less. When it is full,
 * the owner syncs RocksDB's log, and restarts this one. The format is in {@code
 * docs/formats/engine.md}.
 *
 * <p>Confined to one thread at a time.
 */
final class RedoLog implements AutoCloseable {
  private static final String FILE_NAME = "lodestone.redo";

  /** Each record begins a page, so that a torn write cannot damage the record before it. */
  private static final int PAGE_BYTES = 4096;

  private static final int FILE_BYTES = 2 << 20;

  /** The copy of a larger batch can cost more than it saves. */
  private static final int LARGEST_BATCH_BYTES = 32 << 10;

  /** The checksum and the length of a batch. */
  private static final int RECORD_HEADER_BYTES = 2 * Integer.BYTES;

  private static final int SALT_BYTES = 16;

  private final RandomAccessFile file;

  /** Is part of each checksum, so that a user's value in an old record cannot pass for a record. */
  private final byte[] salt;

  private final byte[] record = new byte[RECORD_HEADER_BYTES + LARGEST_BATCH_BYTES];
  private int position = PAGE_BYTES;

  private RedoLog(RandomAccessFile file, byte[] salt) {
    this.file = file;
    this.salt = salt;
  }

  static Path file(Path directory) {
    return directory.resolve(FILE_NAME);
  }

  /** Allocates an empty log. Leaves no file if that fails. */
  static RedoLog create(Path directory) throws IOException {
    Path path = file(directory);
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    try {
      allocate(path, salt);
      DurableFiles.syncDirectory(directory);
      // Unlike a channel, this is not closed when the writing thread is interrupted.
      return new RedoLog(new RandomAccessFile(path.toFile(), "rwd"), salt);
    } catch (IOException e) {
      Files.deleteIfExists(path);
      throw e;
    }
  }

  /** Writes page by page: Linux would cache a larger write in one piece, and sync all of that. */
  private static void allocate(Path path, byte[] salt) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.write(Arrays.copyOf(salt, PAGE_BYTES));
      byte[] zeros = new byte[PAGE_BYTES];
      for (int written = PAGE_BYTES; written < FILE_BYTES; written += PAGE_BYTES) {
        file.write(zeros);
      }
      file.getFD().sync();
    }
  }

  boolean hasRoomFor(int batchBytes) {
    return batchBytes <= LARGEST_BATCH_BYTES && position + recordBytes(batchBytes) <= FILE_BYTES;
  }

  /** When this returns, the batch is on disk. It must follow the one before without a gap. */
  void append(EncodedBatch batch) throws IOException {
    byte[] bytes = batch.bytes();
    littleEndian(record).putInt(checksum(salt, bytes)).putInt(bytes.length).put(bytes);
    file.seek(position);
    file.write(record, 0, RECORD_HEADER_BYTES + bytes.length);
    position += recordBytes(bytes.length);
  }

  /** Lets the next batch overwrite the first. RocksDB must have synced all of them. */
  void restart() {
    position = PAGE_BYTES;
  }

  /**
   * The newest batches that follow each other without a gap. Each record was synced before the next
   * was written, so an unreadable record with newer ones behind it is damage, and does not end the
   * log. The caller checks that the database has what comes before these batches.
   */
  static List<EncodedBatch> read(Path directory) throws IOException {
    byte[] content;
    try (InputStream in = Files.newInputStream(file(directory))) {
      content = in.readNBytes(FILE_BYTES);
    }
    List<EncodedBatch> batches = new ArrayList<>();
    for (int position = PAGE_BYTES; position < content.length; position += PAGE_BYTES) {
      recordAt(content, position).ifPresent(batches::add);
    }
    batches.sort(
        Comparator.comparingLong(EncodedBatch::firstSequence).thenComparingInt(EncodedBatch::rows));
    int first = Math.max(0, batches.size() - 1);
    while (first > 0 && batches.get(first).follows(batches.get(first - 1))) {
      first--;
    }
    return batches.subList(first, batches.size());
  }

  private static Optional<EncodedBatch> recordAt(byte[] content, int position) {
    int start = position + RECORD_HEADER_BYTES;
    ByteBuffer numbers = littleEndian(content);
    int length = start <= content.length ? numbers.getInt(position + Integer.BYTES) : 0;
    if (length < EncodedBatch.HEADER_BYTES || length > content.length - start) {
      return Optional.empty();
    }
    byte[] bytes = Arrays.copyOfRange(content, start, start + length);
    return checksum(Arrays.copyOf(content, SALT_BYTES), bytes) == numbers.getInt(position)
        ? Optional.of(new EncodedBatch(bytes))
        : Optional.empty();
  }

  private static int recordBytes(int batchBytes) {
    return (RECORD_HEADER_BYTES + batchBytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
  }

  private static int checksum(byte[] salt, byte[] batch) {
    CRC32C crc = new CRC32C();
    crc.update(salt);
    crc.update(batch);
    return (int) crc.getValue();
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Leaves the file as it is. */
  @Override
  public void close() throws IOException {
    file.close();
  }
}
