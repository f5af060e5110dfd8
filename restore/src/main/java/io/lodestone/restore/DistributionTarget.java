package io.lodestone.restore;

import io.lodestone.restore.distribution.BackupLayout;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A folder with the files that a distribution's own command restores from. */
@NullMarked
final class DistributionTarget extends RestoreTarget {
  private final Path folder;
  private final BackupLayout layout;

  DistributionTarget(Path folder, BackupLayout layout) {
    this.folder = folder;
    this.layout = layout;
  }

  @Override
  public boolean isFree() {
    return Files.notExists(folder.resolve(layout.name()), LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  void requireFree() throws IOException {
    layout.check(folder);
  }

  @Override
  List<Path> paths() {
    return List.of(folder);
  }

  @Override
  boolean keepsMembers() {
    return true;
  }

  @Override
  RevisionSink open(StoreImportOptions rules) throws IOException {
    return layout.open(folder, rules);
  }
}
