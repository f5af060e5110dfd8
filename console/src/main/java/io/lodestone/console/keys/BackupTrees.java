package io.lodestone.console.keys;

import com.google.common.primitives.Longs;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.client.tree.TreeEntry;
import io.lodestone.client.tree.TreeLevel;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.repository.Lineage;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the keys of a backup as a tree. A backup is ordered by revision, so the first level of a
 * moment takes a pass over it. That pass leaves a sorted index of the keys, which serves the levels
 * below it at once. Thread-safe.
 */
final class BackupTrees implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupTrees.class);
  private static final int MOST_INDEXES = 3;
  private static final long INDEX_MEMORY_BYTES = 4 << 20;

  private final Path spoolDirectory;

  /** The newest last. An index is taken out while it is used. */
  @GuardedBy("this")
  private final Deque<Index> idle = new ArrayDeque<>();

  /** Maps the keys below a prefix to their mod revisions. */
  private record Index(
      String cluster, Lineage lineage, long revision, ByteString prefix, SpillingMap keys) {
    boolean covers(Cluster wanted, Moment moment, ByteString below) {
      return cluster.equals(wanted.name())
          && lineage.equals(moment.lineage())
          && revision == moment.revision()
          && below.startsWith(prefix);
    }
  }

  BackupTrees(Path spoolDirectory) {
    this.spoolDirectory = spoolDirectory;
  }

  TreeLevel level(Cluster cluster, Moment moment, ByteString prefix, ByteString from, int size)
      throws IOException {
    Optional<Index> known = take(cluster, moment, prefix);
    Index index = known.isPresent() ? known.get() : build(cluster, moment, prefix);
    try {
      return TreeLevel.page(moment.revision(), entries(index.keys(), prefix, from, size + 1), size);
    } finally {
      keep(index).ifPresent(BackupTrees::delete);
    }
  }

  private Index build(Cluster cluster, Moment moment, ByteString prefix) throws IOException {
    Index index =
        new Index(
            cluster.name(),
            moment.lineage(),
            moment.revision(),
            prefix,
            new SpillingMap(spoolDirectory, INDEX_MEMORY_BYTES));
    try {
      cluster
          .repository()
          .contents(moment.lineage(), spoolDirectory)
          .rows(
              KeyRange.prefix(prefix),
              moment.revision(),
              row ->
                  index
                      .keys()
                      .put(
                          ByteString.copyFrom(row.key().asReadOnlyByteBuffer()),
                          ByteString.copyFrom(Longs.toByteArray(row.main()))));
      return index;
    } catch (IOException | RuntimeException e) {
      delete(index);
      throw e;
    }
  }

  private static List<TreeEntry> entries(
      SpillingMap keys, ByteString prefix, ByteString from, int most) throws IOException {
    KeyRange range = KeyRange.prefix(prefix);
    List<TreeEntry> entries = new ArrayList<>();
    ByteString start =
        Collections.max(
            List.of(range.start(), from), ByteString.unsignedLexicographicalComparator());
    EntryCursor cursor = keys.entries(new KeyRange(start, range.end()));
    while (entries.size() < most && cursor.next()) {
      TreeEntry entry =
          TreeEntry.of(prefix, cursor.key(), cursor.value().asReadOnlyByteBuffer().getLong());
      entries.add(entry);
      if (entry.folder()) {
        cursor = keys.entries(new KeyRange(entry.next(), range.end()));
      }
    }
    return entries;
  }

  private synchronized Optional<Index> take(Cluster cluster, Moment moment, ByteString prefix) {
    Optional<Index> found =
        idle.stream().filter(index -> index.covers(cluster, moment, prefix)).findFirst();
    found.ifPresent(idle::remove);
    return found;
  }

  /** Returns the index that has to make room. */
  private synchronized Optional<Index> keep(Index index) {
    idle.addLast(index);
    return idle.size() > MOST_INDEXES ? Optional.of(idle.removeFirst()) : Optional.empty();
  }

  private static void delete(Index index) {
    try {
      index.keys().close();
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("temporary files cannot be deleted");
    }
  }

  @Override
  public synchronized void close() {
    idle.forEach(BackupTrees::delete);
    idle.clear();
  }
}
