package io.lodestone.restore;

import io.lodestone.etcdfile.member.LogEnd;
import io.lodestone.etcdfile.member.MemberDirectorySource;
import io.lodestone.repository.source.RecoveryTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** The data directory of a stopped etcd member, as the source of a restore. Immutable. */
@NullMarked
public final class StoppedMember extends RestoreSource {
  private final Path directory;
  private final Optional<Path> walDirectory;
  private final LogEnd end;
  private final Path spillDirectory;

  StoppedMember(Path directory, Optional<Path> walDirectory, LogEnd end, Path spillDirectory) {
    this.directory = directory;
    this.walDirectory = walDirectory;
    this.end = end;
    this.spillDirectory = spillDirectory;
  }

  /** Reads the log from there, for a member that ran with etcd's {@code --wal-dir}. */
  public StoppedMember withWalDirectory(Path log) {
    return new StoppedMember(directory, Optional.of(log), end, spillDirectory);
  }

  /**
   * Reads the log to its last entry. That is right for the only member of a cluster. Of any other,
   * it may restore writes that no client was told of.
   */
  public StoppedMember includingUncommitted() {
    return new StoppedMember(directory, walDirectory, LogEnd.LAST_ENTRY, spillDirectory);
  }

  /** Keeps changed keys that exceed its memory there, instead of the temporary directory. */
  public StoppedMember spillingTo(Path folder) {
    return new StoppedMember(directory, walDirectory, end, folder);
  }

  @Override
  String name() {
    return directory.toString();
  }

  @Override
  OpenedSource open(RecoveryTarget point, RestoreListener listener, Optional<Path> downloads)
      throws IOException, InterruptedException {
    return new DataAtRest(name(), this::source).open(point, listener, downloads);
  }

  @Override
  OptionalLong lastRaftIndex() throws IOException {
    return OptionalLong.of(source().lastRaftIndex());
  }

  private MemberDirectorySource source() {
    return walDirectory
        .map(log -> new MemberDirectorySource(directory, log, end))
        .orElseGet(() -> new MemberDirectorySource(directory, end))
        .spillingTo(spillDirectory);
  }
}
