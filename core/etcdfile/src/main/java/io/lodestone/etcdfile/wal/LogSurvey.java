package io.lodestone.etcdfile.wal;

import io.lodestone.api.etcdserverpb.Metadata;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.EntryType;
import io.lodestone.api.raftpb.HardState;
import io.lodestone.api.walpb.Snapshot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds out from the records of a WAL to which member it belongs, what is committed, and which
 * entries are valid. This is the first pass over the WAL. Confined to one thread.
 *
 * <p>After a change of leaders, a member may have to replace entries. It then writes an entry with
 * an index that was written before. That entry replaces the earlier one and everything after it.
 * This class remembers the index at which each replacement begins. A later replacement at the same
 * or a lower index covers the earlier one, which is then forgotten.
 */
final class LogSurvey {
  private final NavigableSet<Long> snapshotIndexes = new TreeSet<>(Set.of(0L));
  private final Deque<Cut> cuts = new ArrayDeque<>();
  private Optional<Metadata> metadata = Optional.empty();
  private HardState state = HardState.getDefaultInstance();
  private long lastIndex;
  private long unbrokenFrom;
  private long lastTerm;

  /** The index of the first entry that is no change of members. */
  private long firstNormalIndex = Long.MAX_VALUE;

  /** From record {@code ordinal} on, earlier entries at or above {@code index} are invalid. */
  private record Cut(long ordinal, long index) {}

  /** Returns an empty survey of the same member, for the records after damage. */
  LogSurvey ofSameMember() {
    LogSurvey next = new LogSurvey();
    next.metadata = metadata;
    return next;
  }

  void accept(WalRecord record) {
    if (record.type() == RecordType.METADATA) {
      metadata(record);
    } else if (record.type() == RecordType.ENTRY) {
      entry(record);
    } else if (record.type() == RecordType.STATE) {
      state = record.parse(HardState.parser());
    } else if (record.type() == RecordType.SNAPSHOT) {
      snapshotIndexes.add(record.parse(Snapshot.parser()).getIndex());
    } else {
      throw record.corrupt("has the unknown type " + record.type());
    }
  }

  private void metadata(WalRecord record) {
    Metadata found = record.parse(Metadata.parser());
    if (metadata.isPresent() && !metadata.get().equals(found)) {
      throw record.corrupt(
          "belongs to member "
              + Long.toHexString(found.getNodeID())
              + ", the log before it to member "
              + Long.toHexString(metadata.get().getNodeID()));
    }
    metadata = Optional.of(found);
  }

  private void entry(WalRecord record) {
    Entry entry = record.parse(Entry.parser());
    long index = entry.getIndex();
    if (index <= 0) {
      throw record.corrupt("is an entry with index " + index);
    }
    if (index <= lastIndex) {
      while (!cuts.isEmpty() && cuts.peekLast().index >= index) {
        cuts.removeLast();
      }
      cuts.addLast(new Cut(record.ordinal(), index));
      unbrokenFrom = Math.min(unbrokenFrom, index);
    } else if (index > lastIndex + 1 || lastIndex == 0) {
      unbrokenFrom = index;
    }
    lastIndex = index;
    lastTerm = entry.getTerm();
    if (entry.getType() == EntryType.EntryNormal) {
      firstNormalIndex = Math.min(firstNormalIndex, index);
    }
  }

  long lastTerm() {
    return lastTerm;
  }

  /**
   * Whether the entries lead from an empty store to the present one. The log of a restored cluster
   * begins at index 1 too, but has a raft snapshot directly after its first members.
   */
  boolean beginsWithEmptyStore() {
    return unbrokenFrom == 1
        && snapshotIndexes.subSet(0L, false, firstNormalIndex, false).isEmpty();
  }

  Optional<Metadata> metadata() {
    return metadata;
  }

  long commit() {
    return state.getCommit();
  }

  /** The index of the last entry; 0 without any. */
  long lastIndex() {
    return lastIndex;
  }

  /** Entries from this index to the last have no gap; 0 without any. */
  long unbrokenFrom() {
    return unbrokenFrom;
  }

  /** The index of the newest raft snapshot that covers only committed entries; 0 without any. */
  long snapshotIndex() {
    return snapshotIndexes.headSet(Math.max(0, commit()), true).last();
  }

  /** Whether the entry in record {@code ordinal} was not replaced later. */
  boolean isValid(long ordinal, long index) {
    return cuts.stream().noneMatch(cut -> ordinal < cut.ordinal && cut.index <= index);
  }
}
