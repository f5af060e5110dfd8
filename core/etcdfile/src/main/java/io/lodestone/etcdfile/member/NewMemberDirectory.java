package io.lodestone.etcdfile.member;

import io.lodestone.etcdfile.wal.NewClusterLog;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Builds a member's data in a new data directory. The directory is built next to its final place as
 * {@code <name>.partial-...}, and appears there in one step. Confined to one thread.
 */
final class NewMemberDirectory implements MemberDirectory {
  private final long memberId;
  private final Path target;
  private final Path partial;
  private final Path snap;
  private final Path wal;

  private NewMemberDirectory(long memberId, Path target, Path partial) throws IOException {
    this.memberId = memberId;
    this.target = target;
    this.partial = partial;
    this.snap = MemberDirectory.createIn(member());
    this.wal = PrivateFiles.createDirectory(member().resolve("wal"));
  }

  static NewMemberDirectory prepare(long memberId, Path target) throws IOException {
    Path partial =
        Files.createTempDirectory(DurableFiles.parent(target), target.getFileName() + ".partial-");
    return new NewMemberDirectory(memberId, target, partial);
  }

  private Path member() {
    return partial.resolve("member");
  }

  @Override
  public Path database() {
    return snap.resolve("db");
  }

  @Override
  public void writeLog(NewClusterLog log) throws IOException {
    MemberDirectory.write(snap.resolve(log.snapshotFile()), log.snapshot());
    MemberDirectory.write(wal.resolve(NewClusterLog.WAL_FILE), log.wal(memberId));
    MemberDirectory.sync(snap, wal, member(), partial);
  }

  @Override
  public void publish() throws IOException {
    DurableFiles.publish(partial, target);
  }

  @Override
  public void discard() throws IOException {
    DurableFiles.deleteTree(partial);
  }
}
