package io.lodestone.restore;

import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A snapshot file, as the target of a restore. */
@NullMarked
final class SnapshotFileTarget extends RestoreTarget {
  private final Path file;

  SnapshotFileTarget(Path file) {
    this.file = file;
  }

  @Override
  public boolean isFree() {
    return Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  void requireFree() throws IOException {
    DurableFiles.requireAbsent(file);
  }

  @Override
  List<Path> paths() {
    return List.of(file);
  }

  /** No cluster starts on a file. The restore that reads it chooses the bump. */
  @Override
  RevisionBump defaultBump() {
    return RevisionBump.NONE;
  }

  @Override
  boolean keepsMembers() {
    return true;
  }

  @Override
  RevisionSink open(StoreImportOptions rules) throws IOException {
    return new SnapshotFileSink(file, rules);
  }
}
