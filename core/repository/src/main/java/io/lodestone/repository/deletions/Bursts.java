package io.lodestone.repository.deletions;

import io.lodestone.repository.deletions.Timeline.Event;
import io.lodestone.repository.deletions.Timeline.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which deletions of a {@link Timeline} belong together. Confined to one thread.
 *
 * <p>A burst lasts while the keys of a track become fewer. It ends after {@link #PAUSE} without a
 * new low, after {@link #PAUSE_WITH_WRITES} if keys were written meanwhile, and when enough keys
 * were created. The {@link Grouping} may end it sooner. Within a burst, the deletion starts where
 * most of the deleted keys were intact:
 *
 * <pre>{@code
 * delete a, update b, delete b, delete c      starts before b; a was deleted on purpose
 * delete a, delete b, update c, delete c      starts before a; c comes back with its update
 * }</pre>
 */
final class Bursts {
  static final Duration PAUSE = Duration.ofSeconds(30);
  static final Duration PAUSE_WITH_WRITES = Duration.ofSeconds(10);

  /** So many creations in a row show that normal work has resumed. */
  private static final long MOST_CREATIONS = DeletionRule.DEFAULT.atLeast();

  /** So many keys without a hesitation are a step of their own. */
  static final int STEP_KEYS = 5;

  /** A tool rarely waits this long between two deletions. */
  private static final Duration HESITATION = Duration.ofSeconds(5);

  private final Timeline timeline;
  private final Grouping grouping;

  /** The tracks and revisions in which a namespace or CRD is marked. */
  private final Set<List<Long>> ownerMarks = new HashSet<>();

  private final List<Burst> found = new ArrayList<>();
  private Optional<Open> open = Optional.empty();

  /**
   * The deletions of a track that begin in revisions {@code [first, last]}.
   *
   * @param lowest the revision that left the fewest keys; later deletions may be routine
   */
  record Burst(long track, long first, long last, long lowest, long deletions) {}

  /** How readily deletions count as one. */
  enum Grouping {
    /** All in the revisions that an undo names, even those of pods and of keys with a lease. */
    NAMED,
    /**
     * For a person's choice. Like {@link #INCIDENTS}, and a hesitation ends a step of several keys.
     */
    STEPS,
    /** The mark of a namespace or CRD begins a deletion of its own. */
    INCIDENTS,
    /** For a whole cluster, which loses every write after the start. */
    CLUSTER
  }

  private static final class Open {
    final long track;
    final long first;
    long last;
    long lowest;
    long deletions;
    long missing;
    long mostMissing;
    long active;
    long creations;
    long step;
    boolean written;

    Open(Event first) {
      this.track = first.track();
      this.first = first.revision();
    }
  }

  private Bursts(Timeline timeline, Grouping grouping) {
    this.timeline = timeline;
    this.grouping = grouping;
  }

  /** Returns the bursts from a revision on, by track, the oldest first. */
  static List<Burst> of(Timeline timeline, ObjectStorage storage, Grouping grouping, long from)
      throws IOException {
    Bursts bursts = new Bursts(timeline, grouping);
    timeline.visitAll(
        event -> {
          if (event.kind() == Kind.BEGIN && storage.isOwner(event.key())) {
            bursts.ownerMarks.add(List.of(event.track(), event.revision()));
          }
        });
    timeline.visitAll(
        event -> {
          if (event.revision() >= from) {
            bursts.take(event);
          }
        });
    bursts.close();
    return bursts.found;
  }

  private void take(Event event) throws IOException {
    if (open.isPresent() && endsBefore(open.get(), event)) {
      close();
    }
    if (open.isEmpty() && event.kind() == Kind.BEGIN) {
      open = Optional.of(new Open(event));
    }
    open.ifPresent(burst -> add(burst, event));
  }

  private boolean endsBefore(Open burst, Event event) throws IOException {
    if (burst.track != event.track() || burst.missing <= 0 || burst.creations >= MOST_CREATIONS) {
      return true;
    }
    if (event.kind() != Kind.BEGIN || event.revision() == burst.last) {
      return false;
    }
    if (grouping != Grouping.CLUSTER
        && ownerMarks.contains(List.of(burst.track, event.revision()))
        && !ownerMarks.contains(List.of(burst.track, burst.first))) {
      return true;
    }
    Duration pause = timeline.timeOf(event.revision()).since(timeline.timeOf(burst.active));
    if (pause.compareTo(HESITATION) >= 0) {
      if (grouping == Grouping.STEPS && burst.step >= STEP_KEYS) {
        return true;
      }
      burst.step = 0;
    }
    return pause.compareTo(burst.written ? PAUSE_WITH_WRITES : PAUSE) >= 0;
  }

  private static void add(Open burst, Event event) {
    switch (event.kind()) {
      case BEGIN -> {
        burst.last = event.revision();
        burst.deletions++;
        burst.step++;
        burst.creations = 0;
        if (++burst.missing > burst.mostMissing) {
          burst.mostMissing = burst.missing;
          burst.lowest = event.revision();
          resume(burst, event);
        }
      }
      case END -> {
        if (event.other() >= burst.first) {
          resume(burst, event); // The next step may have waited for this object's finalizers.
        }
      }
      case CREATION -> {
        burst.missing--;
        burst.creations++;
        burst.written = true;
      }
      case UPDATE, STATUS -> burst.written = true;
      case LAST_WRITE -> {}
    }
  }

  private static void resume(Open burst, Event event) {
    burst.active = event.revision();
    burst.written = false;
  }

  private void close() {
    open.map(one -> new Burst(one.track, one.first, one.last, one.lowest, one.deletions))
        .ifPresent(found::add);
    open = Optional.empty();
  }

  /**
   * Splits a burst where the most keys were intact; among equal places, at the latest. Returns the
   * deletion from there on, and then what came before it, if anything did.
   */
  static List<Burst> split(Burst burst, Timeline timeline, Grouping grouping) throws IOException {
    StartSearch search = new StartSearch(burst, grouping);
    timeline.visit(burst.track, burst.first, burst.lowest, search);
    Burst later =
        new Burst(
            burst.track, search.start, burst.last, burst.lowest, burst.deletions - search.earlier);
    return search.earlier == 0
        ? List.of(later)
        : List.of(
            later,
            new Burst(
                burst.track, burst.first, search.earlierLast, search.earlierLast, search.earlier));
  }

  private static final class StartSearch implements Timeline.EventVisitor {
    private final Burst burst;
    private final Grouping grouping;
    private long intact;
    private long mostIntact;
    private long seen;
    private long lastSeen;

    long start;
    long earlier;
    long earlierLast;

    StartSearch(Burst burst, Grouping grouping) {
      this.burst = burst;
      this.grouping = grouping;
      this.start = burst.first;
    }

    @Override
    public void event(Event event) {
      if (event.kind() != Kind.BEGIN) {
        intact += isLostWrite(event) ? 1 : 0;
        return;
      }
      if (event.revision() > lastSeen && intact >= mostIntact) {
        mostIntact = intact;
        start = event.revision();
        earlier = seen;
        earlierLast = lastSeen;
      }
      intact -= event.isLastUpTo(burst.last) ? 1 : 0;
      seen++;
      lastSeen = event.revision();
    }

    private boolean isLostWrite(Event event) {
      return grouping != Grouping.CLUSTER
          ? event.kind() == Kind.LAST_WRITE && event.other() <= burst.last
          : event.kind() != Kind.LAST_WRITE && event.kind() != Kind.END;
    }
  }
}
