package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Mark;
import io.lodestone.repository.Repository;
import io.lodestone.repository.Undo;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.deletions.Bursts.Burst;
import io.lodestone.repository.deletions.Bursts.Grouping;
import io.lodestone.repository.deletions.DeletionChoice.Phrase;
import io.lodestone.repository.deletions.DeletionWindow.Backup;
import io.lodestone.repository.deletions.TimelineWriter.Tracks;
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

/**
 * Answers "when was this deleted?" from the log of one lineage, for every front end and for the
 * agent's alarm. It reads the newest revisions first, and goes further back until the answer is
 * certain. Memory does not grow with the keys. Confined to one thread.
 */
public final class DeletionFinder {
  static final long FIRST_WINDOW = 20_000;
  private static final int WINDOW_GROWTH = 16;

  private final Backup backup;
  private final RecoveryPointIndex index;

  /** Chooses among a window's deletions; empty if there is none, or if it must read further. */
  private interface Search<T> {
    Optional<T> in(DeletionWindow window, boolean isWhole) throws IOException, InterruptedException;
  }

  /** Takes the keys of the deletion that was found. */
  interface Collector {
    void add(DeletionScope scope, DeletionWindow window, Burst burst)
        throws IOException, InterruptedException;
  }

  /** What to read. */
  private record Query(DeletionScope scope, Tracks tracks, Grouping grouping) {
    Query(DeletionScope scope, Grouping grouping) {
      this(scope, Tracks.ONE, grouping);
    }
  }

  /**
   * Where a mass deletion began.
   *
   * @param named the first revision of the deletion of the group that the alarm names
   * @param own the deletion of all groups that raised the alarm
   * @param widest that with whatever else was deleted right before it; the point for a whole
   *     cluster
   * @param losesWrites whether keys were written between the two starts
   */
  public record Start(long named, Deletion own, Deletion widest, boolean losesWrites) {}

  /**
   * @param spool the folder for temporary files
   */
  public DeletionFinder(Repository repository, Lineage lineage, Path spool) throws IOException {
    this(Backup.open(repository, lineage, spool, LogWalk.OBJECTS_AHEAD));
  }

  /** A finder that holds only one part of the log at a time, as the agent's small heap requires. */
  public static DeletionFinder withoutReadAhead(Repository repository, Lineage lineage, Path spool)
      throws IOException {
    return new DeletionFinder(Backup.open(repository, lineage, spool, 0));
  }

  DeletionFinder(Backup backup) {
    this.backup = backup;
    this.index = backup.index();
  }

  /**
   * Finds a deletion of a scope, and adds its keys to a set.
   *
   * @throws AmbiguousDeletionException if the choice fits several
   */
  Optional<Deletion> find(DeletionScope scope, DeletionChoice choice, Collector keys)
      throws IOException, InterruptedException {
    if (index.newest().isEmpty()) {
      return Optional.empty();
    }
    index.newest().get().requireKept(scope.range());
    long end = Math.min(choice.upTo(), index.newestRevision());
    Optional<Undo> named = choice.undo();
    if (named.isPresent() && named.get().last().isPresent()) {
      return collect(scope, named.get(), end, keys);
    }
    Optional<Deletion> found =
        named.isPresent() ? from(scope, named.get(), end) : choose(scope, choice.phrase(), end);
    if (found.isPresent()) {
      Optional<Deletion> unused = collect(scope, found.get().undo(), end, keys);
    }
    return found;
  }

  /** Adds the keys whose deletion began in some revisions. Returns empty if there is none. */
  private Optional<Deletion> collect(DeletionScope scope, Undo undo, long end, Collector keys)
      throws IOException, InterruptedException {
    long last = undo.last().orElseThrow();
    requireReached(undo, end);
    Burst all = new Burst(0, undo.first(), last, last, 0);
    Query query = new Query(scope, Grouping.NAMED);
    try (DeletionWindow window = readAround(query, undo.first(), last, end)) {
      DeletionSummary summary = window.summarize(all);
      if (summary.keys() == 0) {
        return Optional.empty();
      }
      keys.add(scope, window, all);
      return Optional.of(window.describe(summary));
    }
  }

  /** Finds the end of the deletion that began in a revision. */
  private Optional<Deletion> from(DeletionScope scope, Undo undo, long end)
      throws IOException, InterruptedException {
    requireReached(undo, end);
    for (long size = FIRST_WINDOW; ; size *= WINDOW_GROWTH) {
      long last = Math.min(end, undo.first() + size);
      try (DeletionWindow window =
          readAround(new Query(scope, Grouping.INCIDENTS), undo.first(), last, end)) {
        List<Burst> bursts = window.burstsFrom(undo.first());
        if (bursts.isEmpty() || bursts.get(0).first() != undo.first()) {
          return Optional.empty();
        }
        if (last == end || window.hasEnded(bursts.get(0))) {
          return Optional.of(window.describe(window.summarize(bursts.get(0))));
        }
      }
    }
  }

  private static void requireReached(Undo undo, long end) {
    if (undo.last().orElse(undo.first()) > end) {
      throw new LodestoneException(
          "the backup ends at revision " + end + ", and so lacks revisions of '" + undo + "'",
          "check the revisions and the lineage, or wait until the backup has caught up");
    }
  }

  /**
   * Reads some revisions, and as many around them as it takes to see where Kubernetes set its
   * marks.
   */
  private DeletionWindow readAround(Query query, long first, long last, long end)
      throws IOException, InterruptedException {
    long after =
        query.scope.mayHaveObjects()
            ? capturedUpTo(
                Math.max(Math.min(earliest(first - 1), first - 1), first - 1 - FIRST_WINDOW))
            : first - 1;
    DeletionWindow window = read(query, after, first - 1, last);
    if (last == end || !window.hasOpenMarkFrom(first)) {
      return window;
    }
    window.close();
    return read(query, after, first - 1, end);
  }

  /**
   * Reads the revisions in {@code (after, last]}. If it meets damage, it starts again at the next
   * base, unless that is later than {@code latestStart}.
   */
  private DeletionWindow read(Query query, long after, long latestStart, long last)
      throws IOException, InterruptedException {
    DeletionWindow window = new DeletionWindow(backup, query.scope, query.tracks, query.grouping);
    try {
      window.read(after, last);
      return window;
    } catch (LodestoneException e) {
      window.close();
      Damage damage = Damage.orRethrow(e);
      long next =
          index.recoverable().stream()
              .mapToLong(range -> range.base().state().revision())
              .filter(base -> base > after && base >= window.reached() && base <= latestStart)
              .min()
              .orElseThrow(() -> e);
      DeletionWindow later = read(query, next, latestStart, last);
      later.beginsAfter(damage);
      return later;
    } catch (IOException | InterruptedException | RuntimeException e) {
      window.close();
      throw e;
    }
  }

  private Optional<Deletion> choose(DeletionScope scope, Phrase phrase, long newest)
      throws IOException, InterruptedException {
    Query query = new Query(scope, Grouping.STEPS);
    Search<Deletion> search =
        (window, isWhole) -> new DeletionChooser(window, phrase).choose(isWhole);
    Optional<Deletion> found = searchBack(query, newest, search);
    List<RecoverableRange> ranges = index.recoverable();
    for (int i = ranges.size() - 2; i >= 0 && found.isEmpty(); i--) {
      if (!index.isCompleteFrom(ranges.get(i)) && mayHaveDeleted(scope, ranges.get(i))) {
        long end = ranges.get(i).end().revision();
        long after = Math.max(ranges.get(i).firstRevision(), end - FIRST_WINDOW);
        long last = Math.max(end + 1, ranges.get(i + 1).firstRevision());
        try (DeletionWindow window = read(query, after, after, last)) {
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
    return scope.head().isPresent()
        ? backup.contents().at(before.end().revision()).has(scope.head().get()) || isMarked(before)
        : isMarked(before);
  }

  private boolean isMarked(RecoverableRange range) throws IOException {
    return backup.repository().marks(backup.lineage()).stream()
        .map(Mark::revision)
        .anyMatch(range::covers);
  }

  private <T> Optional<T> searchBack(Query query, long last, Search<T> search)
      throws IOException, InterruptedException {
    long earliest = earliest(last);
    for (long size = FIRST_WINDOW; ; size = nextWindow(size, last)) {
      boolean isWhole = 2 * size >= last - earliest;
      long after = isWhole ? earliest : capturedUpTo(last - size);
      try (DeletionWindow window = read(query, after, last, last)) {
        Optional<Damage> damage = window.damageBefore();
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

  /** Goes back to a base if one is near, so that a day's changes are read once. */
  private long nextWindow(long size, long last) {
    long grown = size * WINDOW_GROWTH;
    return index.recoverable().stream()
        .mapToLong(range -> last - range.base().state().revision())
        .filter(distance -> distance >= 2 * size && distance <= grown * WINDOW_GROWTH / 4)
        .min()
        .orElse(grown);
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

  /** Finds where a mass deletion began. Empty if the backup does not show it. */
  public Optional<Start> startOf(MassDeletion mass, DeletionRule rule)
      throws IOException, InterruptedException {
    if (index.newest().isEmpty() || index.newestRevision() < mass.revision()) {
      return Optional.empty();
    }
    List<ByteString> ignored = rule.ignored().stream().map(KeyText::parse).toList();
    ByteString kept = index.newest().get().prefix();
    DeletionScope all =
        new DeletionScope(
            KeyRange.prefix(kept),
            key -> ignored.stream().noneMatch(key::startsWith),
            Optional.empty(),
            Optional.empty(),
            ObjectStorage.DEFAULT);
    Optional<Deletion> own = lastOf(mass, all);
    if (own.isEmpty()) {
      return Optional.empty();
    }
    long began = own.get().before() + 1;
    long named =
        mass.together().size() == 1
            ? began
            : lastOf(mass.alone(), all).orElse(own.get()).before() + 1;
    Optional<Run> wider =
        lastUpTo(began, new Query(all, Grouping.CLUSTER))
            .filter(run -> run.deletion.last() == began && run.deletion.before() < began - 1);
    return Optional.of(
        new Start(
            named,
            own.get(),
            wider.map(Run::deletion).orElse(own.get()),
            wider.filter(Run::hasWrites).isPresent()));
  }

  private Optional<Deletion> lastOf(MassDeletion mass, DeletionScope all)
      throws IOException, InterruptedException {
    DeletionScope groups = all.narrowedTo(mass::concerns);
    return lastUpTo(mass.revision(), new Query(groups, Grouping.INCIDENTS)).map(Run::deletion);
  }

  private record Run(Deletion deletion, boolean hasWrites) {}

  private Optional<Run> lastUpTo(long last, Query query) throws IOException, InterruptedException {
    return searchBack(
        query,
        last,
        (window, isWhole) -> {
          Optional<DeletionSummary> found = window.backwards(window.bursts()).previous();
          return found.isPresent() && (isWhole || window.isFarFromStart(found.get()))
              ? Optional.of(new Run(window.describe(found.get()), found.get().hasWrites()))
              : Optional.empty();
        });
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
    Query query = new Query(scope, tracksByGroup(storage), Grouping.STEPS);
    long after = capturedUpTo(Math.max(earliest(last), last - revisions));
    try (DeletionWindow window = read(query, after, last, last)) {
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
    DeletionWindow.Cursor deletions = window.backwards(bursts);
    int checked = 0;
    for (Optional<DeletionSummary> next = deletions.previous();
        next.isPresent() && found.size() < most && checked < 2 * most;
        next = deletions.previous()) {
      if (next.get().missing() > 0) {
        Deletion deletion = window.describe(next.get());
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
