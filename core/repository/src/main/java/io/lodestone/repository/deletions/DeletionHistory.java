package io.lodestone.repository.deletions;

import static io.lodestone.repository.deletions.DeletionWindow.NEARBY;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.AmbiguousDeletionException.Candidate;
import io.lodestone.repository.deletions.Bursts.Grouping;
import io.lodestone.repository.deletions.ClusterDeletions.Start;
import io.lodestone.repository.deletions.Timeline.Event;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds the mass deletions of a lineage, for a whole cluster. The agents' reports stand in where it
 * has not read the log. Used once.
 */
public final class DeletionHistory {
  private static final int MOST_LISTED = 10;
  private static final long LISTED_REVISIONS = 200_000;
  private static final int MOST_MARKS = 3;
  private static final ObjectStorage STORAGE = ObjectStorage.DEFAULT;
  private static final Path SPOOL = Path.of(System.getProperty("java.io.tmpdir"));

  /** Mass deletions that are this close may be parts of one accident. */
  private static final Duration SAME_ACCIDENT = Duration.ofMinutes(10);

  private final DeletionLog log;
  private final DeletionReports reports;

  /** The deletions by the revision before them. */
  private final NavigableMap<Long, Found> found = new TreeMap<>();

  /** The revisions that the last deletion may mean, each with its description. */
  private final NavigableMap<Long, String> points = new TreeMap<>();

  private final List<String> doubts = new ArrayList<>();

  /** Why not even a single point is certain. */
  private Optional<String> refusal = Optional.empty();

  /** Where a mass deletion began, without and with whatever else was deleted right before it. */
  public record Alarm(Deletion own, Deletion widest) {}

  /** It has no start if only an agent's report shows it. */
  private record Found(DeletionIncident incident, Optional<Start> start) {}

  public DeletionHistory(Repository repository, Lineage lineage) throws IOException {
    this.log = DeletionLog.open(repository, lineage, SPOOL);
    this.reports = new DeletionReports(repository, lineage);
  }

  /** Finds where a mass deletion began; empty if the backup does not show it. */
  public static Optional<Alarm> locate(
      Repository repository, Lineage lineage, MassDeletion mass, DeletionRule rule)
      throws IOException {
    DeletionLog log = DeletionLog.open(repository, lineage, SPOOL);
    if (log.index().newest().isEmpty() || log.index().newestRevision() < mass.revision()) {
      return Optional.empty();
    }
    return log.searchBack(
        scope(log, rule),
        Grouping.CLUSTER,
        0,
        mass.revision(),
        (window, isWhole) ->
            new ClusterDeletions(window)
                .startOf(mass)
                .filter(start -> isWhole || window.writer.hasLeadUpTo(start.own(), NEARBY))
                .map(start -> describe(start, log)));
  }

  private static Alarm describe(Start start, DeletionLog log) {
    return new Alarm(start.own().describe(log), start.widest().describe(log));
  }

  private static DeletionScope scope(DeletionLog log, DeletionRule rule) {
    return DeletionScope.ofPrefixes(List.of(log.index().newest().orElseThrow().prefix()))
        .narrowedTo(rule.countedKeys());
  }

  /** Returns the last mass deletions of the newest revisions, and older reports; oldest first. */
  public List<DeletionIncident> list() throws IOException {
    search(/* isList= */ true);
    return found.values().stream().map(Found::incident).toList();
  }

  /**
   * Returns what "the last mass deletion" means for a whole cluster.
   *
   * @param warnings receives what the backup does not show of its start
   * @throws AmbiguousDeletionException with the revisions that it may mean
   */
  public Optional<DeletionIncident> last(Consumer<String> warnings) throws IOException {
    search(/* isList= */ false);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    Found last = found.pollLastEntry().getValue();
    points.putIfAbsent(last.incident.revision(), before(last.incident));
    // A namespace may be short-lived, and the objects of a type may come and go all day.
    long alarm = reports.list().stream().mapToLong(DeletionIncident::revision).max().orElse(0);
    KeyGroup.Kind kind = last.start.map(start -> start.mass().group()).orElse(KeyGroup.ALL).kind();
    long began = last.incident.revision() + 1;
    Instant earliest = last.incident.at();
    for (Found other : found.descendingMap().values()) {
      boolean isRival =
          other.incident.at().plus(SAME_ACCIDENT).isAfter(earliest)
              || kind == KeyGroup.Kind.KUBERNETES_TYPE
              || (kind == KeyGroup.Kind.NAMESPACE && other.incident.revision() == alarm);
      if (isRival && other.start.filter(one -> one.own().wasUndoneBefore(began)).isEmpty()) {
        points.put(other.incident.revision(), before(other.incident));
        earliest = other.incident.at();
      }
    }
    if (refusal.isPresent() || points.size() > 1) {
      throw new AmbiguousDeletionException(
          refusal.orElse("'the last mass deletion' may mean several points of this cluster"),
          points.descendingMap().entrySet().stream()
              .map(one -> new Candidate(log.lineage(), one.getKey().toString(), one.getValue()))
              .toList());
    }
    doubts.forEach(warnings);
    return Optional.of(last.incident);
  }

  private void search(boolean isList) throws IOException {
    if (log.index().newest().isEmpty()) {
      return;
    }
    for (DeletionIncident report : reports.list()) {
      if (log.index().findCovering(report.revision()).isPresent()) {
        found.put(report.revision(), new Found(report, Optional.empty()));
      }
    }
    long newest = log.index().newestRevision();
    long floor = Math.max(endOfPredecessor(), isList ? newest - LISTED_REVISIONS : 0);
    DeletionRule rule = reports.rule();
    DeletionLog.Search<Start> search =
        (window, isWhole) -> isList && !isWhole ? Optional.empty() : add(window, isWhole, rule);
    try {
      var unused = log.searchBack(scope(log, rule), Grouping.CLUSTER, floor, newest, search);
    } catch (LodestoneException e) {
      if (found.isEmpty()) {
        throw e;
      }
      String damage = Damage.orRethrow(e).message();
      refusal = Optional.of("the last mass deletion is not known, since " + damage);
    }
  }

  /** The history within a successor's first base belongs to its predecessor. */
  private long endOfPredecessor() throws IOException {
    Optional<LineageOrigin> origin = new Origins(log.index().log()).of(log.lineage());
    return origin.flatMap(LineageOrigin::predecessor).isPresent()
        ? log.index().recoverable().get(0).base().state().revision()
        : 0;
  }

  /** Replaces reports by a window's mass deletions. Returns the last, if the window has enough. */
  private Optional<Start> add(DeletionWindow window, boolean isWhole, DeletionRule rule)
      throws IOException {
    ClusterDeletions deletions = new ClusterDeletions(window);
    if (!isWhole && !deletions.hasLeadUpToAny(SAME_ACCIDENT)) {
      return Optional.empty(); // Judging them would read all keys for nothing.
    }
    List<Start> starts = deletions.last(MOST_LISTED, rule);
    Optional<Start> last = starts.stream().reduce((earlier, later) -> later);
    if (!isWhole
        && last.filter(one -> window.writer.hasLeadUpTo(one.widest(), SAME_ACCIDENT)).isEmpty()) {
      return Optional.empty();
    }
    long searched = starts.size() < MOST_LISTED ? window.after : starts.get(0).widest().first - 1;
    last.ifPresent(one -> found.subMap(searched, one.own().last).clear());
    for (Start start : starts) {
      DeletionIncident incident = start.mass().toIncident(describe(start, log));
      found.putIfAbsent(incident.revision(), new Found(incident, Optional.of(start)));
    }
    if (!found.isEmpty()) {
      examine(found.lastEntry().getValue(), window);
    }
    return last;
  }

  /** Notes what a person who means a deletion must be told or asked. */
  private void examine(Found last, DeletionWindow window) throws IOException {
    // An encrypted namespace that waits for its pods has lost no key, but has a mark and a status.
    long began = last.incident.revision() + 1;
    for (OwnerMarks.Mark mark : window.writer.owners.open()) {
      List<Long> since = mark.possible().stream().filter(update -> update > began).toList();
      if (since.size() > 1 && STORAGE.isNamespace(mark.owner())) {
        addMark(STORAGE.show(mark.owner()), since.get(0));
      }
    }
    if (last.start.isEmpty()) {
      return;
    }
    Start start = last.start.get();
    Deletion own = start.own().describe(log);
    Deletion widest = start.widest().describe(log);
    String other = widest.first().get(0);
    doubts.addAll(own.doubts());
    if (start.losesWrites()) {
      points.put(own.before(), before(last.incident));
      points.put(
          widest.before(),
          "also before the deletion of " + other + ", and without the writes since");
    } else if (widest.before() < own.before()) {
      doubts.add(
          "this includes what was deleted just before, such as %s; revision %s leaves that out"
              .formatted(other, own.before()));
    }
    if (widest.capturedLate()) {
      doubts.add(
          "the deletion happened before the time that is shown, while the backup was behind");
    }
    // Going back to any but the right update gives a marked object, or loses writes.
    List<Long> marks = window.writer.owners.possibleMarks(start.own().first);
    String later = "before a later update of it; it may already be Terminating there";
    marks.stream().limit(MOST_MARKS).skip(1).forEach(mark -> points.put(mark - 1, later));
    if (!marks.isEmpty()) {
      String text =
          "encryption at rest hides which update began the deletion of %s, which is certainly intact at revision %s";
      refusal = Optional.of(text.formatted(own.subject(), own.before()));
    }
    Optional<Event> hidden = start.own().hidden.filter(one -> one.possibleMark() < began);
    hidden.ifPresent(one -> addMark(STORAGE.show(one.key()), one.possibleMark()));
    if (window.mayBeginInDamage(start.widest())) {
      refusal = Optional.of(DeletionWindow.BEGINS_IN_DAMAGE);
    }
  }

  private void addMark(String name, long update) {
    points.put(update - 1, "before an encrypted update of " + name + " that may be its mark");
  }

  private static String before(DeletionIncident incident) {
    String when = Quantities.timeAndAge(incident.at(), Instant.now());
    return "before " + incident.description() + ", at " + when;
  }
}
