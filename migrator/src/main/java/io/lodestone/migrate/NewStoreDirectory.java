package io.lodestone.migrate;

import io.lodestone.api.ClusterId;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.server.DataDirectorySink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The new data directory of a Lodestone store, the destination of a migration. Immutable. */
@NullMarked
record NewStoreDirectory(Path directory) implements DestinationSeed {
  @Override
  public List<Path> targets() {
    return List.of(directory);
  }

  /** Empty, since the store chooses its cluster id when it first starts. */
  @Override
  public Optional<ClusterId> clusterId() {
    return Optional.empty();
  }

  @Override
  public int members() {
    return 1;
  }

  @Override
  public RevisionSink open(StoreImportOptions rules) throws IOException {
    PrivateFiles.createDirectories(directory.toAbsolutePath().getParent());
    return new DataDirectorySink(directory, rules);
  }
}
