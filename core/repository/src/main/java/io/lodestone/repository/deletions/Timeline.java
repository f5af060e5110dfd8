package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The writes and deletions of some keys, by revision. Spills to disk. Confined to one thread. */
final class Timeline implements AutoCloseable {
  static final long MEMORY_BYTES = 4 << 20;

  /** Later than any revision. */
  static final long END = Long.MAX_VALUE - 1;

  private static final List<Kind> KINDS = List.of(Kind.values());

  private final SpillingMap events;
  private final SpillingMap times;

  /** Successive events often share their revision. */
  private Optional<LogTime> lastAsked = Optional.empty();

  /** Within a revision, events come in this order. */
  enum Kind {
    /** A key's deletion begins. {@code other} is the revision that no longer has its last state. */
    BEGIN,
    /** A marked key is removed. {@code other} is the revision at which that began. */
    END,
    /** The last change of a key before its deletion, which begins at {@code other}. */
    LAST_WRITE,
    CREATION,
    UPDATE
  }

  /**
   * Something that happened to a key. The last four fields concern only the beginning of a
   * deletion. Each is a revision, or 0 if the timeline has none.
   *
   * @param deletedBefore where the deletion of the key's previous life began
   * @param possibleMark an update that may have begun it, which encryption at rest hides
   */
  record Event(
      long revision,
      Kind kind,
      ByteString key,
      long other,
      long created,
      long deletedBefore,
      long possibleMark,
      long recreated) {

    Event(long revision, Kind kind, ByteString key, long other) {
      this(revision, kind, key, other, 0, 0, 0, 0);
    }
  }

  interface EventVisitor {
    void event(Event event) throws IOException;
  }

  Timeline(Path spool) {
    this.events = new SpillingMap(spool, MEMORY_BYTES);
    this.times = new SpillingMap(spool, MEMORY_BYTES);
  }

  void put(Event event) throws IOException {
    events.put(
        place(event.revision, event.kind, event.key),
        Longs.encode(
            event.other, event.created, event.deletedBefore, event.possibleMark, event.recreated));
  }

  /** Records that a key whose deletion began in one revision was created again in another. */
  void recreated(ByteString key, long deleted, long created) throws IOException {
    ByteString place = place(deleted, Kind.BEGIN, key);
    ByteString others = events.get(place).orElseThrow().substring(0, 4 * Long.BYTES);
    events.put(place, others.concat(Longs.encode(created)));
  }

  void put(LogTime time) throws IOException {
    times.put(Longs.encode(time.revision()), time.encode());
  }

  /** The time of a revision that has an event. */
  LogTime timeOf(long revision) throws IOException {
    if (lastAsked.filter(time -> time.revision() == revision).isEmpty()) {
      EntryCursor next = times.entries(new KeyRange(Longs.encode(revision), Longs.encode(-1)));
      if (!next.next()) {
        throw new IllegalStateException("revision " + revision + " has no time");
      }
      lastAsked = Optional.of(LogTime.decode(next.value()));
    }
    return lastAsked.orElseThrow();
  }

  /** Visits the events with revisions in {@code [first, last]}. */
  void visit(long first, long last, EventVisitor visitor) throws IOException {
    KeyRange range = new KeyRange(Longs.encode(first), Longs.encode(last + 1));
    for (EntryCursor entry = events.entries(range); entry.next(); ) {
      long[] at = Longs.decode(entry.key(), 2);
      long[] more = Longs.decode(entry.value(), 5);
      Kind kind = KINDS.get((int) at[1]);
      ByteString key = ByteString.copyFrom(entry.key().substring(2 * Long.BYTES).toByteArray());
      visitor.event(new Event(at[0], kind, key, more[0], more[1], more[2], more[3], more[4]));
    }
  }

  /** Visits the deletions that begin in {@code [first, last]}. */
  void visitDeletions(long first, long last, EventVisitor visitor) throws IOException {
    visit(
        first,
        last,
        event -> {
          if (event.kind == Kind.BEGIN) {
            visitor.event(event);
          }
        });
  }

  private static ByteString place(long revision, Kind kind, ByteString key) {
    return ByteString.copyFrom(
        Longs.encode(revision, KINDS.indexOf(kind)).concat(key).toByteArray());
  }

  @Override
  public void close() throws IOException {
    try (times) {
      events.close();
    }
  }
}
