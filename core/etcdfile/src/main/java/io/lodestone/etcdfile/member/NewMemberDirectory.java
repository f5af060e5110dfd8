package io.lodestone.etcdfile.member;

import io.lodestone.etcdfile.wal.NewClusterLog;
import io.lodestone.revisions.files.PartialTarget;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Builds a member's data in a new data directory. The directory is built next to its final place as
 * {@code <name>.partial-...}, and appears there in one step. Confined to one thread.
 */
final class NewMemberDirectory implements MemberDirectory {
  private final PartialTarget partial;
  private final Path snap;
  private final Path wal;

  private NewMemberDirectory(PartialTarget partial) throws IOException {
    this.partial = partial;
    PrivateFiles.createDirectory(partial.path());
    this.snap = MemberDirectory.createIn(member());
    this.wal = PrivateFiles.createDirectory(member().resolve("wal"));
  }

  static NewMemberDirectory prepare(Path target) throws IOException {
    PartialTarget partial = PartialTarget.of(target);
    try {
      return new NewMemberDirectory(partial);
    } catch (IOException | RuntimeException e) {
      partial.close();
      throw e;
    }
  }

  private Path member() {
    return partial.path().resolve("member");
  }

  @Override
  public Path database() {
    return snap.resolve("db");
  }

  @Override
  public void writeLog(NewClusterLog log, long memberId) throws IOException {
    MemberDirectory.write(snap.resolve(log.snapshotFile()), log.snapshot());
    MemberDirectory.write(wal.resolve(NewClusterLog.WAL_FILE), log.wal(memberId));
    MemberDirectory.sync(snap, wal, member(), partial.path());
  }

  @Override
  public void publish() throws IOException {
    partial.publish();
  }

  @Override
  public void discard() throws IOException {
    partial.close();
  }
}
