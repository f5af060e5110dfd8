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
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Turns the changes of a scope into a {@link Timeline}. A key's deletion begins with the first of
 * these: the mark of its namespace or CRD, its own mark, and its tombstone. Confined to one thread.
 */
final class TimelineWriter implements LogWalk.Visitor, AutoCloseable {
  private final DeletionScope scope;
  private final ObjectStorage storage;
  private final boolean countsRoutine;
  private final Tracks tracks;
  private final Timeline timeline;
  private final OwnerMarks owners;
  private final SpillingMap lives;
  private final NavigableMap<Long, Long> gaps = new TreeMap<>();

  private Optional<LogTime> start = Optional.empty();
  private LogTime now;
  private boolean needsTime;
  private long lastUnseenMark;
  private long lastOpenMark;

  /** Chooses the track of a key, given the namespace or CRD with which it is deleted. */
  @FunctionalInterface
  interface Tracks {
    Tracks ONE = (key, owner) -> 0;

    long of(ByteString key, Optional<ByteString> owner);
  }

  /** What is known of a key since its creation. A revision of 0 means never, or not seen. */
  private static final class Life {
    long lastPut;
    long lastWrite;
    long begin;
    boolean leased;
    boolean hidden;

    /** The key's last deletion, which may be that of an earlier life. */
    long deletionTrack;

    long deletionBegin;

    ByteString encode() {
      return Longs.encode(
          lastPut, lastWrite, begin, leased ? 1 : 0, hidden ? 1 : 0, deletionTrack, deletionBegin);
    }

    static Life decode(ByteString bytes) {
      Life life = new Life();
      life.lastPut = Longs.get(bytes, 0);
      life.lastWrite = Longs.get(bytes, 1);
      life.begin = Longs.get(bytes, 2);
      life.leased = Longs.get(bytes, 3) == 1;
      life.hidden = Longs.get(bytes, 4) == 1;
      life.deletionTrack = Longs.get(bytes, 5);
      life.deletionBegin = Longs.get(bytes, 6);
      return life;
    }
  }

  TimelineWriter(
      DeletionScope scope, boolean countsRoutine, Tracks tracks, Timeline timeline, Path spool) {
    this.scope = scope;
    this.storage = scope.storage();
    this.countsRoutine = countsRoutine;
    this.tracks = tracks;
    this.timeline = timeline;
    this.owners = new OwnerMarks(storage);
    this.lives = new SpillingMap(spool, Timeline.MEMORY_BYTES);
    this.now = LogTime.of(0, Instant.EPOCH);
  }

  /** The time of the first revision that was read. */
  LogTime start() {
    return start.orElse(now);
  }

  /** The time of the last revision that was read. */
  LogTime now() {
    return now;
  }

  /** The last revision that may have marked a namespace or CRD without an event to show it. */
  long lastOpenMark() {
    return lastOpenMark;
  }

  /** The last revision with a namespace or CRD that may have been marked before the start. */
  long lastUnseenMark() {
    return lastUnseenMark;
  }

  /** If the revisions right after this one were not captured, returns the next one that was. */
  Optional<Long> gapAfter(long revision) {
    return Optional.ofNullable(gaps.get(revision));
  }

  @Override
  public void gap(long last, long resumesAt) {
    gaps.put(last, resumesAt);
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
    } else {
      owners.updated(row, key);
      if (storage
          .timestamps(row.keyValue())
          .map(stamps -> stamps.deletedSeconds().isPresent() && !scope.contains(key))
          .orElse(true)) {
        lastOpenMark = row.main();
      }
    }
    if (selected) {
      Life life = lives.get(key).map(Life::decode).orElseGet(Life::new);
      if (row.tombstone()) {
        removed(key, row.main(), life, mark);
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
      follow(key, life, row.main(), 0);
    }
    if (markedSeconds.isPresent() || (isObject && storage.isUninstalledRelease(value))) {
      if (life.lastPut == 0 && storage.isOwner(key) && markedSeconds.isPresent()) {
        noteIfMarkedBeforeStart(markedSeconds.get(), row.main());
      }
      life.hidden = false;
      begin(key, row.main(), life, mark);
    } else if (mark.filter(known -> !known.isHidden()).isEmpty()) {
      life.begin = 0;
      life.leased = value.getLease() != 0;
      life.hidden = isObject && stamps.isEmpty() && !isNew;
      Kind kind =
          isNew ? Kind.CREATION : storage.holdsOnlyUserData(key) ? Kind.UPDATE : Kind.STATUS;
      life.lastWrite = kind == Kind.STATUS ? life.lastWrite : row.main();
      if (countsRoutine || !life.leased) {
        timeline.put(new Event(tracks.of(key, Optional.empty()), row.main(), kind, key, 0));
      }
    }
    life.lastPut = row.main();
  }

  private void noteIfMarkedBeforeStart(long markedSeconds, long revision) {
    if (start.isEmpty() || markedSeconds <= start().written().getEpochSecond()) {
      lastUnseenMark = revision;
    }
  }

  private void removed(ByteString key, long revision, Life life, Optional<Mark> mark)
      throws IOException {
    if (life.lastPut == 0 && storage.isOwner(key)) {
      lastUnseenMark = revision;
    }
    if (countsRoutine || !life.leased) {
      begin(key, revision, life, mark);
      if (life.begin < revision) {
        timeline.put(new Event(life.deletionTrack, revision, Kind.END, key, life.begin));
      }
    }
    life.lastPut = 0;
    life.lastWrite = 0;
    life.begin = 0;
    life.leased = false;
    life.hidden = false;
  }

  private void begin(ByteString key, long revision, Life life, Optional<Mark> mark)
      throws IOException {
    if (life.begin > 0) {
      return;
    }
    life.begin = mark.map(Mark::revision).orElse(revision);
    follow(key, life, 0, life.begin);
    long track = tracks.of(key, mark.map(Mark::owner));
    boolean guessed = mark.filter(Mark::isHidden).isPresent();
    // A guess must not cost an object its last change.
    long lastStateEnds = guessed && !storage.isOwner(key) ? revision : life.begin;
    boolean hidden = guessed || (life.hidden && mark.isEmpty());
    timeline.put(new Event(track, life.begin, Kind.BEGIN, key, lastStateEnds, 0, 0, hidden));
    if (life.lastWrite > 0 && life.lastWrite < life.begin) {
      timeline.put(new Event(track, life.lastWrite, Kind.LAST_WRITE, key, life.begin));
    }
    life.deletionTrack = track;
    life.deletionBegin = life.begin;
  }

  /** Records in a key's last deletion that it was created again, or deleted again. */
  private void follow(ByteString key, Life life, long creation, long deletion) throws IOException {
    Optional<Event> last =
        life.deletionBegin == 0
            ? Optional.empty()
            : timeline.deletion(life.deletionTrack, life.deletionBegin, key);
    if (last.isPresent()) {
      timeline.put(last.get().followedBy(Math.max(creation, last.get().recreated()), deletion));
    }
  }

  @Override
  public void close() throws IOException {
    lives.close();
  }
}
