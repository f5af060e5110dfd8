package io.lodestone.repository.deletions;

import static io.lodestone.repository.deletions.DeletionLog.FIRST_WINDOW;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.Bursts.Grouping;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.source.RecoveryTarget.Incident;
import io.lodestone.repository.source.Undo;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Answers "when were these keys deleted?" from the log of one lineage, for every front end. It
 * reads the newest revisions first, and goes further back until the answer is certain. Memory does
 * not grow with the keys. Confined to one thread.
 */
public final class DeletionFinder {
  private final DeletionLog log;
  private final RecoveryPointIndex index;

  /**
   * @param spool the folder for temporary files
   */
  public DeletionFinder(Repository repository, Lineage lineage, Path spool) throws IOException {
    this(DeletionLog.open(repository, lineage, spool));
  }

  DeletionFinder(DeletionLog log) {
    this.log = log;
    this.index = log.index();
  }

  /**
   * Finds a deletion of a scope, and visits its keys.
   *
   * @throws AmbiguousDeletionException if the choice fits several
   */
  Optional<Deletion> find(DeletionScope scope, DeletionChoice choice, Timeline.EventVisitor keys)
      throws IOException {
    if (index.newest().isEmpty()) {
      return Optional.empty();
    }
    index.newest().get().requireKept(scope.range());
    long end = Math.min(choice.upTo(), index.newestRevision());
    Optional<Undo> named = choice.point().undo();
    if (named.isPresent() && named.get().last().orElse(named.get().first()) > end) {
      throw new LodestoneException(
          "the backup ends at revision %s, and so lacks revisions of '%s'"
              .formatted(end, named.get()),
          "check the revisions and the lineage, or wait until the backup has caught up");
    }
    if (named.isPresent() && named.get().last().isPresent()) {
      return collect(scope, named.get(), end, keys);
    }
    Optional<Deletion> found =
        named.isPresent()
            ? from(scope, named.get().first(), end)
            : choose(scope, choice.point().before(), end);
    if (found.isPresent()) {
      var unused = collect(scope, found.get().undo(), end, keys);
    }
    return found;
  }

  /** Visits the keys whose deletion began in some revisions. Returns empty if there is none. */
  private Optional<Deletion> collect(
      DeletionScope scope, Undo undo, long end, Timeline.EventVisitor keys) throws IOException {
    long last = undo.last().orElseThrow();
    try (DeletionWindow window = readAround(scope, Grouping.NAMED, undo.first(), last, end)) {
      window.timeline.visitDeletions(undo.first(), last, keys);
      return window.between(undo.first(), last).map(burst -> burst.describe(log));
    }
  }

  /** Finds the end of the deletion that began in a revision. */
  private Optional<Deletion> from(DeletionScope scope, long first, long end) throws IOException {
    for (long size = FIRST_WINDOW; ; size *= DeletionLog.WINDOW_GROWTH) {
      long last = Math.min(end, first + size);
      try (DeletionWindow window = readAround(scope, Grouping.INCIDENTS, first, last, end)) {
        Optional<Burst> found =
            window.burstsFrom(first).stream().findFirst().filter(burst -> burst.first == first);
        if (found.isEmpty()
            || last == end
            || window.writer.now().since(found.get().end).compareTo(DeletionWindow.NEARBY) >= 0) {
          return found.map(burst -> burst.describe(log));
        }
      }
    }
  }

  /**
   * Reads some revisions, and as many around them as it takes to see where Kubernetes set its
   * marks.
   */
  private DeletionWindow readAround(
      DeletionScope scope, Grouping grouping, long first, long last, long end) throws IOException {
    long after = scope.mayHaveObjects() ? log.before(first - 1, FIRST_WINDOW) : first - 1;
    DeletionWindow window = log.read(scope, grouping, after, first - 1, last);
    if (last == end || window.writer.lastOpenMark() < first) {
      return window;
    }
    window.close();
    return log.read(scope, grouping, after, first - 1, end);
  }

  private Optional<Deletion> choose(DeletionScope scope, Optional<Incident> phrase, long newest)
      throws IOException {
    DeletionLog.Search<Deletion> search =
        (window, isWhole) -> new DeletionChooser(window, phrase).choose(isWhole);
    Optional<Deletion> found = log.searchBack(scope, Grouping.STEPS, 0, newest, search);
    List<RecoverableRange> ranges = index.recoverable();
    for (int i = ranges.size() - 2; i >= 0 && found.isEmpty(); i--) {
      if (!index.isCompleteFrom(ranges.get(i)) && mayHaveDeleted(scope, ranges.get(i))) {
        long end = ranges.get(i).end().revision();
        long after = Math.max(ranges.get(i).firstRevision(), end - FIRST_WINDOW);
        long last = Math.max(end + 1, ranges.get(i + 1).firstRevision());
        try (DeletionWindow window = log.read(scope, Grouping.STEPS, after, after, last)) {
          found = search.in(window, /* isWhole= */ true);
        }
      }
    }
    return found;
  }

  /**
   * Where retention has removed the log, only a comparison of two states shows a deletion. That is
   * worth its cost for a named key, and after a revision that the alarm has marked.
   */
  private boolean mayHaveDeleted(DeletionScope scope, RecoverableRange before) throws IOException {
    return new Marks(log.repository().log(log.lineage()))
            .list().stream().map(Mark::revision).anyMatch(before::covers)
        || (scope.head().isPresent()
            && log.contents().at(before.end().revision()).has(scope.head().get()));
  }

  /**
   * Lists deletions among the newest revisions, the newest first: the latest ones, and as many of
   * the largest. Each concerns one namespace, one type, or one top-level folder of other keys.
   * Those that were undone are left out, and so are those before a damaged object.
   *
   * @param prefix only keys with this prefix count
   * @param revisions how far to look back
   */
  public List<Deletion> recent(ByteString prefix, ObjectStorage storage, long revisions, int most)
      throws IOException {
    if (index.newest().isEmpty()) {
      return List.of();
    }
    ByteString kept = index.newest().get().prefix();
    DeletionScope scope =
        DeletionScope.ofPrefixes(List.of(kept.startsWith(prefix) ? kept : prefix), storage);
    long last = index.newestRevision();
    long after = log.before(last, revisions);
    try (DeletionWindow window = log.read(scope, Grouping.STEPS_BY_GROUP, after, last, last)) {
      List<Burst> bursts = new ArrayList<>(window.burstsFrom(0));
      bursts.removeIf(burst -> burst.missing() == 0);
      Set<Deletion> found = new LinkedHashSet<>();
      bursts.sort(Comparator.comparingLong((Burst burst) -> burst.last).reversed());
      addFirst(window, bursts, (most + 1) / 2, found);
      bursts.sort(Comparator.comparingLong((Burst burst) -> burst.keys).reversed());
      addFirst(window, bursts, most, found);
      return found.stream().sorted(Comparator.comparingLong(Deletion::before).reversed()).toList();
    }
  }

  /** Fills a list up to {@code most}. Gives up if most bursts are only leases that have ended. */
  private void addFirst(DeletionWindow window, List<Burst> bursts, int most, Set<Deletion> found)
      throws IOException {
    for (int i = 0; i < Math.min(bursts.size(), 2 * most) && found.size() < most; i++) {
      Deletion deletion = bursts.get(i).describe(log);
      if (!found.contains(deletion)
          && (deletion.objects().isPresent() || window.isWanted(bursts.get(i)))) {
        found.add(deletion);
      }
    }
  }
}
