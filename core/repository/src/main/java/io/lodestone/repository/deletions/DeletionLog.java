package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.deletions.Bursts.Grouping;
import io.lodestone.repository.deletions.LogWalk.Detail;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The log of one lineage, which a search for deletions reads in windows.
 *
 * @param spool the folder for temporary files
 */
public record DeletionLog(
    Repository repository,
    Lineage lineage,
    RecoveryPointIndex index,
    BackupContents contents,
    Path spool) {
  public static final long FIRST_WINDOW = 20_000;
  static final int WINDOW_GROWTH = 8;

  /** Few clusters write so many revisions between two renewals of a Lease. */
  private static final long CLOCK_SAMPLE = 2_000;

  /** Chooses among a window's deletions; empty if there is none, or if it must read further. */
  interface Search<T> {
    Optional<T> in(DeletionWindow window, boolean isWhole) throws IOException;
  }

  static DeletionLog open(Repository repository, Lineage lineage, Path spool) throws IOException {
    RecoveryPointIndex index = new RepositorySource(repository, lineage).recoveryPoints();
    BackupContents contents = new BackupContents(repository, lineage, spool);
    return new DeletionLog(repository, lineage, index, contents, spool);
  }

  /**
   * Reads the revisions in {@code (after, last]}. If it meets damage, it starts again at the next
   * base, unless that is later than {@code latestStart}. The caller closes the result.
   */
  DeletionWindow read(
      DeletionScope scope, Grouping grouping, long after, long latestStart, long last)
      throws IOException {
    DeletionWindow window = new DeletionWindow(this, scope, grouping, after);
    try {
      if (scope.hasClock()
          || mayBeCatchingUp(scope, after, last)
          || !LogWalk.walk(this, after, last, scope, Detail.OWNERS, window.writer)) {
        window.close();
        window = new DeletionWindow(this, scope, grouping, after);
        LogWalk.walk(this, after, last, scope, Detail.OWNERS_AND_CLOCK, window.writer);
      }
      return window;
    } catch (LodestoneException e) {
      window.close();
      Damage damage = Damage.orRethrow(e);
      long reached = Math.max(after, window.writer.now().revision());
      long next =
          index.recoverable().stream()
              .mapToLong(range -> range.base().state().revision())
              .filter(base -> base > after && base >= reached && base <= latestStart)
              .min()
              .orElseThrow(() -> e);
      DeletionWindow later = read(scope, grouping, next, latestStart, last);
      later.breakBefore = Optional.of(new DeletionWindow.Break(damage, reached));
      return later;
    } catch (IOException | RuntimeException e) {
      window.close();
      throw e;
    }
  }

  /**
   * Whether the agent may have been behind right after a revision. A walk from there would not see
   * the pause that caused it, so the next Leases have to tell.
   */
  private boolean mayBeCatchingUp(DeletionScope scope, long after, long last) throws IOException {
    if (after <= index.covering(after).base().state().revision()) {
      return false;
    }
    var sample =
        new LogWalk.Visitor() {
          boolean hasLease;
          boolean isBehind;

          @Override
          public void row(RevisionRecord row, ByteString key) {
            hasLease |= scope.storage().isClock(key);
          }

          @Override
          public void complete(LogTime time) {
            isBehind |= time.clocksDisagree();
          }
        };
    try {
      long end = Math.min(last, after + CLOCK_SAMPLE);
      LogWalk.walk(this, after, end, scope, Detail.OWNERS_AND_CLOCK, sample);
    } catch (LodestoneException e) {
      Damage unused = Damage.orRethrow(e);
      return true; // The walk that follows finds out how much of the log is intact.
    }
    return sample.isBehind || !sample.hasLease;
  }

  /** Searches ever more of the newest revisions in {@code (floor, last]}, until it is sure. */
  <T> Optional<T> searchBack(
      DeletionScope scope, Grouping grouping, long floor, long last, Search<T> search)
      throws IOException {
    long earliest = before(last, Math.max(0, last - floor));
    for (long size = FIRST_WINDOW; ; size *= WINDOW_GROWTH) {
      boolean isWhole = 2 * size >= last - earliest;
      long after = isWhole ? earliest : before(last, size);
      try (DeletionWindow window = read(scope, grouping, after, last, last)) {
        Optional<Damage> damage = window.breakBefore.map(DeletionWindow.Break::damage);
        Optional<T> found = search.in(window, isWhole || damage.isPresent());
        if (found.isEmpty() && damage.isPresent()) {
          throw new CorruptDataException(
              "the intact end of the log has no such deletion, and " + damage.get().message(),
              "name a revision or a time at which the keys existed");
        }
        if (found.isPresent() || isWhole) {
          return found;
        }
      }
    }
  }

  /**
   * Goes back from {@code last} by some revisions, but not across what retention has removed.
   * Returns the last revision up to there that was captured.
   */
  long before(long last, long revisions) {
    long earliest = last;
    boolean continues = false;
    for (RecoverableRange range : index.recoverable()) {
      if (range.firstRevision() < last) {
        earliest = continues ? Math.min(earliest, range.firstRevision()) : range.firstRevision();
        continues = range.silentFrom().isEmpty() && range.cutBy().isEmpty();
      }
    }
    long wanted = Math.max(earliest, last - revisions);
    return index.recoverable().stream()
        .filter(range -> range.firstRevision() <= wanted)
        .mapToLong(range -> Math.min(wanted, range.end().revision()))
        .max()
        .orElseThrow();
  }

  /** If the revisions right after this one were not captured, returns the next one that was. */
  Optional<Long> gapAfter(long revision) {
    return index.recoverable().stream()
        .map(RecoverableRange::firstRevision)
        .filter(first -> first > revision && index.findCovering(revision + 1).isEmpty())
        .min(Long::compare);
  }
}
