package io.lodestone.repository;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.BackupContents.ChangeVisitor;
import io.lodestone.repository.BackupState.ValueChangeVisitor;
import io.lodestone.repository.lookup.LiveRows;
import io.lodestone.repository.lookup.LiveRows.Cursor;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the keys that differ between two revisions in a backup. Reads the states at both revisions
 * side by side, and skips the rows that are in both. The other rows are the old and new versions of
 * the keys that differ. They are matched by key in memory, which holds only a limited number of
 * rows. If there are more, the keys are divided into shares, and both states are read again for
 * each share. Confined to one thread.
 */
final class StateDiff {
  /** The most rows that are held in memory, without their values. */
  static final int MOST_AT_ONCE = 50_000;

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private static final ByteString BEFORE = ByteString.fromHex("0000");
  private static final ByteString AFTER = ByteString.fromHex("0001");

  private final LiveRows before;
  private final LiveRows after;
  private final int mostAtOnce;

  StateDiff(LiveRows before, LiveRows after) {
    this(before, after, MOST_AT_ONCE);
  }

  StateDiff(LiveRows before, LiveRows after, int mostAtOnce) {
    this.before = before;
    this.after = after;
    this.mostAtOnce = mostAtOnce;
  }

  /** Takes the rows that only one of the states has. */
  private interface Differences {
    void only(RevisionRecord row, boolean inAfter) throws IOException;
  }

  void visit(ChangeVisitor visitor) throws IOException {
    long[] differing = {0};
    compare((row, inAfter) -> differing[0]++);
    long shares = (differing[0] + mostAtOnce - 1) / mostAtOnce;
    for (long share = 0; share < shares; share++) {
      visitShare(share, shares, visitor);
    }
  }

  /**
   * Visits the differing keys with their values, in one pass. Sorting puts the two rows of a key
   * next to each other.
   */
  void visitValues(Predicate<ByteString> wanted, SpillingMap sorter, ValueChangeVisitor visitor)
      throws IOException {
    compare(
        (row, inAfter) -> {
          if (wanted.test(row.key())) {
            sorter.put(
                sortKey(row.key()).concat(inAfter ? AFTER : BEFORE), row.keyValue().toByteString());
          }
        });
    EntryCursor rows = sorter.entries(KeyRange.all());
    Optional<KeyValue> unmatched = Optional.empty();
    while (rows.next()) {
      KeyValue row = KeyValue.parseFrom(rows.value());
      if (unmatched.isPresent() && !unmatched.get().getKey().equals(row.getKey())) {
        visitor.change(unmatched, Optional.empty());
        unmatched = Optional.empty();
      }
      if (rows.key().endsWith(AFTER)) {
        visitor.change(unmatched, Optional.of(row));
        unmatched = Optional.empty();
      } else {
        unmatched = Optional.of(row);
      }
    }
    if (unmatched.isPresent()) {
      visitor.change(unmatched, Optional.empty());
    }
  }

  /** A copy of the key in which every zero byte sorts after {@link #AFTER}. */
  private static ByteString sortKey(ByteString key) {
    return ByteString.copyFrom(
        key.toString(StandardCharsets.ISO_8859_1).replace("\0", "\0\2"),
        StandardCharsets.ISO_8859_1);
  }

  private void visitShare(long share, long shares, ChangeVisitor visitor) throws IOException {
    Map<ByteString, KeyChange> changes = new TreeMap<>(ORDER);
    compare(
        (row, inAfter) -> {
          if (Math.floorMod(row.key().hashCode(), shares) == share) {
            add(changes, KeyVersion.of(row, Optional.empty()), inAfter);
          }
        });
    for (KeyChange change : changes.values()) {
      visitor.change(change);
    }
  }

  private static void add(Map<ByteString, KeyChange> changes, KeyVersion version, boolean inAfter) {
    // The key is copied: a slice would keep the object alive that it was read from.
    ByteString key = ByteString.copyFrom(version.key().asReadOnlyByteBuffer());
    KeyChange known =
        changes.getOrDefault(key, new KeyChange(key, Optional.empty(), Optional.empty()));
    Optional<KeyVersion> seen = Optional.of(version.withKey(key));
    changes.put(
        key,
        inAfter
            ? new KeyChange(key, known.before(), seen)
            : new KeyChange(key, seen, known.after()));
  }

  private void compare(Differences differences) throws IOException {
    try (Cursor left = before.open();
        Cursor right = after.open()) {
      Optional<RevisionRecord> old = left.next();
      Optional<RevisionRecord> now = right.next();
      while (old.isPresent() || now.isPresent()) {
        int order = order(old, now);
        if (order < 0) {
          differences.only(old.get(), false);
        } else if (order > 0) {
          differences.only(now.get(), true);
        } else if (!isSameWrite(old.get(), now.get())) {
          differences.only(old.get(), false);
          differences.only(now.get(), true);
        }
        old = order <= 0 ? left.next() : old;
        now = order >= 0 ? right.next() : now;
      }
    }
  }

  /** States of two histories may have different writes under one revision. */
  private static boolean isSameWrite(RevisionRecord one, RevisionRecord other) {
    return one.value().equals(other.value()) || one.keyValue().equals(other.keyValue());
  }

  private static int order(Optional<RevisionRecord> left, Optional<RevisionRecord> right) {
    if (left.isEmpty() || right.isEmpty()) {
      return left.isEmpty() ? 1 : -1;
    }
    return left.get().revision().compareTo(right.get().revision());
  }
}
