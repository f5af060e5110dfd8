package io.lodestone.repository.contents;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.contents.BackupContents.KeyVisitor;
import io.lodestone.repository.contents.BackupContents.RowVisitor;
import io.lodestone.repository.detour.LineageReader;
import io.lodestone.repository.format.KeyRanges;
import io.lodestone.repository.lookup.KeyLookup;
import io.lodestone.repository.lookup.KeyOverlay;
import io.lodestone.repository.lookup.LiveRows;
import io.lodestone.repository.lookup.LiveRows.Cursor;
import io.lodestone.repository.lookup.LiveRows.TombstoneAtCompact;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.repository.lookup.StateDiff;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The keys of a backup at one revision. Finds the base and the log entries for that revision once,
 * for any number of reads. Confined to one thread.
 */
public final class BackupState {
  private final LineageReader reader;
  private final Path spoolDirectory;
  private final long revision;

  private Route route;
  private boolean detoured;
  private Optional<KeyOverlay> overlay = Optional.empty();

  /** The last key that was looked up, since a test for a key is often followed by its read. */
  private Map<ByteString, Optional<RevisionRecord>> lastLookup = Map.of();

  BackupState(
      LineageReader reader, Path spoolDirectory, RecoveryPointIndex recoveryPoints, long revision)
      throws IOException {
    this.reader = reader;
    this.spoolDirectory = spoolDirectory;
    this.revision = revision;
    this.route = Route.to(revision, recoveryPoints);
  }

  /** The base and the entries up to {@code lastSeq} that lead to the revision. */
  private record Route(RecoveryPointIndex index, RecoverableRange range, long lastSeq) {

    static Route to(long revision, RecoveryPointIndex index) throws IOException {
      RecoverableRange range = index.covering(revision);
      return new Route(index, range, index.lastNeeded(range, revision));
    }

    long baseSeq() {
      return range.base().seq();
    }
  }

  private interface Read<T> {
    T run() throws IOException;
  }

  /** Repeats a read by another route if it meets damage. The read must have no effect before. */
  private <T> T avoidingDamage(Read<T> read) throws IOException {
    try {
      return read.run();
    } catch (LodestoneException e) {
      takeDetour(e);
      return read.run();
    }
  }

  private void takeDetour(LodestoneException failure) throws IOException {
    if (detoured || !reader.canAvoid(failure)) {
      throw failure;
    }
    route = Route.to(revision, reader.detour(revision));
    detoured = true;
  }

  /** Takes a key at two revisions; one side is empty if the key did not exist there. */
  @FunctionalInterface
  public interface ValueChangeVisitor {
    void change(Optional<KeyValue> before, Optional<KeyValue> after) throws IOException;
  }

  /**
   * Returns this state with later versions of some keys. Only {@link #get}, {@link #has}, {@link
   * #rows} and {@link #sorted} see them.
   */
  public BackupState with(KeyOverlay later) throws IOException {
    BackupState changed = new BackupState(reader, spoolDirectory, route.index, revision);
    changed.overlay = Optional.of(later);
    return changed;
  }

  public long revision() {
    return revision;
  }

  /** The number of the log entry with the base that this state is read from. */
  public long baseSeq() {
    return route.baseSeq();
  }

  /** The oldest revision whose state can be told from that base. */
  public long firstRevision() {
    return route.range.firstRevision();
  }

  /** Whether the backup covers all these keys. A backup of one prefix covers no others. */
  public boolean covers(KeyRange keys) {
    return KeyRange.prefix(route.range.prefix()).contains(keys);
  }

  /** Whether the backup covers the key, and the key existed. */
  public boolean has(ByteString key) throws IOException {
    return covers(KeyRange.single(key)) && get(key).isPresent();
  }

  /** The key's row; empty if the key did not exist. */
  public Optional<RevisionRecord> get(ByteString key) throws IOException {
    if (overlay.isPresent() && overlay.get().replaces(key)) {
      return overlay.get().get(key);
    }
    if (!lastLookup.containsKey(key)) {
      lastLookup = Map.of(key, avoidingDamage(() -> find(key, route.lastSeq)));
    }
    return requireNonNull(lastLookup.get(key));
  }

  /**
   * Like {@link #get}, but ignores the changes since the base, and so needs only a few requests.
   */
  public Optional<RevisionRecord> getFromBase(ByteString key) throws IOException {
    return avoidingDamage(() -> find(key, route.baseSeq()));
  }

  private Optional<RevisionRecord> find(ByteString key, long toSeq) throws IOException {
    route.range.requireKept(KeyRange.single(key));
    AtomicReference<Optional<RevisionRecord>> newest = new AtomicReference<>(Optional.empty());
    new KeyLookup(route.index.log(), List.of(key), revision, row -> newest.set(Optional.of(row)))
        .find(route.baseSeq(), toSeq);
    return requireNonNull(newest.get()).filter(row -> !row.tombstone());
  }

  /** Whether a range had no key. Needs one pass. */
  public boolean isEmpty(KeyRange keys) throws IOException {
    return liveRows(keys).countUpToCompactRevision() == 0;
  }

  /** All keys of a range, in the order of their last change. */
  public void rows(KeyRange keys, RowVisitor visitor) throws IOException {
    try (Cursor rows = liveRows(keys).open()) {
      for (Optional<RevisionRecord> row = rows.next(); row.isPresent(); row = rows.next()) {
        if (overlay.isEmpty() || !overlay.get().replaces(row.get().key())) {
          visitor.row(row.get());
        }
      }
    }
    laterRows(keys, visitor);
  }

  private void laterRows(KeyRange keys, RowVisitor visitor) throws IOException {
    if (overlay.isPresent()) {
      KeyOverlay.Cursor later = overlay.get().open();
      for (Optional<RevisionRecord> row = later.next(); row.isPresent(); row = later.next()) {
        if (keys.contains(row.get().key())) {
          visitor.row(row.get());
        }
      }
    }
  }

  /** All keys of a range in etcd's order, each as {@code shape} returns it. Needs one pass. */
  public void sorted(KeyRange keys, UnaryOperator<KeyValue> shape, KeyVisitor visitor)
      throws IOException {
    route.range.requireKept(keys);
    try (SpillingMap sorted = sortAvoidingDamage(into -> sortInto(into, keys, shape))) {
      EntryCursor entries = sorted.entries(KeyRange.all());
      while (entries.next()) {
        visitor.key(KeyValue.parseFrom(entries.value()));
      }
    }
  }

  private void sortInto(SpillingMap sorted, KeyRange keys, UnaryOperator<KeyValue> shape)
      throws IOException {
    RowVisitor sort =
        row -> {
          KeyValue key = row.keyValue();
          if (row.tombstone()) {
            sorted.remove(key.getKey());
          } else {
            sorted.put(key.getKey(), shape.apply(key).toByteString());
          }
        };
    try (SelectedRows rows =
        SelectedRows.newest(
            route.index.log(), KeyRanges.of(keys), route.baseSeq(), route.lastSeq, revision)) {
      for (Optional<RevisionRecord> row = rows.nextRow(); row.isPresent(); row = rows.nextRow()) {
        if (overlay.isEmpty() || !overlay.get().replaces(row.get().key())) {
          sort.row(row.get());
        }
      }
    }
    laterRows(keys, sort);
  }

  private interface Sorting {
    void into(SpillingMap sorted) throws IOException;
  }

  /** Fills a new sorter, and another one after a detour. The caller closes the result. */
  private SpillingMap sortAvoidingDamage(Sorting sorting) throws IOException {
    return avoidingDamage(
        () -> {
          SpillingMap sorted = newSorter();
          try {
            sorting.into(sorted);
            return sorted;
          } catch (IOException | RuntimeException e) {
            sorted.close();
            throw e;
          }
        });
  }

  /**
   * Visits the puts and deletions in a range that lead from revision {@code after} to this state,
   * in order. Those after revision 0 begin with all rows of the base. Needs only one pass.
   */
  public void changesAfter(long after, KeyRange keys, RowVisitor visitor) throws IOException {
    route.range.requireKept(keys);
    AtomicReference<Revision> visited = new AtomicReference<>(new Revision(after, Long.MAX_VALUE));
    RowVisitor onlyNew =
        row -> {
          if (row.revision().isAfter(visited.get())) {
            visited.set(row.revision());
            visitor.row(row);
          }
        };
    try {
      visitChanges(after, keys, onlyNew);
    } catch (LodestoneException e) {
      takeDetour(e);
      // A later base may have compacted away the deletion of a key that was visited.
      long reached = requireNonNull(visited.get()).main();
      if (reached > 0 && route.range.firstRevision() > reached) {
        throw e;
      }
      visitChanges(after, keys, onlyNew);
    }
  }

  private void visitChanges(long after, KeyRange keys, RowVisitor visitor) throws IOException {
    long fromSeq = route.index.lastNeeded(route.range, after);
    Query query = new Query(Optional.of(keys), fromSeq, route.lastSeq, after, revision);
    try (SelectedRows rows = new SelectedRows(route.index.log(), query)) {
      for (Optional<RevisionRecord> row = rows.nextRow(); row.isPresent(); row = rows.nextRow()) {
        visitor.row(row.get());
      }
    }
  }

  /**
   * Visits the wanted keys of a range that differ from another state, with values, in key order.
   */
  public void changesSince(
      BackupState before, KeyRange keys, Predicate<ByteString> wanted, ValueChangeVisitor visitor)
      throws IOException {
    compare(before, keys, wanted, row -> row, visitor);
  }

  /**
   * Visits the keys of a range that differ from another state, in key order. That state may be of
   * another backup.
   */
  public void diff(BackupState before, KeyRange keys, BackupContents.ChangeVisitor visitor)
      throws IOException {
    compare(
        before,
        keys,
        key -> true,
        BackupState::withLengthAsValue,
        (old, now) ->
            visitor.change(
                new KeyChange(
                    now.or(() -> old).orElseThrow().getKey(),
                    old.map(BackupState::versionOf),
                    now.map(BackupState::versionOf))));
  }

  private static KeyValue withLengthAsValue(KeyValue row) {
    byte[] length = Ints.toByteArray(row.getValue().size());
    return row.toBuilder().setValue(ByteString.copyFrom(length)).build();
  }

  private static KeyVersion versionOf(KeyValue withLength) {
    return new KeyVersion(
        withLength.getKey(),
        withLength.getModRevision(),
        false,
        withLength.getCreateRevision(),
        withLength.getVersion(),
        Ints.fromByteArray(withLength.getValue().toByteArray()),
        withLength.getLease(),
        Optional.empty());
  }

  private void compare(
      BackupState before,
      KeyRange keys,
      Predicate<ByteString> wanted,
      UnaryOperator<KeyValue> shape,
      ValueChangeVisitor visitor)
      throws IOException {
    route.range.requireKept(keys);
    before.route.range.requireKept(keys);
    BackupState later = before.revision > revision ? before : this;
    BackupState earlier = before.revision > revision ? this : before;
    try (SpillingMap sorted =
        later.sortAvoidingDamage(
            into -> later.compareWith(earlier, keys, new StateDiff(into, wanted, shape)))) {
      StateDiff.visit(
          sorted,
          before.revision > revision ? (old, now) -> visitor.change(now, old) : visitor::change);
    }
  }

  /** Two bases may disagree, so only the log of a common base names all keys that differ. */
  private void compareWith(BackupState earlier, KeyRange keys, StateDiff diff) throws IOException {
    if (reader.equals(earlier.reader) && baseSeq() == earlier.baseSeq()) {
      long between = route.index.lastNeeded(route.range, earlier.revision);
      diff.addLogged(
          route.index.log(),
          baseSeq(),
          new Query(Optional.of(keys), between, route.lastSeq, earlier.revision, revision));
    } else {
      diff.addStates(earlier.liveRows(keys), liveRows(keys));
    }
  }

  /** The folder for temporary files of whatever reads this state. */
  public Path spoolDirectory() {
    return spoolDirectory;
  }

  /** A map for sorting rows, which keeps what exceeds its memory in the spool directory. */
  public SpillingMap newSorter() {
    return new SpillingMap(spoolDirectory, BackupContents.SORTED_BYTES);
  }

  private LiveRows liveRows(KeyRange keys) throws IOException {
    route.range.requireKept(keys);
    return avoidingDamage(
        () -> {
          Query query = new Query(Optional.of(keys), route.baseSeq(), route.lastSeq, 0, revision);
          return LiveRows.find(
              route.index.log(), query, revision, TombstoneAtCompact.GOES, spoolDirectory);
        });
  }
}
