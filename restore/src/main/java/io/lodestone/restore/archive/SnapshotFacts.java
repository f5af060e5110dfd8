package io.lodestone.restore.archive;

import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * What decides where an import puts a snapshot. Immutable.
 *
 * @param memberIds the ids of the cluster's members, learners included
 */
record SnapshotFacts(long revision, Set<Long> memberIds, SnapshotTime time) {
  /** Reads the facts, and compares the snapshot with its checksum if it has one. */
  static SnapshotFacts read(UnpackedSnapshot snapshot) throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(snapshot.file(), snapshot.name())) {
      if (database.file().hasTrailer()) {
        database.file().verifyTrailer();
      }
      Set<Long> memberIds = new HashSet<>();
      ItemReader<SideState> state = database.nonKeyStateExceptLeases();
      for (Optional<SideState> item = state.next(); item.isPresent(); item = state.next()) {
        if (item.get() instanceof MemberState member) {
          memberIds.add(member.member().getID());
        }
      }
      return new SnapshotFacts(database.revision(), Set.copyOf(memberIds), snapshot.time());
    } catch (UnsupportedFormatException e) {
      throw new NoSnapshotException(snapshot.name());
    }
  }
}
