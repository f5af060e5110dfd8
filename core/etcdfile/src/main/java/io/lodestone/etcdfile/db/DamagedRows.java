package io.lodestone.etcdfile.db;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.bolt.DamagedBoltFile;
import io.lodestone.etcdfile.bolt.DamagedPage;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the rows out of leaves that may be damaged, and keeps track of what is missing between
 * them. bbolt has no checksums, so a row counts only if what follows it is sound too: the next row,
 * or the zeros at the end of its page. Confined to one thread.
 */
@NullMarked
final class DamagedRows implements DamagedBoltFile.TreeVisitor {
  private final DamagedDatabase.RowVisitor visitor;
  private final long compacted;
  private final RangeSet<Revision> holes = TreeRangeSet.create();

  /** The position after the last row. */
  private Revision next = EtcdDatabase.FIRST;

  private Optional<Revision> holeStart = Optional.empty();

  private record Row(RevisionRecord record, boolean overwritten) {}

  /**
   * @param compacted the revision after which no row may be missing
   */
  DamagedRows(DamagedDatabase.RowVisitor visitor, long compacted) {
    this.visitor = visitor;
    this.compacted = compacted;
  }

  @Override
  public void lost(Optional<ByteString> firstKey) {
    if (holeStart.isEmpty()) {
      Optional<Revision> first = firstKey.flatMap(DamagedRows::position);
      holeStart = Optional.of(first.filter(this::canFollow).orElse(next));
    }
  }

  @Override
  public void leaf(DamagedPage leaf, Optional<ByteString> firstKey) throws IOException {
    Optional<Row> row = rowAt(leaf, 0);
    for (int i = 0; i < leaf.count(); i++) {
      Optional<Row> following = rowAt(leaf, i + 1);
      boolean sound =
          row.isPresent()
              && !next.isAfter(row.get().record().revision())
              && (i + 1 == leaf.count() ? leaf.endsCleanly() : isBefore(row.get(), following));
      if (sound) {
        take(row.get());
      } else {
        lost(i == 0 ? firstKey : Optional.empty());
      }
      row = following;
    }
  }

  private static boolean isBefore(Row row, Optional<Row> following) {
    return following
        .filter(it -> it.record().revision().isAfter(row.record().revision()))
        .isPresent();
  }

  private void take(Row row) throws IOException {
    Revision position = row.record().revision();
    if (!canFollow(position)) {
      lost(Optional.empty());
    }
    holeStart.ifPresent(start -> addHole(start, position));
    holeStart = Optional.empty();
    next = new Revision(position.main(), position.sub() + 1);
    visitor.row(row.record(), row.overwritten());
  }

  private void addHole(Revision start, Revision end) {
    holes.add(Range.closedOpen(start.isAfter(end) ? end : start, end));
  }

  /** Whether no row is missing between the last one and {@code position}. */
  private boolean canFollow(Revision position) {
    return !next.isAfter(position)
        && (position.equals(next)
            || position.main() <= compacted
            || position.equals(new Revision(Math.max(next.main(), Math.max(compacted, 1)) + 1, 0)));
  }

  /** The revision of the last row that is known to have existed. */
  long lastRevision() {
    return holeStart.orElse(next).main();
  }

  /** Whether the last row of the tree was found. */
  boolean hasEnd() {
    return holeStart.isEmpty();
  }

  /** The positions up to {@code revision} at which the tree lacks no row. */
  RangeSet<Revision> intact(long revision) {
    RangeSet<Revision> intact = TreeRangeSet.create();
    intact.add(
        Range.closedOpen(EtcdDatabase.FIRST, holeStart.orElse(new Revision(revision + 1, 0))));
    intact.removeAll(holes);
    return intact;
  }

  /** The positions from {@code first} to the last row at which no row is missing. */
  RangeSet<Revision> intactFrom(Revision first) {
    return intact(next.main()).subRangeSet(Range.closedOpen(first, next));
  }

  private static Optional<Revision> position(ByteString key) {
    try {
      return Optional.of(RevisionRecord.ofRow(key, ByteString.EMPTY).revision());
    } catch (CorruptDataException e) {
      return Optional.empty(); // garbage, which the caller treats as a hole
    }
  }

  private static Optional<Row> rowAt(DamagedPage leaf, int index) throws IOException {
    return leaf.element(index)
        .filter(element -> position(element.key()).isPresent())
        .map(it -> new Row(RevisionRecord.ofRow(it.key(), it.value()), it.overwritten()))
        .filter(row -> isWellFormed(row.record()));
  }

  /** Whether the value is what etcd would have encoded for this revision. */
  private static boolean isWellFormed(RevisionRecord row) {
    if (row.value().isEmpty()) {
      return !row.tombstone();
    }
    try {
      KeyValue value = KeyValue.parseFrom(row.value());
      return value.getUnknownFields().asMap().isEmpty()
          && value.getSerializedSize() == row.value().size()
          && !value.getKey().isEmpty()
          && value.getModRevision() == (row.tombstone() ? 0 : row.main());
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }
}
