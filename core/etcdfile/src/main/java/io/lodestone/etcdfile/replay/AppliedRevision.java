package io.lodestone.etcdfile.replay;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.wal.MemberLog;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the revision that an etcd member would have after its start. etcd commits its database only
 * every 100 ms, so a member that was killed has its last acknowledged writes only in its log.
 * Changes nothing. Immutable.
 *
 * @param scratch takes temporary files
 */
@NullMarked
public record AppliedRevision(Path dataDirectory, Path walDirectory, Path scratch) {
  /** Empty unless the member is beyond this revision, as far as its files can be read. */
  public OptionalLong above(long known) {
    long revision = 0;
    try (EtcdDatabase database = EtcdDatabase.open(dataDirectory.resolve("member/snap/db"))) {
      revision = database.revision();
      MemberLog log = MemberLog.read(walDirectory);
      // A member without a quorum also logs writes that nobody has acknowledged.
      long end = isAlone(database) ? log.lastIndex() : log.commitIndex();
      // An entry adds one revision at most, and a replay reads the whole database.
      if (revision <= known && revision + end - database.consistentIndex() > known) {
        revision = replay(database, log, end);
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      // Lost or damaged files are the usual reason for a recovery. What was read so far counts.
    }
    return revision > known ? OptionalLong.of(revision) : OptionalLong.empty();
  }

  private static boolean isAlone(EtcdDatabase database) throws IOException {
    int members = 0;
    ItemReader<StreamItem.SideState> items = database.nonKeyStateExceptLeases();
    for (var item = items.next(); item.isPresent(); item = items.next()) {
      members += item.get() instanceof StreamItem.MemberState ? 1 : 0;
    }
    return members == 1;
  }

  private long replay(EtcdDatabase database, MemberLog log, long end) throws IOException {
    long revision = database.revision();
    try (CommittedLogStream changes = CommittedLogStream.open(database, log, end, scratch)) {
      for (var item = changes.next(); item.isPresent(); item = changes.next()) {
        if (item.get() instanceof RevisionRecord row) {
          revision = row.main();
        }
      }
    }
    return revision;
  }
}
