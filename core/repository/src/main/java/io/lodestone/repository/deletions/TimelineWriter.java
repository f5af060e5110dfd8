package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.deletions.OwnerMarks.Mark;
import io.lodestone.repository.deletions.Timeline.Event;
import io.lodestone.repository.deletions.Timeline.Kind;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Turns the changes of a scope into a {@link Timeline}. A key's deletion begins with the first of
 * these: the mark of its namespace or CRD, its own mark, and its tombstone. Confined to one thread.
 */
final class TimelineWriter implements LogWalk.Visitor, AutoCloseable {
  final OwnerMarks owners;

  private final DeletionScope scope;
  private final ObjectStorage storage;
  private final boolean countsRoutine;
  private final Timeline timeline;
  private final SpillingMap lives;

  private Optional<LogTime> start = Optional.empty();
  private LogTime now = LogTime.of(0, Instant.EPOCH);
  private boolean needsTime;
  private long lastOpenMark;

  /** The last revision with a namespace or CRD that may have been marked before the start. */
  private long lastUnseenMark;

  /** What is known of a key since its creation. A revision of 0 means never, or not seen. */
  private static final class Life {
    long created;
    long lastPut;
    long lastWrite;
    long begin;
    boolean leased;

    /** The last update, if it is encrypted. */
    long possibleMark;

    /** Where the deletion of the key's previous life began. */
    long deletedBefore;

    ByteString encode() {
      return Longs.encode(
          created, lastPut, lastWrite, begin, leased ? 1 : 0, possibleMark, deletedBefore);
    }

    static Life decode(ByteString bytes) {
      long[] fields = Longs.decode(bytes, 7);
      Life life = new Life();
      life.created = fields[0];
      life.lastPut = fields[1];
      life.lastWrite = fields[2];
      life.begin = fields[3];
      life.leased = fields[4] == 1;
      life.possibleMark = fields[5];
      life.deletedBefore = fields[6];
      return life;
    }
  }

  TimelineWriter(DeletionScope scope, boolean countsRoutine, Timeline timeline, Path spool) {
    this.scope = scope;
    this.storage = scope.storage();
    this.countsRoutine = countsRoutine;
    this.timeline = timeline;
    this.owners = new OwnerMarks(storage);
    this.lives = new SpillingMap(spool, Timeline.MEMORY_BYTES);
  }

  /** The time of the last revision that was read. */
  LogTime now() {
    return now;
  }

  /**
   * The last update of a namespace or CRD for which only later revisions can show what it has
   * deleted: it is encrypted, or the scope has only the objects that go later.
   */
  long lastOpenMark() {
    return lastOpenMark;
  }

  /** Whether the revisions that were read have a burst's beginning, and some time before it. */
  boolean hasLeadUpTo(Burst burst, Duration margin) {
    return lastUnseenMark < burst.first
        && burst.start.since(start.orElse(now)).compareTo(margin) >= 0;
  }

  @Override
  public void complete(LogTime time) throws IOException {
    now = time;
    start = start.or(() -> Optional.of(time));
    if (needsTime) {
      timeline.put(time);
      needsTime = false;
    }
  }

  @Override
  public void row(RevisionRecord row, ByteString slice) throws IOException {
    boolean isOwner = storage.isOwner(slice);
    boolean selected = scope.contains(slice) && (countsRoutine || !storage.isTransient(slice));
    if (!isOwner && !selected) {
      return;
    }
    needsTime = true;
    // A slice would keep the whole frame in memory.
    ByteString key = ByteString.copyFrom(slice.toByteArray());
    Optional<Mark> mark = Optional.empty();
    if (!isOwner) {
      mark = owners.changed(row, key);
    } else if (row.tombstone()) {
      mark = owners.removed(key);
    } else if (owners.updated(row, key).filter(one -> one.isHidden() || !selected).isPresent()) {
      lastOpenMark = row.main();
    }
    if (selected) {
      Life life = lives.get(key).map(Life::decode).orElseGet(Life::new);
      if (row.tombstone()) {
        life = removed(key, row.main(), life, mark);
      } else {
        written(key, row, life, mark);
      }
      lives.put(key, life.encode());
    }
  }

  private void written(ByteString key, RevisionRecord row, Life life, Optional<Mark> mark)
      throws IOException {
    KeyValue value = row.keyValue();
    boolean isNew = value.getCreateRevision() >= row.main() || value.getVersion() == 1;
    boolean isObject = storage.isObject(key);
    Optional<ObjectTimestamps> stamps = isObject ? storage.timestamps(value) : Optional.empty();
    Optional<Long> markedSeconds = stamps.flatMap(ObjectTimestamps::deletedSeconds);
    if (isNew) {
      life.created = row.main();
      if (life.deletedBefore > 0) {
        timeline.recreated(key, life.deletedBefore, row.main());
      }
    }
    if (markedSeconds.isPresent() || (isObject && storage.isUninstalledRelease(value))) {
      if (life.lastPut == 0 && storage.isOwner(key) && mayPrecedeStart(markedSeconds)) {
        lastUnseenMark = row.main();
      }
      life.possibleMark = 0;
      begin(key, row.main(), life, mark);
    } else if (mark.filter(known -> !known.isHidden()).isEmpty()) {
      life.begin = 0;
      life.leased = value.getLease() != 0;
      life.possibleMark = isObject && !isNew && storage.isEncrypted(value) ? row.main() : 0;
      life.lastWrite = isNew || storage.holdsOnlyUserData(key) ? row.main() : life.lastWrite;
      if (countsRoutine || !life.leased) {
        timeline.put(new Event(row.main(), isNew ? Kind.CREATION : Kind.UPDATE, key, 0));
      }
    }
    life.lastPut = row.main();
  }

  private boolean mayPrecedeStart(Optional<Long> seconds) {
    long began = start.map(time -> time.written().getEpochSecond()).orElse(Long.MAX_VALUE);
    return seconds.filter(marked -> marked <= began).isPresent();
  }

  /** Returns the key's next life. */
  private Life removed(ByteString key, long revision, Life life, Optional<Mark> mark)
      throws IOException {
    if (life.lastPut == 0 && storage.isOwner(key)) {
      lastUnseenMark = revision;
    }
    if (countsRoutine || !life.leased) {
      begin(key, revision, life, mark);
      if (life.begin < revision) {
        timeline.put(new Event(revision, Kind.END, key, life.begin));
      }
    }
    Life next = new Life();
    next.deletedBefore = life.begin;
    return next;
  }

  private void begin(ByteString key, long revision, Life life, Optional<Mark> mark)
      throws IOException {
    if (life.begin > 0) {
      return;
    }
    life.begin = mark.map(Mark::revision).orElse(revision);
    boolean guessed = mark.filter(Mark::isHidden).isPresent();
    // A guess must not cost an object its last change.
    long stateEnds = guessed && !storage.isOwner(key) ? revision : life.begin;
    long possible = guessed ? life.begin : mark.isEmpty() ? life.possibleMark : 0;
    timeline.put(
        new Event(
            life.begin, Kind.BEGIN, key, stateEnds, life.created, life.deletedBefore, possible, 0));
    if (life.lastWrite > 0 && life.lastWrite < life.begin) {
      timeline.put(new Event(life.lastWrite, Kind.LAST_WRITE, key, life.begin));
    }
  }

  @Override
  public void close() throws IOException {
    lives.close();
  }
}
