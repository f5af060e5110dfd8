package io.lodestone.restore.archive;

import io.lodestone.api.Revision;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether two bases are states of one cluster with one history. A snapshot does not name
 * its cluster, and member ids alone do not tell: etcd derives them from peer URLs and the token, so
 * unrelated clusters often have the same. So the rows are compared too.
 */
final class BaseComparison {
  private BaseComparison() {}

  /**
   * Returns whether the bases share a member, and no row contradicts that {@code later} has grown
   * out of {@code earlier}. Bases that record no members must share a row instead.
   */
  static boolean isOneHistory(RevisionStream earlier, long earlierRevision, RevisionStream later)
      throws IOException, InterruptedException {
    Base old = new Base(earlier);
    Base grown = new Base(later);
    boolean membersKnown = !old.memberIds.isEmpty() || !grown.memberIds.isEmpty();
    if (membersKnown && Collections.disjoint(old.memberIds, grown.memberIds)) {
      return false;
    }
    boolean sharesRow = false;
    while (grown.item instanceof RevisionRecord row && row.main() <= earlierRevision) {
      Optional<RevisionRecord> twin = old.seek(row.revision());
      if (twin.isPresent() ? !isSameChange(twin.get(), row) : mustHave(old, grown, row)) {
        return false;
      }
      sharesRow |= twin.isPresent();
      grown.advance();
    }
    return !hasLostRows(old, grown) && (membersKnown || sharesRow || earlierRevision <= 1);
  }

  /** A later base that has compacted less than the earlier one may have more of the old rows. */
  private static boolean mustHave(Base old, Base grown, RevisionRecord row) {
    long compacted = old.compaction.scheduled();
    return row.main() > compacted || (!row.tombstone() && grown.compaction.finished() >= compacted);
  }

  /** Returns whether the earlier base has rows left that no compaction explains. */
  private static boolean hasLostRows(Base old, Base grown)
      throws IOException, InterruptedException {
    while (old.item instanceof RevisionRecord) {
      old.skip();
    }
    return old.newestSkipped > Math.max(0, grown.compaction.scheduled());
  }

  private static boolean isSameChange(RevisionRecord one, RevisionRecord other) {
    return one.equals(other)
        || (one.tombstone() && other.tombstone() && one.key().equals(other.key()));
  }

  /** A base whose side state has been read, with a cursor on its rows. */
  private static final class Base {
    private final RevisionStream stream;
    private final Set<Long> memberIds = new HashSet<>();
    private Compaction compaction = Compaction.NEVER;
    private StreamItem item;

    /** The main revision of the newest row that the other base does not have. */
    private long newestSkipped;

    Base(RevisionStream stream) throws IOException, InterruptedException {
      this.stream = stream;
      for (item = stream.next();
          item instanceof BaseStart || item instanceof SideState;
          advance()) {
        if (item instanceof MemberState state) {
          memberIds.add(state.member().getID());
        } else if (item instanceof Compaction recorded) {
          compaction = recorded;
        }
      }
    }

    void advance() throws IOException, InterruptedException {
      item = stream.next();
    }

    void skip() throws IOException, InterruptedException {
      newestSkipped = ((RevisionRecord) item).main();
      advance();
    }

    /** Moves past {@code revision}, and returns the row of that revision. */
    Optional<RevisionRecord> seek(Revision revision) throws IOException, InterruptedException {
      while (item instanceof RevisionRecord row && revision.isAfter(row.revision())) {
        skip();
      }
      if (item instanceof RevisionRecord row && row.revision().equals(revision)) {
        advance();
        return Optional.of(row);
      }
      return Optional.empty();
    }
  }
}
