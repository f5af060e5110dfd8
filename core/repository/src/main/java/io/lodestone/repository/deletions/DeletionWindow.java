package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.deletions.Bursts.Burst;
import io.lodestone.repository.deletions.Bursts.Loss;
import io.lodestone.repository.deletions.Timeline.Kind;
import io.lodestone.repository.deletions.TimelineWriter.Tracks;
import io.lodestone.repository.lookup.KeyOverlay;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** The deletions of a scope within some revisions of a lineage. Confined to one thread. */
final class DeletionWindow implements AutoCloseable {
  /** A deletion that ended less than this before another may be its beginning. */
  private static final Duration NEARBY = Duration.ofMinutes(2);

  private final Backup backup;
  private final DeletionScope scope;
  private final Timeline timeline;
  private final TimelineWriter writer;
  private final List<Burst> bursts = new ArrayList<>();

  /** The lineage to read, and the folder for temporary files. */
  record Backup(
      Lineage lineage,
      RecoveryPointIndex index,
      BackupContents contents,
      Path spool,
      int objectsAhead) {
    void walk(long after, long last, DeletionScope scope, LogWalk.Visitor visitor)
        throws IOException, InterruptedException {
      new LogWalk(index.covering(after), after, index, scope.storage(), visitor)
          .readingAhead(objectsAhead)
          .through(last, scope, contents);
    }
  }

  DeletionWindow(Backup backup, DeletionScope scope, Tracks tracks) {
    this.backup = backup;
    this.scope = scope;
    this.timeline = new Timeline(backup.spool);
    this.writer = new TimelineWriter(scope, tracks, timeline, backup.spool);
  }

  /** Reads the revisions in {@code (after, last]}. Call it once. */
  void read(long after, long last) throws IOException, InterruptedException {
    backup.walk(after, last, scope, writer);
    bursts.addAll(Bursts.of(timeline));
  }

  List<Burst> bursts() {
    return bursts;
  }

  /** Goes through the deletions of some bursts, from the last to the first. */
  final class Cursor {
    private final Deque<Burst> left;
    private final Loss loss;

    Cursor(List<Burst> chosen, Loss loss) {
      this.left = new ArrayDeque<>(chosen);
      this.loss = loss;
    }

    Optional<DeletionSummary> previous() throws IOException {
      if (left.isEmpty()) {
        return Optional.empty();
      }
      List<Burst> parts = Bursts.split(left.removeLast(), timeline, loss);
      parts.stream().skip(1).forEach(left::addLast);
      return Optional.of(DeletionSummary.of(parts.get(0), scope, timeline));
    }
  }

  Cursor backwards(List<Burst> chosen, Loss loss) {
    return new Cursor(chosen, loss);
  }

  /** Whether the revisions before this window cannot change what it says of a deletion. */
  boolean isFarFromStart(DeletionSummary deletion) throws IOException {
    long began =
        bursts.stream()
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
      try (SpillingMap deleted = deletedKeys(deletion.burst())) {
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

  /** Describes a deletion, with the one before it if that may be its beginning. */
  Deletion describe(DeletionSummary summary, Optional<DeletionSummary> previous)
      throws IOException {
    Deletion deletion = summary.toDeletion(backup.lineage);
    List<String> doubts = new ArrayList<>();
    if (previous.isPresent()
        && previous.get().leftKeysMissing()
        && isNear(previous.get(), summary)) {
      Deletion earlier = previous.get().toDeletion(backup.lineage);
      doubts.add(
          "the deletion may have begun earlier: revision "
              + earlier.before()
              + " also has "
              + Deletion.list(earlier.first(), earlier.keys()));
    }
    doubts.addAll(deletion.doubts());
    writer
        .gapAfter(deletion.before())
        .ifPresent(
            resumed ->
                doubts.add(
                    "the backup lacks the revisions between "
                        + deletion.before()
                        + " and "
                        + resumed
                        + ", so it cannot tell this deletion from other changes in them"));
    return deletion.withDoubts(doubts);
  }

  private boolean isNear(DeletionSummary earlier, DeletionSummary later) throws IOException {
    LogTime ended = timeline.timeOf(earlier.burst().last());
    return timeline.timeOf(later.burst().first()).since(ended).compareTo(NEARBY) < 0;
  }

  /** Maps each deleted key to the revision at which its last state ends, and its deletion's. */
  private SpillingMap deletedKeys(Burst burst) throws IOException {
    SpillingMap keys = new SpillingMap(backup.spool, Timeline.MEMORY_BYTES);
    try {
      timeline.visit(
          burst.track(),
          burst.first(),
          burst.last(),
          event -> {
            if (event.kind() == Kind.BEGIN) {
              keys.put(event.key(), Longs.encode(event.other(), event.revision()));
            }
          });
      return keys;
    } catch (IOException | RuntimeException e) {
      keys.close();
      throw e;
    }
  }

  /**
   * Adds the last state of each key that changed while the deletion was under way, before its own
   * began. With a namespace, that includes its pods and whatever it has not lost yet.
   */
  void addChangesDuring(Burst burst, KeyOverlay overlay) throws IOException, InterruptedException {
    AtomicLong end = new AtomicLong();
    timeline.visit(
        burst.track(),
        burst.first(),
        burst.last(),
        event -> end.accumulateAndGet(event.kind() == Kind.BEGIN ? event.other() : 0, Math::max));
    if (end.get() <= burst.first()) {
      return;
    }
    try (SpillingMap deleted = deletedKeys(burst)) {
      Optional<ByteString> head =
          scope.head().isEmpty() ? Optional.empty() : deleted.get(scope.head().get());
      backup.walk(
          burst.first() - 1,
          end.get() - 1,
          scope,
          (row, key) -> {
            if (!row.tombstone() && scope.contains(key)) {
              Optional<ByteString> own = deleted.get(key);
              boolean isOld = row.keyValue().getCreateRevision() < burst.first();
              if (own.or(() -> head.filter(any -> isOld))
                  .filter(ends -> row.main() < Longs.get(ends, 0))
                  .filter(ends -> isOld || Longs.get(ends, 1) <= burst.lowest())
                  .isPresent()) {
                overlay.put(row.keyValue());
              }
            }
          });
    }
  }

  @Override
  public void close() throws IOException {
    try (timeline) {
      writer.close();
    }
  }
}
