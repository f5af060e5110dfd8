package io.lodestone.etcdfile.db;

import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PartialTarget;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes a stream as a snapshot file of etcd, which {@code etcdctl} and {@code etcdutl snapshot
 * restore} accept, with its SHA-256 trailer. One-shot: the file is written in a temporary directory
 * next to its place, and appears at {@link #commit}, which can be called once. Confined to one
 * thread.
 */
public final class SnapshotFileSink implements RevisionSink {
  private final PartialTarget partial;
  private final DatabaseBuilder database;

  /** Fails with a hint if {@code target} exists; its directory must exist. */
  public SnapshotFileSink(Path target, StoreImportOptions rules) throws IOException {
    DurableFiles.requireAbsent(target);
    this.partial = PartialTarget.of(target);
    try {
      this.database = new DatabaseBuilder(partial.path(), rules);
    } catch (IOException | RuntimeException e) {
      partial.close();
      throw e;
    }
  }

  @Override
  public void accept(StreamItem item) throws IOException {
    database.accept(item);
  }

  @Override
  public long commit() throws IOException {
    long complete = database.finishSnapshot();
    database.close();
    partial.publish();
    return complete;
  }

  @Override
  public void close() throws IOException {
    try (partial) {
      database.close();
    }
  }
}
