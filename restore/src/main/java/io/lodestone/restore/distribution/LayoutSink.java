package io.lodestone.restore.distribution;

import com.google.common.io.Closer;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds a snapshot in a scratch directory, and lets a layout publish it. Confined to one thread.
 */
final class LayoutSink implements RevisionSink {
  private static final String SNAPSHOT = "snapshot.db";

  private final BackupLayout layout;
  private final Path folder;
  private final Path file;
  private final SnapshotFileSink snapshot;
  private final Closer parts;
  private final Set<Long> voters = new HashSet<>();
  private StreamOrigin origin = StreamOrigin.UNKNOWN;
  private Instant stateOf = Instant.EPOCH;

  private LayoutSink(
      BackupLayout layout, Path folder, Path file, SnapshotFileSink snapshot, Closer parts) {
    this.layout = layout;
    this.folder = folder;
    this.file = file;
    this.snapshot = snapshot;
    this.parts = parts;
  }

  static LayoutSink open(BackupLayout layout, Path folder, StoreImportOptions rules)
      throws IOException {
    Closer parts = Closer.create();
    try {
      if (Files.notExists(folder)) {
        PrivateFiles.createDirectory(folder);
        parts.<Closeable>register(() -> deleteIfEmpty(folder));
        DurableFiles.syncDirectory(DurableFiles.parent(folder));
      }
      ScratchDirectory scratch = ScratchDirectory.create(folder, "partial");
      parts.<Closeable>register(scratch::close);
      Path file = scratch.path().resolve(SNAPSHOT);
      SnapshotFileSink snapshot = new SnapshotFileSink(file, rules);
      parts.<Closeable>register(snapshot::close);
      return new LayoutSink(layout, folder, file, snapshot, parts);
    } catch (IOException | RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  private static void deleteIfEmpty(Path folder) throws IOException {
    try (Stream<Path> content = Files.list(folder)) {
      if (content.findAny().isEmpty()) {
        Files.delete(folder);
      }
    }
  }

  @Override
  public void accept(StreamItem item) throws IOException {
    if (item instanceof BaseStart start) {
      layout.checkOrigin(start.origin());
      origin = start.origin();
      voters.clear();
    } else if (item instanceof MemberState state && !state.member().getIsLearner()) {
      voters.add(state.member().getID());
    } else if (item instanceof Complete mark) {
      stateOf = mark.at();
    }
    snapshot.accept(item);
  }

  @Override
  public long commit() throws IOException {
    long revision = snapshot.commit();
    layout.publish(new BackupLayout.BuiltSnapshot(file, origin, stateOf, voters.size()), folder);
    return revision;
  }

  @Override
  public void close() throws IOException {
    parts.close();
  }
}
