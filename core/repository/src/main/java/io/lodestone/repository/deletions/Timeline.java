package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The writes and deletions of some keys, sorted by track and revision. The keys of a track can be
 * deleted together. Spills to disk. Confined to one thread.
 */
final class Timeline implements AutoCloseable {
  static final long MEMORY_BYTES = 4 << 20;

  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final int PLACE_BYTES = 3 * Long.BYTES;

  private final SpillingMap events;
  private final SpillingMap times;

  /** Within a revision, events come in this order. */
  enum Kind {
    /** A key's deletion begins. {@code other} is the revision that no longer has its last state. */
    BEGIN,
    /** A marked key is removed. {@code other} is the revision at which that began. */
    END,
    /** The last change of a key before its deletion, which begins at {@code other}. */
    LAST_WRITE,
    CREATION,
    UPDATE,
    /** An update that may only report the status of a Kubernetes object. */
    STATUS
  }

  /**
   * Something that happened to a key. The last three fields concern only the beginning of a
   * deletion.
   *
   * @param recreated the revision that created the key again, or 0
   * @param deletedAgain the revision at which its next deletion began, or 0
   * @param hidden whether encryption at rest hides if the deletion began earlier or later
   */
  record Event(
      long track,
      long revision,
      Kind kind,
      ByteString key,
      long other,
      long recreated,
      long deletedAgain,
      boolean hidden) {

    Event(long track, long revision, Kind kind, ByteString key, long other) {
      this(track, revision, kind, key, other, 0, 0, false);
    }

    Event followedBy(long creation, long deletion) {
      return new Event(track, revision, kind, key, other, creation, deletion, hidden);
    }

    /** Whether this deletion is the key's last one up to a revision. */
    boolean isLastUpTo(long last) {
      return deletedAgain == 0 || deletedAgain > last;
    }
  }

  @FunctionalInterface
  interface EventVisitor {
    void event(Event event) throws IOException;
  }

  Timeline(Path spool) {
    this.events = new SpillingMap(spool, MEMORY_BYTES);
    this.times = new SpillingMap(spool, MEMORY_BYTES);
  }

  void put(Event event) throws IOException {
    events.put(
        place(event.track, event.revision, event.kind, event.key),
        Longs.encode(event.other, event.recreated, event.deletedAgain, event.hidden ? 1 : 0));
  }

  Optional<Event> deletion(long track, long revision, ByteString key) throws IOException {
    ByteString place = place(track, revision, Kind.BEGIN, key);
    return events.get(place).map(value -> decode(place, value));
  }

  void put(LogTime time) throws IOException {
    times.put(Longs.encode(time.revision()), time.encode());
  }

  /** The time of a revision that has an event. */
  LogTime timeOf(long revision) throws IOException {
    EntryCursor next = times.entries(new KeyRange(Longs.encode(revision), Longs.encode(-1)));
    if (!next.next()) {
      throw new IllegalStateException("revision " + revision + " has no time");
    }
    return LogTime.decode(next.value());
  }

  /** Visits the events of a track with revisions in {@code [first, last]}. */
  void visit(long track, long first, long last, EventVisitor visitor) throws IOException {
    visit(new KeyRange(Longs.encode(track, first), Longs.encode(track, last + 1)), visitor);
  }

  void visitAll(EventVisitor visitor) throws IOException {
    visit(KeyRange.all(), visitor);
  }

  private void visit(KeyRange range, EventVisitor visitor) throws IOException {
    for (EntryCursor entry = events.entries(range); entry.next(); ) {
      visitor.event(decode(entry.key(), entry.value()));
    }
  }

  private static ByteString place(long track, long revision, Kind kind, ByteString key) {
    return ByteString.copyFrom(
        Longs.encode(track, revision, KINDS.indexOf(kind)).concat(key).toByteArray());
  }

  private static Event decode(ByteString place, ByteString value) {
    return new Event(
        Longs.get(place, 0),
        Longs.get(place, 1),
        KINDS.get((int) Longs.get(place, 2)),
        place.substring(PLACE_BYTES),
        Longs.get(value, 0),
        Longs.get(value, 1),
        Longs.get(value, 2),
        Longs.get(value, 3) == 1);
  }

  @Override
  public void close() throws IOException {
    try (times) {
      events.close();
    }
  }
}
