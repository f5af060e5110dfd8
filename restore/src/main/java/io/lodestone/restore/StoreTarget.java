package io.lodestone.restore;

import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The data directory of a Lodestone store, as the target of a restore. */
@NullMarked
final class StoreTarget extends RestoreTarget {
  private final Path directory;
  private final StoreFormat format;

  StoreTarget(Path directory, StoreFormat format) {
    this.directory = directory;
    this.format = format;
  }

  @Override
  public boolean isFree() throws IOException {
    return InPlaceDirectory.isFree(directory);
  }

  @Override
  void requireFree() throws IOException {
    InPlaceDirectory.requireFree(directory);
  }

  @Override
  List<Path> paths() {
    return List.of(directory);
  }

  @Override
  RevisionSink open(StoreImportOptions rules) throws IOException {
    return format.open(directory, rules);
  }

  @Override
  boolean isForEtcd() {
    return false;
  }
}
