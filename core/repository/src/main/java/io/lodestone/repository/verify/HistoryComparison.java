package io.lodestone.repository.verify;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Compares the rows of a backup log with those of a snapshot, which may be compacted further. Reads
 * each side once, in the order of revisions. Used once.
 *
 * <p>Above the compact revision, both must have the same rows. At or below it, either may lack rows
 * that were superseded. There, rows that both have must be equal, and each key must end with the
 * same row, or be dead on both sides. The last row of each live key is kept in a {@link
 * SpillingMap}, under a hash of the key, so memory is bounded and no key reaches the disk.
 */
final class HistoryComparison {
  private static final int HASH_BYTES = 16;

  /** Gives rows in ascending order of revision. */
  interface Rows {
    Optional<RevisionRecord> next() throws IOException;
  }

  private enum Side {
    LOG("the log", (byte) 0),
    SNAPSHOT("the snapshot", (byte) 1);

    final String text;
    final byte tag;

    Side(String text, byte tag) {
      this.text = text;
      this.tag = tag;
    }
  }

  private final long compactRevision;
  private final SpillingMap liveRows;

  /**
   * @param compactRevision the later one of the two sides
   * @param liveRows empty; the caller closes it
   */
  HistoryComparison(long compactRevision, SpillingMap liveRows) {
    this.compactRevision = compactRevision;
    this.liveRows = liveRows;
  }

  /** Describes a difference by its revision; empty if there is none. */
  Optional<String> findDifference(Rows log, Rows snapshot) throws IOException {
    Optional<RevisionRecord> logged = log.next();
    Optional<RevisionRecord> witnessed = snapshot.next();
    while (logged.isPresent() || witnessed.isPresent()) {
      boolean inLog = isNext(logged, witnessed);
      boolean inSnapshot = isNext(witnessed, logged);
      RevisionRecord row = (inLog ? logged : witnessed).orElseThrow();
      if (inLog && inSnapshot && !logged.equals(witnessed)) {
        return Optional.of("a change at revision " + row.main() + " differs between the two");
      }
      if (inLog != inSnapshot && row.main() > compactRevision) {
        return Optional.of(
            "only "
                + (inLog ? Side.LOG : Side.SNAPSHOT).text
                + " has a change at revision "
                + row.main());
      }
      if (inLog) {
        remember(Side.LOG, row);
        logged = log.next();
      }
      if (inSnapshot) {
        remember(Side.SNAPSHOT, row);
        witnessed = snapshot.next();
      }
    }
    return findUnpairedRow();
  }

  private static boolean isNext(Optional<RevisionRecord> one, Optional<RevisionRecord> other) {
    return one.isPresent()
        && (other.isEmpty() || !one.get().revision().isAfter(other.get().revision()));
  }

  private void remember(Side side, RevisionRecord row) throws IOException {
    if (row.main() > compactRevision) {
      return;
    }
    byte[] name =
        Arrays.copyOf(
            Hashing.sha256().hashBytes(row.key().asReadOnlyByteBuffer()).asBytes(), HASH_BYTES + 1);
    name[HASH_BYTES] = side.tag;
    if (row.tombstone()) {
      liveRows.remove(ByteString.copyFrom(name));
    } else {
      liveRows.put(ByteString.copyFrom(name), row.rowKey());
    }
  }

  /** The entries of one key are neighbours, that of the log first. */
  private Optional<String> findUnpairedRow() throws IOException {
    EntryCursor entries = liveRows.entries(KeyRange.all());
    while (entries.next()) {
      ByteString name = entries.key();
      ByteString rowKey = entries.value();
      boolean paired =
          entries.next()
              && entries.key().startsWith(name.substring(0, HASH_BYTES))
              && entries.value().equals(rowKey);
      if (!paired) {
        Side side = name.byteAt(HASH_BYTES) == Side.LOG.tag ? Side.LOG : Side.SNAPSHOT;
        return Optional.of(
            "at revision "
                + compactRevision
                + ", only "
                + side.text
                + " has a key with its value from revision "
                + RevisionRecord.ofRow(rowKey, ByteString.EMPTY).main());
      }
    }
    return Optional.empty();
  }
}
