package io.lodestone.mvcc.rocks;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.rocksdb.RocksDBException;

/**
 * Loads rows of one column family that arrive in any order. If a key occurs more than once, its
 * last row wins. The rows are sorted in memory, one full buffer at a time. Each sorted buffer is
 * written as an SST file and ingested while the next buffer fills. Confined to one thread.
 */
public final class UnsortedBulkLoad implements AutoCloseable {
  private final RocksStore store;
  private final ColumnFamily family;
  private final Path directory;
  private final BulkLoadThread ingestion;
  private final RowBuffers buffers = new RowBuffers();
  private final SortRunPipeline runs;
  private int files;

  /**
   * @param runBytes size of the keys and values in a run; there are two runs
   */
  UnsortedBulkLoad(RocksStore store, ColumnFamily family, Path directory, int runBytes) {
    this.store = store;
    this.family = family;
    this.directory = directory;
    this.ingestion = new BulkLoadThread("ingest-" + family.name().toLowerCase(Locale.ROOT));
    this.runs = new SortRunPipeline(family, runBytes, this::sort);
  }

  public void put(ByteString key, ByteString value) throws IOException {
    runs.put(key, value);
  }

  public void delete(ByteString key) throws IOException {
    runs.delete(key);
  }

  private void sort(SortRun sortRun) throws IOException {
    Path file = SstFile.path(directory, family, files++);
    boolean handedOver = false;
    try {
      SstFile table = written(sortRun, file);
      try {
        ingestion.begin(() -> takeIn(table, file));
        handedOver = true;
      } finally {
        if (!handedOver) {
          table.close();
        }
      }
    } finally {
      if (!handedOver) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** Writes the sorted rows to a table file, which the caller finishes and closes. */
  private SstFile written(SortRun sortRun, Path file) throws IOException {
    try {
      SstFile table = new SstFile(file, buffers);
      try {
        sortRun.writeSorted(table);
        return table;
      } catch (RocksDBException | IOException | RuntimeException e) {
        table.close();
        throw e;
      }
    } catch (RocksDBException e) {
      throw RocksFailures.checked("writing a table file", e);
    }
  }

  private void takeIn(SstFile table, Path file) throws IOException, InterruptedException {
    try {
      try (table) {
        table.finish();
      } catch (RocksDBException e) {
        throw RocksFailures.checked("finishing a table file", e);
      }
      store.awaitMerged(family);
      store.ingest(family, List.of(file));
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /** Completes the load. When this returns, all rows are in the store and on disk. */
  public void finish() throws IOException {
    runs.finish();
    ingestion.await();
  }

  /**
   * Waits for the work in progress. If the load was not finished, the store contains a part of its
   * rows.
   */
  @Override
  public void close() {
    runs.close();
    ingestion.close();
  }
}
