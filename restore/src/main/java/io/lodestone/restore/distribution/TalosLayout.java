package io.lodestone.restore.distribution;

import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;

/** One snapshot with its checksum, which {@code talosctl bootstrap} uploads to a node. */
final class TalosLayout extends BackupLayout {
  @Override
  public String name() {
    return "db.snapshot";
  }

  @Override
  void publish(BuiltSnapshot snapshot, Path folder) throws IOException {
    DurableFiles.publish(snapshot.file(), folder.resolve(name()));
  }
}
