package io.lodestone.mvcc.rocks;

import io.lodestone.revisions.files.BulkFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.rocksdb.EnvOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes a RocksDB table file outside of a store. The rows must be added in the order of their
 * keys.
 */
final class SstFile implements AutoCloseable {
  /**
   * Size of the pieces that are synced to disk while the file is written, instead of all of it at
   * the end.
   */
  private static final long SYNCED_PIECE_BYTES = 1 << 20;

  private final NativeResources natives = new NativeResources();
  private final RowBuffers buffers;
  private final SstFileWriter writer;
  private final Path file;
  private long unpacedBytes;

  SstFile(Path file, RowBuffers buffers) throws RocksDBException {
    this.file = file;
    this.buffers = buffers;
    EnvOptions environment = natives.add(new EnvOptions()).setBytesPerSync(SYNCED_PIECE_BYTES);
    writer = natives.add(new SstFileWriter(environment, RocksOptions.tableFiles(natives)));
    try {
      writer.open(file.toString());
    } catch (RocksDBException e) {
      natives.close();
      throw e;
    }
  }

  /**
   * The path of the {@code number}-th file of a family's load, until the store ingests the file.
   */
  static Path path(Path directory, ColumnFamily family, int number) {
    String name = family.name().toLowerCase(Locale.ROOT);
    return directory.resolve("load-" + name + "-" + number + ".sst");
  }

  /** Adds a row from an array that contains the key and, directly after it, the value. */
  void put(byte[] bytes, int keyStart, int keyEnd, int valueEnd)
      throws RocksDBException, IOException {
    buffers.put(bytes, keyStart, keyEnd, valueEnd, writer);
    unpacedBytes += valueEnd - keyStart;
    if (unpacedBytes >= BulkFiles.STEP_BYTES) {
      unpacedBytes = 0;
      BulkFiles.paceNativeWrite(file);
    }
  }

  void delete(byte[] key) throws RocksDBException {
    writer.delete(key);
  }

  /** Completes the file. When this returns, it is on disk. */
  void finish() throws RocksDBException {
    writer.finish();
  }

  @Override
  public void close() {
    natives.close();
  }
}
