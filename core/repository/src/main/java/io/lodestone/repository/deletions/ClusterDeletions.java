package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.deletions.Timeline.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the mass deletions among the bursts of a whole cluster, and the point before each. Confined
 * to one thread.
 */
final class ClusterDeletions {
  private static final ObjectStorage STORAGE = ObjectStorage.DEFAULT;

  /** Keys that are back this soon were replaced, and the alarm would not have noticed. */
  private static final Duration AT_ONCE = Duration.ofSeconds(1);

  private final DeletionWindow window;
  private final List<Burst> bursts;

  /**
   * Where a mass deletion began.
   *
   * @param own the mass deletion itself
   * @param widest that with whatever else was deleted right before it
   * @param losesWrites whether keys were written between the two starts
   */
  record Start(MassDeletion mass, Burst own, Burst widest, boolean losesWrites) {}

  ClusterDeletions(DeletionWindow window) throws IOException {
    this.window = window;
    this.bursts = window.burstsFrom(0);
  }

  /** Finds the last burst of the group that an alarm names. */
  Optional<Start> startOf(MassDeletion mass) throws IOException {
    List<Burst> own = bursts.stream().filter(burst -> burst.group.equals(mass.group())).toList();
    return own.isEmpty() ? Optional.empty() : Optional.of(startOf(mass, own.get(own.size() - 1)));
  }

  /** Whether the window has so much time before any of its deletions. */
  boolean hasLeadUpToAny(Duration margin) {
    return bursts.stream().anyMatch(burst -> window.writer.hasLeadUpTo(burst, margin));
  }

  /** Returns the last mass deletions, the oldest first. Those that overlap are one. */
  List<Start> last(int most, DeletionRule rule) throws IOException {
    List<Map<MassDeletion, Burst>> incidents = meeting(rule);
    List<Start> starts = new ArrayList<>();
    for (var incident : incidents.subList(Math.max(0, incidents.size() - most), incidents.size())) {
      MassDeletion mass = MassDeletion.naming(incident.keySet()).orElseThrow();
      Burst own = Objects.requireNonNull(incident.get(mass));
      for (Burst other : incident.values()) {
        if (other.first < own.first && !other.group.equals(KeyGroup.ALL)) {
          own = window.between(other.first, own.last).orElseThrow();
        }
      }
      starts.add(startOf(mass, own));
    }
    return starts;
  }

  /** Adds what was deleted right before, unless that is a few keys amid as many writes. */
  private Start startOf(MassDeletion mass, Burst own) throws IOException {
    for (Burst all : bursts) {
      if (all.group.equals(KeyGroup.ALL) && all.first < own.first && all.last >= own.first) {
        AtomicLong writes = new AtomicLong();
        window.timeline.visit(
            all.first,
            own.first - 1,
            event ->
                writes.addAndGet(
                    event.kind() == Kind.CREATION || event.kind() == Kind.UPDATE ? 1 : 0));
        long keys = window.between(all.first, own.first - 1).orElseThrow().keys;
        if (keys > writes.get() || keys >= Bursts.STEP_KEYS) {
          return new Start(mass, own, all, writes.get() > 0);
        }
      }
    }
    return new Start(mass, own, own, /* losesWrites= */ false);
  }

  /** The bursts that meet a rule, in sets that overlap; the oldest first. */
  private List<Map<MassDeletion, Burst>> meeting(DeletionRule rule) throws IOException {
    List<Burst> large = new ArrayList<>();
    for (Burst burst : bursts) {
      boolean isLarge = burst.fallen >= rule.fewest(burst.group);
      if (isOfNamespace(burst)) {
        // An encrypted namespace that waits for its finalizers shows no deletion of its own.
        isLarge =
            burst.hasOwner()
                || (isLarge && !window.writer.owners.possibleMarks(burst.first).isEmpty());
      }
      if (isLarge && !wasReplaced(burst)) {
        large.add(burst);
      }
    }
    Set<KeyGroup> withLeases = new HashSet<>();
    Map<Burst, Long> sizes =
        sizesBefore(large.stream().filter(burst -> !isOfNamespace(burst)).toList(), withLeases);
    List<Map<MassDeletion, Burst>> found = new ArrayList<>();
    long end = 0;
    for (Burst burst : large) {
      long of = sizes.getOrDefault(burst, 0L);
      long keys = burst.fallen;
      if (withLeases.contains(burst.group) && rule.isMass(burst.group, keys, of)) {
        keys = Math.min(keys, window.countWanted(burst));
      }
      if (isOfNamespace(burst) || rule.isMass(burst.group, keys, of)) {
        if (burst.first > end) {
          found.add(new LinkedHashMap<>());
        }
        found.get(found.size() - 1).put(new MassDeletion(burst.group, burst.last, keys, of), burst);
        end = Math.max(end, burst.last);
      }
    }
    return found;
  }

  private static boolean isOfNamespace(Burst burst) {
    return burst.group.kind() == KeyGroup.Kind.NAMESPACE;
  }

  private boolean wasReplaced(Burst burst) throws IOException {
    return burst.wasUndoneBefore(Timeline.END)
        && window.timeline.timeOf(burst.firstRecreation).since(burst.end).compareTo(AT_ONCE) < 0;
  }

  /**
   * Counts the keys of each burst's group before it. Reads the keys once, before the first burst,
   * and follows the timeline from there.
   *
   * @param withLeases receives the groups that had a key with a lease
   */
  private Map<Burst, Long> sizesBefore(List<Burst> chosen, Set<KeyGroup> withLeases)
      throws IOException {
    Map<Burst, Long> before = new HashMap<>();
    if (chosen.isEmpty()) {
      return before;
    }
    Map<KeyGroup, Long> sizes = new HashMap<>();
    chosen.forEach(burst -> sizes.put(burst.group, 0L));
    ByteString kept = window.log.index().newest().orElseThrow().prefix();
    long first = chosen.get(0).first;
    window
        .log
        .contents()
        .at(first - 1)
        .sorted(
            KeyRange.prefix(kept),
            row -> KeyValue.newBuilder().setKey(row.getKey()).setLease(row.getLease()).build(),
            row -> {
              List<KeyGroup> groups = STORAGE.groups(row.getKey());
              grow(sizes, groups.isEmpty() ? List.of(KeyGroup.ALL) : groups, 1);
              if (row.getLease() != 0) {
                groups.stream().filter(sizes::containsKey).forEach(withLeases::add);
              }
            });
    Deque<Burst> left = new ArrayDeque<>(chosen);
    window.timeline.visit(
        first,
        chosen.get(chosen.size() - 1).first,
        event -> {
          while (!left.isEmpty() && left.getFirst().first <= event.revision()) {
            before.put(left.getFirst(), sizes.getOrDefault(left.removeFirst().group, 0L));
          }
          if (event.kind() == Kind.BEGIN || event.kind() == Kind.CREATION) {
            grow(sizes, STORAGE.groups(event.key()), event.kind() == Kind.BEGIN ? -1 : 1);
          }
        });
    return before;
  }

  private static void grow(Map<KeyGroup, Long> sizes, List<KeyGroup> groups, int keys) {
    groups.forEach(group -> sizes.computeIfPresent(group, (any, size) -> size + keys));
  }
}
