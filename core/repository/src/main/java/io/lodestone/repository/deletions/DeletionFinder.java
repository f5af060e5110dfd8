package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Mark;
import io.lodestone.repository.Repository;
import io.lodestone.repository.deletions.Bursts.Burst;
import io.lodestone.repository.deletions.Bursts.Loss;
import io.lodestone.repository.deletions.DeletionWindow.Backup;
import io.lodestone.repository.deletions.TimelineWriter.Tracks;
import io.lodestone.repository.lookup.KeyOverlay;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Answers "when was this deleted?" from the log of one lineage, for every front end and for the
 * agent's alarm. It reads the newest revisions first, and goes further back until the answer is
 * certain. Memory does not grow with the keys. Confined to one thread.
 */
public final class DeletionFinder {
  private static final long FIRST_WINDOW = 20_000;
  private static final int WINDOW_GROWTH = 16;

  private static final long LARGE = DeletionRule.DEFAULT.atLeast();

  private final Repository repository;
  private final Backup backup;
  private final RecoveryPointIndex index;

  /** Chooses among a window's deletions; empty if there is none, or if it must read further. */
  private interface Search {
    Optional<Deletion> in(DeletionWindow window, boolean isWhole)
        throws IOException, InterruptedException;
  }

  /**
   * @param spool the folder for temporary files
   */
  public DeletionFinder(Repository repository, Lineage lineage, Path spool) throws IOException {
    this(repository, lineage, spool, LogWalk.OBJECTS_AHEAD);
  }

  /** A finder that holds only one part of the log at a time, as the agent's small heap requires. */
  public static DeletionFinder withoutReadAhead(Repository repository, Lineage lineage, Path spool)
      throws IOException {
    return new DeletionFinder(repository, lineage, spool, 0);
  }

  private DeletionFinder(Repository repository, Lineage lineage, Path spool, int objectsAhead)
      throws IOException {
    this.repository = repository;
    this.index = repository.source(lineage).recoveryPoints();
    this.backup =
        new Backup(lineage, index, repository.contents(lineage, spool), spool, objectsAhead);
  }

  /**
   * Finds a deletion of a scope.
   *
   * @param overlay receives the keys whose last state is later than {@link Deletion#before}
   */
  public Optional<Deletion> find(DeletionScope scope, DeletionChoice choice, KeyOverlay overlay)
      throws IOException, InterruptedException {
    if (index.newest().isEmpty()) {
      return Optional.empty();
    }
    index.newest().get().requireKept(scope.range());
    Search search = (window, isWhole) -> choose(window, isWhole, choice, overlay);
    Optional<Deletion> found =
        searchBack(scope, Math.min(choice.upTo(), index.newestRevision()), search);
    List<RecoverableRange> ranges = index.recoverable();
    for (int i = ranges.size() - 2; i >= 0 && found.isEmpty(); i--) {
      if (!index.isCompleteFrom(ranges.get(i)) && mayHaveDeleted(scope, ranges.get(i))) {
        long end = ranges.get(i).end().revision();
        long after = Math.max(ranges.get(i).firstRevision(), end - FIRST_WINDOW);
        long last = Math.max(end + 1, ranges.get(i + 1).firstRevision());
        found = search(scope, after, last, search, /* isWhole= */ true);
      }
    }
    return found;
  }

  /**
   * Where retention has removed the log, only a comparison of two states shows a deletion. That is
   * worth its cost for a named key, and after a revision that the alarm has marked.
   */
  private boolean mayHaveDeleted(DeletionScope scope, RecoverableRange before) throws IOException {
    return scope.head().isPresent()
        ? backup.contents().at(before.end().revision()).has(scope.head().get()) || isMarked(before)
        : isMarked(before);
  }

  private boolean isMarked(RecoverableRange range) throws IOException {
    return repository.marks(backup.lineage()).stream().map(Mark::revision).anyMatch(range::covers);
  }

  private Optional<Deletion> searchBack(DeletionScope scope, long last, Search search)
      throws IOException, InterruptedException {
    long earliest = earliest(last);
    for (long size = FIRST_WINDOW; ; size = nextWindow(size, last)) {
      boolean isWhole = 2 * size >= last - earliest;
      long after = isWhole ? earliest : capturedUpTo(last - size);
      Optional<Deletion> found = search(scope, after, last, search, isWhole);
      if (found.isPresent() || isWhole) {
        return found;
      }
    }
  }

  /** Goes back to a base if one is near, so that a day's changes are read once. */
  private long nextWindow(long size, long last) {
    long grown = size * WINDOW_GROWTH;
    return index.recoverable().stream()
        .mapToLong(range -> last - range.base().state().revision())
        .filter(distance -> distance >= 2 * size && distance <= grown * WINDOW_GROWTH / 4)
        .min()
        .orElse(grown);
  }

  private Optional<Deletion> search(
      DeletionScope scope, long after, long last, Search search, boolean isWhole)
      throws IOException, InterruptedException {
    try (DeletionWindow window = new DeletionWindow(backup, scope, Tracks.ONE)) {
      window.read(after, last);
      return search.in(window, isWhole);
    }
  }

  /** The first revision after which retention has removed nothing, up to {@code last}. */
  private long earliest(long last) {
    long earliest = last;
    boolean continues = false;
    for (RecoverableRange range : index.recoverable()) {
      if (range.firstRevision() < last) {
        earliest = continues ? Math.min(earliest, range.firstRevision()) : range.firstRevision();
        continues = range.silentFrom().isEmpty() && range.cutBy().isEmpty();
      }
    }
    return earliest;
  }

  /** This revision if it was captured, and else the last one before it that was. */
  private long capturedUpTo(long revision) {
    return index.recoverable().stream()
        .filter(range -> range.firstRevision() <= revision)
        .mapToLong(range -> Math.min(revision, range.end().revision()))
        .max()
        .orElseThrow();
  }

  private Optional<Deletion> choose(
      DeletionWindow window, boolean isWhole, DeletionChoice choice, KeyOverlay overlay)
      throws IOException, InterruptedException {
    DeletionWindow.Cursor deletions = window.backwards(window.bursts(), Loss.DELETED_KEYS);
    Optional<Candidate> chosen = Optional.empty();
    Optional<DeletionSummary> newest = Optional.empty();
    boolean isSettled = false;
    Optional<DeletionSummary> next = deletions.previous();
    while (next.isPresent() && !isSettled) {
      DeletionSummary deletion = next.get();
      next = deletions.previous();
      if (chosen.isPresent() && deletion.wasUndoneBefore(chosen.get().first())) {
        isSettled = true;
      } else if (fits(deletion, choice, chosen) && window.isWanted(deletion)) {
        chosen = Optional.of(new Candidate(deletion, next));
        newest = newest.or(() -> Optional.of(deletion));
        isSettled = !choice.prefersLarge() || isLarge(deletion);
      }
    }
    if (chosen.isEmpty()
        || !(isWhole || (isSettled && window.isFarFromStart(chosen.get().deletion)))) {
      return Optional.empty();
    }
    window.addChangesDuring(chosen.get().deletion.burst(), overlay);
    Deletion found = window.describe(chosen.get().deletion, chosen.get().previous);
    Deletion last = window.describe(newest.orElseThrow(), Optional.empty());
    return Optional.of(last.before() == found.before() ? found : passingOver(found, last));
  }

  private record Candidate(DeletionSummary deletion, Optional<DeletionSummary> previous) {
    long first() {
      return deletion.burst().first();
    }
  }

  /** An earlier deletion replaces a later, small one only if it is large or twice its size. */
  private static boolean fits(
      DeletionSummary deletion, DeletionChoice choice, Optional<Candidate> later) {
    if (choice.afterRevision().isPresent()) {
      long revision = choice.afterRevision().getAsLong() + 1;
      return deletion.burst().first() <= revision && revision <= deletion.burst().last();
    }
    return later.isEmpty()
        || isLarge(deletion)
        || deletion.keys() > 2 * later.get().deletion.keys();
  }

  private static boolean isLarge(DeletionSummary deletion) {
    return deletion.keys() >= LARGE || deletion.hasHead();
  }

  private static Deletion passingOver(Deletion chosen, Deletion later) {
    String doubt =
        "a smaller deletion came later, after revision "
            + later.before()
            + ": "
            + Deletion.list(later.first(), later.keys())
            + "; 'before the last deletion' means that one";
    return chosen.withDoubts(Stream.concat(chosen.doubts().stream(), Stream.of(doubt)).toList());
  }

  /**
   * Finds where a mass deletion began, for a restore of the whole cluster. That may be with other
   * keys than those that raised the alarm. Empty if the backup does not show the deletion.
   */
  public Optional<Deletion> startOf(MassDeletion mass, DeletionRule rule)
      throws IOException, InterruptedException {
    if (index.newest().isEmpty() || index.newestRevision() < mass.revision()) {
      return Optional.empty();
    }
    ObjectStorage storage = ObjectStorage.DEFAULT;
    List<ByteString> ignored = rule.ignored().stream().map(KeyText::parse).toList();
    ByteString kept = index.newest().get().prefix();
    DeletionScope all =
        DeletionScope.of(key -> ignored.stream().noneMatch(key::startsWith), kept, storage);
    DeletionScope groups =
        DeletionScope.of(key -> all.contains(key) && mass.concerns(key), kept, storage);
    Optional<Deletion> own = lastUpTo(mass.revision(), groups, Loss.DELETED_KEYS);
    if (own.isEmpty()) {
      return own;
    }
    long began = own.get().before() + 1;
    return lastUpTo(began, all, Loss.ALL_WRITES)
        .filter(wider -> wider.last() == began && wider.before() < own.get().before())
        .map(wider -> extending(own.get(), wider))
        .or(() -> own);
  }

  private static Deletion extending(Deletion own, Deletion wider) {
    Set<String> doubts = new LinkedHashSet<>();
    doubts.add(
        "the deletion may have begun later: revision "
            + own.before()
            + " leaves out what was deleted just before, such as "
            + wider.first().get(0));
    own.doubts().stream().filter(one -> !one.contains("begun earlier")).forEach(doubts::add);
    return wider.withDoubts(List.copyOf(doubts));
  }

  private Optional<Deletion> lastUpTo(long last, DeletionScope scope, Loss loss)
      throws IOException, InterruptedException {
    return searchBack(
        scope,
        last,
        (window, isWhole) -> {
          DeletionWindow.Cursor deletions = window.backwards(window.bursts(), loss);
          Optional<DeletionSummary> found = deletions.previous();
          return found.isPresent() && (isWhole || window.isFarFromStart(found.get()))
              ? Optional.of(window.describe(found.get(), deletions.previous()))
              : Optional.empty();
        });
  }

  /**
   * Lists deletions among the newest revisions, the newest first: the latest ones, and as many of
   * the largest. Each concerns one namespace, one type, or one top-level folder of other keys.
   * Those that were undone are left out.
   *
   * @param prefix only keys with this prefix count
   * @param revisions how far to look back
   */
  public List<Deletion> recent(ByteString prefix, ObjectStorage storage, long revisions, int most)
      throws IOException, InterruptedException {
    if (index.newest().isEmpty()) {
      return List.of();
    }
    ByteString kept = index.newest().get().prefix();
    DeletionScope scope =
        new DeletionScope(
            KeyRange.prefix(kept.startsWith(prefix) ? kept : prefix),
            key -> true,
            Optional.empty(),
            Optional.of(row -> row.getLease() == 0),
            storage);
    long last = index.newestRevision();
    try (DeletionWindow window = new DeletionWindow(backup, scope, tracksByGroup(storage))) {
      window.read(capturedUpTo(Math.max(earliest(last), last - revisions)), last);
      Set<Deletion> found = new LinkedHashSet<>();
      collect(window, Comparator.comparingLong(Burst::last), (most + 1) / 2, found);
      collect(window, Comparator.comparingLong(Burst::deletions), most, found);
      return found.stream().sorted(Comparator.comparingLong(Deletion::before).reversed()).toList();
    }
  }

  private static void collect(
      DeletionWindow window, Comparator<Burst> order, int most, Set<Deletion> found)
      throws IOException {
    List<Burst> bursts = new ArrayList<>(window.bursts());
    bursts.sort(order.thenComparingLong(Burst::last));
    DeletionWindow.Cursor deletions = window.backwards(bursts, Loss.DELETED_KEYS);
    int checked = 0;
    for (Optional<DeletionSummary> next = deletions.previous();
        next.isPresent() && found.size() < most && checked < 2 * most;
        next = deletions.previous()) {
      if (next.get().leftKeysMissing()) {
        Deletion deletion = window.describe(next.get(), Optional.empty());
        checked++;
        if (!found.contains(deletion)
            && (deletion.objects().isPresent() || window.isWanted(next.get()))) {
          found.add(deletion);
        }
      }
    }
  }

  private static Tracks tracksByGroup(ObjectStorage storage) {
    Map<KeyGroup, Long> tracks = new HashMap<>();
    return (key, owner) -> {
      KeyGroup group =
          owner
              .or(() -> Optional.of(key).filter(storage::isOwner))
              .flatMap(storage::ownedBy)
              .or(
                  () ->
                      storage.groups(key).stream()
                          .filter(one -> one.kind() != KeyGroup.Kind.DEEP_PREFIX)
                          .reduce((wider, narrower) -> narrower))
              .orElse(KeyGroup.ALL);
      return tracks.computeIfAbsent(group, any -> (long) tracks.size());
    };
  }
}
