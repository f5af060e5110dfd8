package io.lodestone.repository.detour;

import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LiveLeases;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.FrameReader;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the newest revisions of a base of which some objects are damaged. A base is taken while the
 * cluster goes on, so it often is the only place that has the revisions since the last segment. Its
 * rows are in order of revision, so these stand in its last objects. Confined to one thread.
 */
final class BaseTail {

  /** The most bytes of rows that are held in memory. */
  private static final long MAX_BYTES = 16 << 20;

  private final EntryLog log;
  private final EntryHeader base;

  BaseTail(EntryLog log, EntryHeader base) {
    this.log = log;
    this.base = base;
  }

  /**
   * All rows after {@code revision}, in order. Empty if some were compacted away, or if they do not
   * fit into memory. Fails if an object with some of them is damaged.
   */
  Optional<List<RevisionRecord>> rowsAfter(long revision) throws IOException {
    if (base.state().revision() == revision) {
      return Optional.of(List.of());
    }
    if (base.state().compactScheduled() > revision) {
      return Optional.empty();
    }
    Revision first = new Revision(revision + 1, 0);
    List<RevisionRecord> rows = new ArrayList<>();
    for (int object = base.parts().size(); object >= 0; object--) {
      if (!prepend(object, revision, rows)) {
        return Optional.empty();
      }
      if (!rows.isEmpty() && rows.get(0).revision().equals(first)) {
        return Optional.of(rows);
      }
    }
    return Optional.empty();
  }

  /** Puts the rows of one object before {@code rows}; false if they take too much memory. */
  private boolean prepend(int object, long after, List<RevisionRecord> rows) throws IOException {
    long bytes = rows.stream().mapToLong(row -> row.value().size()).sum();
    List<RevisionRecord> found = new ArrayList<>();
    try (FrameReader frames = frames(object)) {
      for (Optional<StreamItem> i = frames.next();
          i.isPresent() && bytes <= MAX_BYTES;
          i = frames.next()) {
        if (i.get() instanceof RevisionRecord row && row.main() > after) {
          found.add(row);
          bytes += row.value().size();
        }
      }
    }
    rows.addAll(0, found);
    return bytes <= MAX_BYTES;
  }

  /** The frames of a part, counted from 0; after the last part, those of the entry itself. */
  private FrameReader frames(int object) throws IOException {
    return object < base.parts().size()
        ? log.read(base.parts().get(object)).frames()
        : log.read(base.seq()).frames();
  }

  /** The leases of the base, which stand at its beginning; empty if that is damaged. */
  Optional<Map<LeaseId, LeaseState>> leases() throws IOException {
    if (base.base().orElseThrow().side().leases() == 0) {
      return Optional.of(Map.of());
    }
    return Damage.ifIntact(() -> Optional.of(LiveLeases.load(log, base).live()));
  }
}
