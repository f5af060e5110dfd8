package io.lodestone.repository.lookup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.lookup.LiveRows.Cursor;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Finds the keys that differ between two states of a backup. It puts their earlier and later rows
 * into a sorter, where the two rows of a key are neighbours. Confined to one thread.
 */
public final class StateDiff {
  /** Takes a key at both points; one side is empty if the key did not exist there. */
  @FunctionalInterface
  public interface Visitor {
    void change(Optional<KeyValue> before, Optional<KeyValue> after) throws IOException;
  }

  /** More changed keys are not looked up by name, since they are in most frames anyway. */
  private static final long NAMED_BYTES = 2 << 20;

  private static final int NAME_OVERHEAD_BYTES = 150;
  private static final int FILTER_BITS = 1 << 24;

  // The endings of a key in the sorter. A key with only an earlier row has not changed.
  private static final ByteString BEFORE = ByteString.fromHex("0000");
  private static final ByteString REPLACED = ByteString.fromHex("0001");
  private static final ByteString AFTER = ByteString.fromHex("0002");

  /** Stands in the sorter for the row of a key that does not exist. */
  private static final ByteString DELETED = ByteString.fromHex("00");

  private final SpillingMap sorter;
  private final Predicate<ByteString> wanted;
  private final UnaryOperator<KeyValue> shape;

  /**
   * @param sorter empty; the caller closes it
   * @param shape returns what is kept of a row, which must include its key
   */
  public StateDiff(
      SpillingMap sorter, Predicate<ByteString> wanted, UnaryOperator<KeyValue> shape) {
    this.sorter = sorter;
    this.wanted = wanted;
    this.shape = shape;
  }

  /**
   * Adds the changes between two revisions that follow from one base. Reads these changes, and then
   * the earlier rows of their keys.
   *
   * @param between its first entry completes the earlier revision
   */
  public void addLogged(EntryLog log, long baseSeq, Query between) throws IOException {
    Set<ByteString> named = new HashSet<>();
    long namedBytes = 0;
    BitSet mayHaveChanged = new BitSet();
    try (SelectedRows rows = new SelectedRows(log, between)) {
      for (Optional<RevisionRecord> row = rows.nextRow(); row.isPresent(); row = rows.nextRow()) {
        ByteString key = row.get().key();
        if (wanted.test(key)) {
          add(row.get(), AFTER);
          mayHaveChanged.set(key.hashCode() & (FILTER_BITS - 1));
          if (namedBytes <= NAMED_BYTES && named.add(ByteString.copyFrom(key.toByteArray()))) {
            namedBytes += NAME_OVERHEAD_BYTES + key.size();
          }
        }
      }
    }
    if (namedBytes <= NAMED_BYTES) {
      new KeyLookup(log, named, between.afterRevision(), row -> add(row, BEFORE))
          .find(baseSeq, between.fromSeq());
      return;
    }
    named.clear();
    Query earlier =
        new Query(between.keys(), baseSeq, between.fromSeq(), 0, between.afterRevision());
    try (SelectedRows rows = new SelectedRows(log, earlier)) {
      for (Optional<RevisionRecord> row = rows.nextRow(); row.isPresent(); row = rows.nextRow()) {
        if (mayHaveChanged.get(row.get().key().hashCode() & (FILTER_BITS - 1))) {
          add(row.get(), BEFORE);
        }
      }
    }
  }

  /** Adds the rows that only one of two states has. Reads both side by side. */
  public void addStates(LiveRows before, LiveRows after) throws IOException {
    try (Cursor left = before.open();
        Cursor right = after.open()) {
      Optional<RevisionRecord> old = left.next();
      Optional<RevisionRecord> now = right.next();
      while (old.isPresent() || now.isPresent()) {
        int order = order(old, now);
        boolean differs = order != 0 || !isSameWrite(old.get(), now.get());
        if (differs && order <= 0 && wanted.test(old.get().key())) {
          addReplaced(old.get());
        }
        if (differs && order >= 0 && wanted.test(now.get().key())) {
          add(now.get(), AFTER);
        }
        old = order <= 0 ? left.next() : old;
        now = order >= 0 ? right.next() : now;
      }
    }
  }

  /** Replaces the earlier or the later row of a key. */
  private void add(RevisionRecord row, ByteString side) throws IOException {
    sorter.put(
        sortKey(row.key(), side),
        row.tombstone() ? DELETED : shape.apply(row.keyValue()).toByteString());
  }

  /** Adds an earlier row whose key is deleted, unless it has a later row. */
  private void addReplaced(RevisionRecord row) throws IOException {
    add(row, BEFORE);
    sorter.put(sortKey(row.key(), REPLACED), DELETED);
  }

  /** Visits the keys that were added to a sorter, in order. */
  public static void visit(SpillingMap sorter, Visitor visitor) throws IOException {
    EntryCursor rows = sorter.entries(KeyRange.all());
    boolean more = rows.next();
    while (more) {
      ByteString name = rows.key().substring(0, rows.key().size() - AFTER.size());
      Optional<KeyValue> before = Optional.empty();
      Optional<KeyValue> after = Optional.empty();
      boolean changed = false;
      do {
        ByteString value = rows.value();
        Optional<KeyValue> row =
            value.equals(DELETED) ? Optional.empty() : Optional.of(KeyValue.parseFrom(value));
        if (rows.key().endsWith(BEFORE)) {
          before = row;
        } else {
          after = row;
          changed = true;
        }
        more = rows.next();
      } while (more
          && rows.key().size() == name.size() + AFTER.size()
          && rows.key().startsWith(name));
      if (changed && (before.isPresent() || after.isPresent())) {
        visitor.change(before, after);
      }
    }
  }

  /** A copy of the key in which every zero byte sorts after the endings, and one of those. */
  private static ByteString sortKey(ByteString key, ByteString ending) {
    return ByteString.copyFrom(
        key.toString(StandardCharsets.ISO_8859_1).replace("\0", "\0\3")
            + ending.toString(StandardCharsets.ISO_8859_1),
        StandardCharsets.ISO_8859_1);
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
