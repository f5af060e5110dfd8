package io.lodestone.mvcc.keyspace;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.rocks.WriteBatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks the format version of a store, which is kept in {@code meta}. In version 1, the column
 * family {@code head} has all values. Since version 2, it leaves out long ones, which are in {@code
 * revisions} too. An engine can read both kinds of rows. So when it opens a store of version 1, it
 * only changes the version, and leaves the rows as they are.
 *
 * <p>Version 3 is version 2 with a redo log. A store has it only while that log is open, or after a
 * crash: then older builds must refuse the store, since they would ignore the log.
 */
public final class EngineFormat {
  private static final ByteString KEY = ByteString.copyFromUtf8("format");
  private static final ByteString CURRENT = ByteString.copyFromUtf8("lodestone-engine 2");
  private static final ByteString BEFORE = ByteString.copyFromUtf8("lodestone-engine 1");

  private static final ByteString WITH_REDO_LOG = ByteString.copyFromUtf8("lodestone-engine 3");

  private EngineFormat() {}

  /** Marks a store that has just been opened as version 2; fails for an unknown format. */
  public static void check(RocksStore store, Path directory) throws IOException {
    Optional<ByteString> found = store.latest().get(ColumnFamily.META, KEY);
    if (found.isEmpty()) {
      requireEmpty(store, directory);
      mark(store, CURRENT);
    } else if (found.get().equals(BEFORE) || found.get().equals(WITH_REDO_LOG)) {
      mark(store, CURRENT);
    } else if (!found.get().equals(CURRENT)) {
      throw new UnsupportedFormatException(
          "the store in "
              + directory
              + " has the format \""
              + found.get().toStringUtf8()
              + "\"; this version supports formats up to \""
              + WITH_REDO_LOG.toStringUtf8()
              + "\"",
          "use the version that wrote it, or a newer one");
    }
  }

  /** Makes the store one of version 3. */
  public static void openRedoLog(RocksStore store) throws IOException {
    mark(store, WITH_REDO_LOG);
    store.openRedoLog();
  }

  /** Makes the store one of version 2 again. */
  public static void removeRedoLog(RocksStore store) throws IOException {
    store.removeRedoLog();
    mark(store, CURRENT);
  }

  private static void mark(RocksStore store, ByteString format) throws IOException {
    WriteBatchBuilder mark = store.newMutations();
    mark.put(ColumnFamily.META, KEY, format);
    store.writeDurably(mark);
  }

  /** Writes the mark into a store that is being made. */
  public static void mark(WriteBatchBuilder batch) {
    batch.put(ColumnFamily.META, KEY, CURRENT);
  }

  private static void requireEmpty(RocksStore store, Path directory) {
    for (ColumnFamily family : ColumnFamily.values()) {
      try (Cursor cursor = store.latest().from(family, ByteString.EMPTY)) {
        if (cursor.next()) {
          throw new CorruptDataException(
              "the store in " + directory + " holds data but has no format marker",
              "check the disk; restore this data directory from a backup");
        }
      }
    }
  }
}
