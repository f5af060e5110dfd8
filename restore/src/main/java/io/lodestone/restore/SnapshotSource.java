package io.lodestone.restore;

import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.archive.UnpackedSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** A snapshot, bare or in an archive, as the source of a restore. Immutable. */
@NullMarked
final class SnapshotSource extends RestoreSource {
  private final SnapshotArchive archive;
  private final Function<Path, SnapshotFileSource> reader;

  SnapshotSource(SnapshotArchive archive, Function<Path, SnapshotFileSource> reader) {
    this.archive = archive;
    this.reader = reader;
  }

  @Override
  String name() {
    return archive.name();
  }

  @Override
  OpenedSource open(RecoveryTarget point, RestoreListener listener, Optional<Path> downloads)
      throws IOException, InterruptedException {
    UnpackedSnapshot snapshot = archive.unpack();
    try {
      return of(snapshot).open(point, listener, downloads).alsoClosing(snapshot::close);
    } catch (IOException | InterruptedException | RuntimeException e) {
      snapshot.close();
      throw e;
    }
  }

  @Override
  RecordedMembers members(RecoveryTarget point, RestoreListener listener)
      throws IOException, InterruptedException {
    try (UnpackedSnapshot snapshot = archive.unpack()) {
      return of(snapshot).members(point, listener);
    }
  }

  @Override
  PreparedRestore prepare(Restore restore) throws IOException {
    UnpackedSnapshot snapshot = archive.unpack();
    return new PreparedRestore(restore.withSource(of(snapshot)), snapshot::close);
  }

  @Override
  OptionalLong lastRaftIndex() throws IOException {
    if (!archive.isLocalFile()) {
      return OptionalLong.empty();
    }
    try (UnpackedSnapshot snapshot = archive.unpack();
        EtcdDatabase database = EtcdDatabase.open(snapshot.file())) {
      long index = database.consistentIndex();
      return index > 0 ? OptionalLong.of(index) : OptionalLong.empty();
    }
  }

  private RestoreSource of(UnpackedSnapshot snapshot) {
    return new DataAtRest(name(), () -> reader.apply(snapshot.file()).named(name()));
  }
}
