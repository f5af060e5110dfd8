package io.lodestone.repository.deletions;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.lodestone.repository.deletions.Timeline.Event;
import io.lodestone.repository.deletions.Timeline.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which deletions of a {@link Timeline} belong together. Used once.
 *
 * <p>A burst lasts while the keys of a group become fewer. It ends after {@link #PAUSE} without a
 * new low, after {@link #PAUSE_WITH_WRITES} if keys were written meanwhile, and when enough keys
 * were created. It also ends when as many of the keys that go next were written as it has taken:
 *
 * <pre>{@code
 * delete a, update b, delete b, delete c      two bursts; a was deleted on purpose
 * delete a, delete b, update c, delete c      one burst; c comes back with its update
 * }</pre>
 */
final class Bursts {
  static final Duration PAUSE = Duration.ofSeconds(30);
  private static final Duration PAUSE_WITH_WRITES = Duration.ofSeconds(10);

  /** So many creations in a row show that normal work has resumed. */
  private static final long MOST_CREATIONS = DeletionRule.DEFAULT.atLeast();

  /** So many keys without a hesitation are a step of their own. */
  static final int STEP_KEYS = 5;

  /** A tool rarely waits this long between two deletions. */
  private static final Duration HESITATION = Duration.ofSeconds(5);

  /** Bounds the open bursts, the newest ones, the largest of the older ones, and routine keys. */
  private static final int MOST_KEPT = 10_000;

  private final Timeline timeline;
  private final DeletionScope scope;
  private final Grouping grouping;

  /** The namespaces and CRDs whose deletion began in each revision. */
  private final SetMultimap<Long, ByteString> ownerMarks = HashMultimap.create();

  /** The least recently used first. */
  private final Map<KeyGroup, Open> open = new LinkedHashMap<>(16, 0.75f, true);

  private final List<Burst> found = new ArrayList<>();

  /** Which deletions can count as one. The mark of a namespace or CRD begins a new one. */
  enum Grouping {
    /** All in the revisions that an undo names, even those of pods and of keys with a lease. */
    NAMED,
    /** Any of the scope. */
    INCIDENTS,
    /** The same, for a person's choice: a hesitation ends a step of several keys. */
    STEPS,
    /** Steps within one namespace, one type, or one top-level folder of other keys. */
    STEPS_BY_GROUP,
    /** Those of each {@link KeyGroup}, so that a key is in several. No mark ends that of all. */
    CLUSTER
  }

  private static final class Open {
    final Burst burst;

    /** Keys that came and went after the low point. They count only if the burst goes on. */
    final List<Event> routine = new ArrayList<>();

    LogTime active;
    long missing;
    long mostMissing;
    long unwritten;
    long creations;
    long step;
    boolean written;

    Open(Burst burst) {
      this.burst = burst;
      this.active = burst.start;
    }
  }

  Bursts(Timeline timeline, DeletionScope scope, Grouping grouping) {
    this.timeline = timeline;
    this.scope = scope;
    this.grouping = grouping;
  }

  /** Returns the bursts that begin in a revision or later, the oldest first. */
  List<Burst> from(long revision) throws IOException {
    timeline.visitDeletions(
        revision,
        Timeline.END,
        event -> {
          if (scope.storage().isOwner(event.key())) {
            ownerMarks.put(event.revision(), event.key());
          }
        });
    timeline.visit(revision, Timeline.END, this::take);
    open.values().forEach(one -> found.add(one.burst));
    found.sort(Comparator.comparingLong(burst -> burst.first));
    return found;
  }

  private void take(Event event) throws IOException {
    for (KeyGroup group : groupsOf(event)) {
      Open current = open.get(group);
      if (event.kind() == Kind.BEGIN && (current == null || endsBefore(current, event))) {
        close(group);
        current =
            new Open(new Burst(scope, group, event.revision(), timeline.timeOf(event.revision())));
        open.put(group, current);
      }
      if (current != null) {
        add(current, event);
      }
    }
    while (open.size() > MOST_KEPT) {
      close(open.keySet().iterator().next());
    }
  }

  private List<KeyGroup> groupsOf(Event event) {
    return switch (grouping) {
      case NAMED, INCIDENTS, STEPS -> List.of(KeyGroup.ALL);
      case CLUSTER -> scope.storage().groups(event.key());
      case STEPS_BY_GROUP -> {
        long began = event.kind() == Kind.END ? event.other() : event.revision();
        yield List.of(scope.storage().listedUnder(event.key(), ownerMarks.get(began)));
      }
    };
  }

  private boolean endsBefore(Open current, Event deletion) throws IOException {
    Burst burst = current.burst;
    if (deletion.revision() == burst.last) {
      return false;
    }
    if (Math.min(current.missing, current.unwritten) <= 0
        || current.creations >= MOST_CREATIONS
        || current.routine.size() >= MOST_KEPT) {
      return true;
    }
    if (ownerMarks.containsKey(deletion.revision())
        && !ownerMarks.containsKey(burst.first)
        && !(grouping == Grouping.CLUSTER && burst.group.equals(KeyGroup.ALL))) {
      return true;
    }
    Duration pause = timeline.timeOf(deletion.revision()).since(current.active);
    if (pause.compareTo(HESITATION) >= 0) {
      boolean isInSteps = grouping == Grouping.STEPS || grouping == Grouping.STEPS_BY_GROUP;
      if (isInSteps && current.step >= STEP_KEYS) {
        return true;
      }
      current.step = 0;
    }
    return pause.compareTo(current.written ? PAUSE_WITH_WRITES : PAUSE) >= 0;
  }

  private void add(Open current, Event event) throws IOException {
    Burst burst = current.burst;
    switch (event.kind()) {
      case BEGIN -> deleted(current, event);
      case END -> {
        if (event.other() >= burst.first) {
          resume(current, event); // The next step may have waited for this object's finalizers.
        }
      }
      case LAST_WRITE -> {
        Duration left = timeline.timeOf(event.other()).since(timeline.timeOf(event.revision()));
        current.unwritten -= left.compareTo(PAUSE) < 0 ? 1 : 0;
      }
      case CREATION -> {
        burst.fallen -= event.revision() == burst.last ? 1 : 0;
        current.missing -= current.missing > 0 ? 1 : 0;
        current.creations++;
        current.written = true;
      }
      case UPDATE -> current.written = true;
    }
  }

  private void deleted(Open current, Event event) throws IOException {
    current.step++;
    current.unwritten++;
    current.creations = 0;
    if (++current.missing > current.mostMissing) {
      current.mostMissing = current.missing;
      current.burst.fallen = current.missing;
      resume(current, event);
    } else if (event.created() >= current.burst.first) {
      current.routine.add(event);
      return;
    }
    LogTime time = timeline.timeOf(event.revision());
    current.routine.forEach(earlier -> current.burst.add(earlier, time));
    current.routine.clear();
    current.burst.add(event, time);
  }

  private void resume(Open current, Event event) throws IOException {
    current.active = timeline.timeOf(event.revision());
    current.written = false;
  }

  private void close(KeyGroup group) {
    Optional.ofNullable(open.remove(group)).ifPresent(one -> found.add(one.burst));
    if (found.size() >= 3 * MOST_KEPT) {
      found.sort(Comparator.comparingLong(burst -> burst.first));
      List<Burst> older = found.subList(0, 2 * MOST_KEPT);
      older.sort(Comparator.comparing(Burst::hasOwner).thenComparingLong(burst -> burst.keys));
      older.subList(0, MOST_KEPT).clear();
    }
  }
}
