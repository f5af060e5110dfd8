package io.lodestone.restore;

import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.leases.LaterRevisions;
import io.lodestone.revisions.RevisionLimitStream;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.leases.LeaseEndingStream;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** A source that records no times, such as a file. It is cut at a revision while it is read. */
@NullMarked
final class DataAtRest extends RestoreSource {
  private final String name;
  private final Supplier<RevisionSource> source;

  DataAtRest(String name, Supplier<RevisionSource> source) {
    this.name = name;
    this.source = source;
  }

  @Override
  String name() {
    return name;
  }

  @Override
  OpenedSource open(RecoveryTarget point, RestoreListener listener, Optional<Path> downloads)
      throws IOException, InterruptedException {
    if (point.time().isPresent() || point.before().isPresent()) {
      throw new InvalidConfigException(
          name + " has no timestamps for its revisions", "choose a revision, or omit the point");
    }
    RevisionSource data = source.get();
    OptionalLong until = point.revision();
    LaterRevisions all = new LaterRevisions(data, until, listener::warning);
    return new OpenedSource(
        until.isPresent() ? new RevisionLimitStream(all, until.getAsLong()) : all,
        listener,
        new OpenedSource.Owner() {
          @Override
          public Optional<LeaseEndingStream.Decision> leaseDecision(Consumer<String> warnings) {
            return all.mayExist() ? Optional.of(all) : Optional.empty();
          }

          @Override
          public void verify() throws IOException {
            if (data instanceof SnapshotFileSource file) {
              file.verify();
            }
          }

          @Override
          public void close() {}
        });
  }

  @Override
  RecordedMembers members(RecoveryTarget point, RestoreListener listener)
      throws IOException, InterruptedException {
    RecordedMembers rows = super.members(point, listener);
    return source.get() instanceof SnapshotFileSource file ? rows.withVoters(file.voters()) : rows;
  }
}
