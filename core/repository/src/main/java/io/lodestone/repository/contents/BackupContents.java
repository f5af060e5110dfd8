package io.lodestone.repository.contents;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.detour.LineageReader;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads keys and their history from a backup without a restore. Of the backup log, it reads only
 * the entries that a query needs, and only those parts of them that may contain a match. Memory
 * does not grow with the data that are read, except for one bit a row. Thread-safe.
 *
 * <p>Each object is checked against its own hash, and against the entry before it if that is read
 * too. A state whose objects are damaged is read by another way, if there is one, as a restore
 * does.
 */
public final class BackupContents {
  /** The memory for keys that are sorted. */
  static final long SORTED_BYTES = 8 << 20;

  private final LineageReader reader;
  private final EntryLog log;
  private final Path spoolDirectory;

  /**
   * @param spoolDirectory for rows that do not fit into memory
   */
  public BackupContents(Repository repository, Lineage lineage, Path spoolDirectory) {
    this.reader = LineageReader.of(repository, lineage);
    this.log = reader.log();
    this.spoolDirectory = spoolDirectory;
  }

  /** Takes rows, one after another. */
  @FunctionalInterface
  public interface RowVisitor {
    void row(RevisionRecord row) throws IOException;
  }

  /** Takes keys, one after another. */
  @FunctionalInterface
  public interface KeyVisitor {
    void key(KeyValue row) throws IOException;
  }

  /** Takes versions of keys, one after another. */
  @FunctionalInterface
  public interface VersionVisitor {
    void version(KeyVersion version) throws IOException;
  }

  /** Takes versions of a key with their values. The row of a deletion has only the key. */
  @FunctionalInterface
  public interface VersionValueVisitor {
    void version(KeyVersion version, KeyValue row) throws IOException;
  }

  /** Takes changes of keys, one after another. */
  @FunctionalInterface
  public interface ChangeVisitor {
    void change(KeyChange change) throws IOException;
  }

  /** The newest complete revision. */
  public long newestRevision() throws IOException {
    return reader.newestRevision(RecoveryPointIndex.read(log, newest -> true));
  }

  /** The state at a revision. Fails with a hint if the backup does not have it. */
  public BackupState at(long revision) throws IOException {
    RecoveryPointIndex recoveryPoints =
        RecoveryPointIndex.read(
            log, range -> range.covers(revision) && range.base().state().revision() <= revision);
    return new BackupState(
        reader, spoolDirectory, reader.covering(recoveryPoints, revision), revision);
  }

  /** The state at the newest complete revision. */
  public BackupState newest() throws IOException {
    RecoveryPointIndex recoveryPoints = RecoveryPointIndex.read(log, newest -> true);
    return new BackupState(
        reader, spoolDirectory, recoveryPoints, reader.newestRevision(recoveryPoints));
  }

  /** The key as it was at a revision; empty if it did not exist. */
  public Optional<RevisionRecord> get(ByteString key, long revision) throws IOException {
    return at(revision).get(key);
  }

  /** All keys of a range as they were at a revision, in the order of their last change. */
  public void rows(KeyRange keys, long revision, RowVisitor visitor) throws IOException {
    at(revision).rows(keys, visitor);
  }

  /** All keys of a range with their values as they were at a revision, in etcd's order. */
  public void sorted(KeyRange keys, long revision, KeyVisitor visitor) throws IOException {
    at(revision).sorted(keys, row -> row, visitor);
  }

  /** Like {@link #sorted}, without the values. */
  public void sortedKeys(KeyRange keys, long revision, KeyVisitor visitor) throws IOException {
    at(revision).sorted(keys, row -> row.toBuilder().clearValue().build(), visitor);
  }

  /** Every version of a key that the backup still has, oldest first. */
  public void history(ByteString key, VersionVisitor visitor) throws IOException {
    history(key, 0, Long.MAX_VALUE, (version, row) -> visitor.version(version));
  }

  /**
   * The versions of a key with revisions in {@code (after, last]}, with values, oldest first.
   * Returns false if damage may have hidden some.
   */
  @CanIgnoreReturnValue
  public boolean history(ByteString key, long after, long last, VersionValueVisitor visitor)
      throws IOException {
    return history(KeyRange.single(key), after, last, visitor);
  }

  /** The same for all keys of a range. */
  @CanIgnoreReturnValue
  public boolean history(KeyRange keys, long after, long last, VersionValueVisitor visitor)
      throws IOException {
    RecoveryPointIndex recoveryPoints = RecoveryPointIndex.read(log);
    recoveryPoints.newest().ifPresent(range -> range.requireKept(keys));
    return new KeyHistory(reader, log, keys, last).visit(recoveryPoints, after, visitor);
  }

  /**
   * Visits the puts and deletions in a range with revisions in {@code (after, last]}, oldest first.
   * Reads no base, so it skips the revisions that only a base has. Returns false if damage may have
   * hidden some.
   */
  @CanIgnoreReturnValue
  public boolean loggedChanges(KeyRange keys, long after, long last, VersionVisitor visitor)
      throws IOException {
    RecoveryPointIndex recoveryPoints = RecoveryPointIndex.read(log);
    boolean isComplete = recoveryPoints.damageBetween(after, last).isEmpty();
    long visited = after;
    for (RecoverableRange range : recoveryPoints.recoverable()) {
      long from = Math.max(visited, range.base().state().revision());
      long to = Math.min(last, range.end().revision());
      if (from < to) {
        range.requireKept(keys);
        isComplete &=
            new KeyHistory(reader, log, keys, to)
                .visit(recoveryPoints, from, (version, row) -> visitor.version(version));
        visited = to;
      }
    }
    return isComplete;
  }

  /** Visits the keys of a range that differ between two revisions, in order. */
  public void diff(KeyRange keys, long from, long to, ChangeVisitor visitor) throws IOException {
    BackupState before = at(from);
    at(to).diff(before, keys, visitor);
  }
}
