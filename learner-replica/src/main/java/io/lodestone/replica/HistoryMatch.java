package io.lodestone.replica;

import com.google.common.collect.EvictingQueue;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;

/**
 * Whether a lineage has the history of a copy, judged by the last change of the copy's revision.
 */
@NullMarked
enum HistoryMatch {
  SAME,
  DIFFERENT,
  /** One of the two no longer has that change, or the lineage does not have it yet. */
  UNKNOWN;

  static HistoryMatch of(Repository repository, Lineage lineage, Engine copy) throws IOException {
    long revision = copy.revision();
    if (revision == 1) {
      return SAME;
    }
    Optional<RevisionRecord> ours = isCompactedAtEnd(copy) ? Optional.empty() : lastChange(copy);
    boolean kept =
        RepositoryDescriber.restorable(repository, lineage).stream()
            .anyMatch(
                range -> range.firstRevision() < revision && revision <= range.lastRevision());
    Optional<RevisionRecord> theirs =
        kept && ours.isPresent()
            ? SelectedRows.lastChange(repository.log(lineage), revision)
            : Optional.empty();
    if (theirs.isEmpty()) {
      return UNKNOWN;
    }
    return theirs.equals(ours) ? SAME : DIFFERENT;
  }

  /** Such a compaction removes tombstones, so the revision may seem to end with another change. */
  private static boolean isCompactedAtEnd(Engine copy) {
    try (EngineView view = copy.view()) {
      return view.compactRevision() >= view.revision();
    }
  }

  /** Returns the last change of the copy's revision that no compaction has removed. */
  static Optional<RevisionRecord> lastChange(Engine copy) throws IOException {
    Queue<RevisionRecord> last = EvictingQueue.create(1);
    try (EngineView view = copy.view()) {
      view.rowsFrom(view.revision()).scan(last::add);
    }
    return Optional.ofNullable(last.peek());
  }

  /** Fails if the lineage is known to have another history than the copy. */
  static void requireNoDifference(Repository repository, Lineage lineage, Engine copy)
      throws IOException {
    if (of(repository, lineage, copy) == DIFFERENT) {
      throw new SourceMismatchException(
          "revision "
              + copy.revision()
              + " of lineage "
              + lineage
              + " is not the one that this copy has",
          "check the repository; to copy it as it is now, start with an empty data directory");
    }
  }
}
