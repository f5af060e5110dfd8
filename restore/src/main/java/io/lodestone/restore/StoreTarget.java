package io.lodestone.restore;

import io.lodestone.restore.root.RootFiles;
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
    RootFiles.requireNoForeignLink(directory);
    InPlaceDirectory.requireFree(directory);
  }

  @Override
  List<Path> paths() {
    return List.of(directory);
  }

  @Override
  RevisionSink open(StoreImportOptions rules) throws IOException {
    if (!SharedTargetSink.isNeededFor(paths())) {
      return format.open(directory, rules);
    }
    requireFree();
    return SharedTargetSink.open(
        directories -> {
          SharedDirectory shared = SharedDirectory.ofStore(directory);
          directories.add(shared);
          return format.open(shared.begin(), rules);
        });
  }

  @Override
  boolean isForEtcd() {
    return false;
  }
}
