package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.deletions.Bursts.Burst;
import io.lodestone.repository.deletions.Bursts.Grouping;
import io.lodestone.repository.deletions.Timeline.Kind;
import io.lodestone.repository.deletions.TimelineWriter.Tracks;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The deletions of a scope within some revisions of a lineage. Confined to one thread. */
final class DeletionWindow implements AutoCloseable {
  /** A deletion that ended less than this before another may be its beginning. */
  private static final Duration NEARBY = Duration.ofMinutes(2);

  private final Backup backup;
  private final DeletionScope scope;
  private final Grouping grouping;
  private final Timeline timeline;
  private final TimelineWriter writer;
  private final List<Burst> bursts = new ArrayList<>();
  private Optional<Damage> damageBefore = Optional.empty();

  /** The lineage to read, and the folder for temporary files. */
  record Backup(
      Repository repository,
      Lineage lineage,
      RecoveryPointIndex index,
      BackupContents contents,
      Path spool,
      int objectsAhead) {
    static Backup open(Repository repository, Lineage lineage, Path spool, int objectsAhead)
        throws IOException {
      RecoveryPointIndex index = repository.source(lineage).recoveryPoints();
      BackupContents contents = repository.contents(lineage, spool);
      return new Backup(repository, lineage, index, contents, spool, objectsAhead);
    }

    void walk(long after, long last, DeletionScope scope, LogWalk.Visitor visitor)
        throws IOException, InterruptedException {
      new LogWalk(this, index.covering(after), after, scope.storage(), visitor)
          .through(last, scope);
    }
  }

  DeletionWindow(Backup backup, DeletionScope scope, Tracks tracks, Grouping grouping) {
    this.backup = backup;
    this.scope = scope;
    this.grouping = grouping;
    this.timeline = new Timeline(backup.spool);
    boolean countsRoutine = grouping == Grouping.NAMED || scope.countsRoutineDeletions();
    this.writer = new TimelineWriter(scope, countsRoutine, tracks, timeline, backup.spool);
  }

  /** Reads the revisions in {@code (after, last]}. Call it once. */
  void read(long after, long last) throws IOException, InterruptedException {
    backup.walk(after, last, scope, writer);
  }

  /** The last revision that was read completely, also if the reading has failed; 0 if none. */
  long reached() {
    return writer.now().revision();
  }

  /** Records why this window begins later than it was meant to. */
  void beginsAfter(Damage damage) {
    damageBefore = Optional.of(damage);
  }

  Optional<Damage> damageBefore() {
    return damageBefore;
  }

  /** Whether no revision after this window can belong to a burst. */
  boolean hasEnded(Burst burst) throws IOException {
    return writer.now().since(timeline.timeOf(burst.last())).compareTo(NEARBY) >= 0;
  }

  /**
   * Whether only later revisions can show what an update of a namespace or CRD, from this revision
   * on, has deleted: it is encrypted, or the scope has only the objects that go later.
   */
  boolean hasOpenMarkFrom(long revision) {
    return writer.lastOpenMark() >= revision;
  }

  List<Burst> bursts() throws IOException {
    if (bursts.isEmpty()) {
      bursts.addAll(burstsFrom(0));
    }
    return bursts;
  }

  /** Groups the deletions that begin in this revision or later. */
  List<Burst> burstsFrom(long revision) throws IOException {
    return Bursts.of(timeline, scope.storage(), grouping, revision);
  }

  /** Goes through the deletions of some bursts, from the last to the first. */
  final class Cursor {
    private final Deque<Burst> left;

    Cursor(List<Burst> chosen) {
      this.left = new ArrayDeque<>(chosen);
    }

    Optional<DeletionSummary> previous() throws IOException {
      if (left.isEmpty()) {
        return Optional.empty();
      }
      List<Burst> parts = Bursts.split(left.removeLast(), timeline, grouping);
      parts.stream().skip(1).forEach(left::addLast);
      return Optional.of(summarize(parts.get(0)));
    }
  }

  Cursor backwards(List<Burst> chosen) {
    return new Cursor(chosen);
  }

  DeletionSummary summarize(Burst burst) throws IOException {
    return DeletionSummary.of(burst, scope, timeline);
  }

  /** Visits the beginning of each key's deletion in a burst. */
  void visitDeletions(Burst burst, Timeline.EventVisitor visitor) throws IOException {
    timeline.visit(
        burst.track(),
        burst.first(),
        burst.last(),
        event -> {
          if (event.kind() == Kind.BEGIN) {
            visitor.event(event);
          }
        });
  }

  /** Whether the revisions before this window cannot change what it says of a deletion. */
  boolean isFarFromStart(DeletionSummary deletion) throws IOException {
    long began =
        bursts().stream()
            .filter(burst -> burst.first() <= deletion.burst().first())
            .mapToLong(Burst::first)
            .max()
            .orElseThrow();
    return writer.lastUnseenMark() < began
        && timeline.timeOf(began).since(writer.start()).compareTo(NEARBY) >= 0;
  }

  /** Whether the deletion has a row that the scope wants. */
  boolean isWanted(DeletionSummary deletion) throws IOException {
    if (scope.wanted().isEmpty()) {
      return true;
    }
    Predicate<KeyValue> wanted = scope.wanted().get();
    BackupState before = backup.contents.at(deletion.burst().first() - 1);
    for (ByteString key : deletion.sample()) {
      if (before.get(key).map(RevisionRecord::keyValue).filter(wanted).isPresent()) {
        return true;
      }
    }
    AtomicBoolean found = new AtomicBoolean();
    if (deletion.keys() > deletion.sample().size()) {
      try (SpillingMap deleted = new SpillingMap(backup.spool, Timeline.MEMORY_BYTES)) {
        visitDeletions(
            deletion.burst(), event -> deleted.put(event.key(), Longs.encode(event.revision())));
        before.rows(
            scope.range(),
            row -> {
              if (!found.get() && deleted.get(row.key()).isPresent()) {
                found.set(wanted.test(row.keyValue()));
              }
            });
      }
    }
    return found.get();
  }

  Deletion describe(DeletionSummary summary) throws IOException {
    return describe(summary, List.of());
  }

  /** The notes become its last doubts. */
  Deletion describe(DeletionSummary summary, List<String> notes) throws IOException {
    long before = summary.burst().first() - 1;
    Stream<String> gap =
        writer.gapAfter(before).stream()
            .map(
                resumed ->
                    "the backup lacks the revisions between "
                        + before
                        + " and "
                        + resumed
                        + ", so it cannot tell this deletion from other changes in them");
    return summary.toDeletion(backup.lineage, Stream.concat(gap, notes.stream()).toList());
  }

  boolean isNear(DeletionSummary earlier, DeletionSummary later) throws IOException {
    LogTime ended = timeline.timeOf(earlier.burst().last());
    return timeline.timeOf(later.burst().first()).since(ended).compareTo(NEARBY) < 0;
  }

  @Override
  public void close() throws IOException {
    try (timeline) {
      writer.close();
    }
  }
}
