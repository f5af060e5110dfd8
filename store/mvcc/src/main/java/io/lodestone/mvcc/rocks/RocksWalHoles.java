package io.lodestone.mvcc.rocks;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;

/**
 * Makes RocksDB stop its recovery at a hole in its log.
 *
 * <p>The log has blocks of 32 KiB, and each record begins with its checksum (4 bytes), length (2)
 * and type (1). RocksDB takes a header of zeros for unused space, and goes on with the next block.
 * If a power loss has kept that block but not the sectors before it, the database would get later
 * batches without earlier ones. RocksDB does stop at a wrong checksum, so the hole gets one.
 */
final class RocksWalHoles {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 7;
  private static final int LENGTH_OFFSET = 4;
  private static final int TYPE_OFFSET = 6;

  /** An empty record of the type "full", whose checksum is wrong. */
  private static final byte[] UNREADABLE = {0, 0, 0, 0, 0, 0, 1};

  private RocksWalHoles() {}

  /** Marks the first hole of each log in {@code directory}. The database must not be open. */
  static void mark(Path directory) throws IOException {
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "[0-9]*.log")) {
      for (Path log : logs) {
        markFirst(log);
      }
    }
  }

  private static void markFirst(Path log) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      long size = file.length();
      for (long start = 0; start < size; start += BLOCK_BYTES) {
        block.limit((int) Math.min(BLOCK_BYTES, size - start));
        file.readFully(block.array(), 0, block.limit());
        OptionalInt hole = firstHole(block);
        if (hole.isPresent()) {
          file.seek(start + hole.getAsInt());
          file.write(UNREADABLE);
          return;
        }
      }
    }
  }

  private static OptionalInt firstHole(ByteBuffer block) {
    int offset = 0;
    while (offset + HEADER_BYTES <= block.limit()) {
      int length = Short.toUnsignedInt(block.getShort(offset + LENGTH_OFFSET));
      if (length == 0 && block.get(offset + TYPE_OFFSET) == 0) {
        return OptionalInt.of(offset);
      }
      offset += HEADER_BYTES + length;
    }
    return OptionalInt.empty();
  }
}
