package io.lodestone.mvcc.stream;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.mvcc.keyspace.CurrentKeyValue;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Writes a revision stream, which is a base and the changes after it, to a new data directory of an
 * engine. Everything is written under a temporary name next to the destination. {@link #commit}
 * then makes the directory appear atomically at the destination. It can be called only once.
 * Confined to one thread.
 *
 * <p>If the changes after the base contain a compaction, the sink only records it. The engine
 * carries it out when it opens the directory. With {@link StoreImportOptions#omitsCompacted}, the
 * sink does that itself.
 */
public final class EngineSink implements RevisionSink {
  private static final long CACHE_BYTES = 48 << 20;

  private final Path target;
  private final Path temporary;
  private final StoreImportOptions rules;
  private final RocksSettings settings;
  private final Function<CurrentKeyValue, ByteString> head;
  private final StreamOrder order = StreamOrder.atBase();
  private BulkImport rows;
  private NonKeyRows nonKeyRows = new NonKeyRows();
  private long lastRow;
  private boolean begun;
  private boolean committed;

  /** Fails with a hint if {@code target} exists. Its parent directory must exist. */
  public EngineSink(Path target, StoreImportOptions rules) throws IOException {
    this(target, rules, CACHE_BYTES);
  }

  /**
   * The same with another limit of memory.
   *
   * @param cacheBytes for write buffers and cached blocks together, at least 8 MiB; with less, more
   *     is sorted on disk
   */
  EngineSink(Path target, StoreImportOptions rules, long cacheBytes) throws IOException {
    this(target, rules, cacheBytes, CurrentKeyValue::stored);
  }

  /**
   * Makes a sink for a store that will be hashed or compared, but not serve ranges. Values are
   * written only to the history. So they are not sorted by key, which with a small cache takes more
   * than linear time. A range of such a store is correct, but slow.
   */
  public static EngineSink forHashing(Path target, long cacheBytes) throws IOException {
    return new EngineSink(
        target, StoreImportOptions.EXACT, cacheBytes, CurrentKeyValue::storedWithoutValue);
  }

  private EngineSink(
      Path target,
      StoreImportOptions rules,
      long cacheBytes,
      Function<CurrentKeyValue, ByteString> head)
      throws IOException {
    DurableFiles.requireAbsent(target);
    this.head = head;
    this.target = target;
    this.rules = rules;
    this.settings = RocksSettings.loading(cacheBytes);
    this.temporary =
        Files.createTempDirectory(DurableFiles.parent(target), target.getFileName() + ".partial-");
    try {
      this.rows = new BulkImport(temporary, settings, head);
    } catch (IOException | RuntimeException e) {
      DurableFiles.deleteTree(temporary);
      throw e;
    }
  }

  /**
   * Takes a record of a base that has not begun yet; the base then continues after the last of
   * these records.
   */
  public void acceptAhead(RevisionRecord row) throws IOException {
    rows.add(row);
    lastRow = row.main();
  }

  @Override
  public void accept(StreamItem item) throws IOException {
    order.advance(item);
    if (item instanceof RevisionRecord row) {
      rows.add(row);
      lastRow = row.main();
    } else if (item instanceof SideState state) {
      nonKeyRows.accept(state);
    } else if (item instanceof BaseStart) {
      if (begun) {
        startAgain();
      }
      begun = true;
    }
  }

  private void startAgain() throws IOException {
    rows.close();
    try (Stream<Path> files = Files.list(temporary)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    rows = new BulkImport(temporary, settings, head);
    nonKeyRows = new NonKeyRows();
    lastRow = 0;
  }

  @Override
  public long commit() throws IOException {
    long complete = order.completeRevision();
    if (committed || order.inBase() || complete == 0) {
      throw new LodestoneException(
          "the stream ended before its base was complete; nothing was written",
          "read the source again from the beginning");
    }
    rows.finish(complete, lastRow > complete, nonKeyRows, rules);
    rows.close();
    DurableFiles.publish(temporary, target);
    committed = true;
    return complete;
  }

  @Override
  public void close() throws IOException {
    if (committed) {
      return;
    }
    committed = true;
    rows.close();
    DurableFiles.deleteTree(temporary);
  }
}
