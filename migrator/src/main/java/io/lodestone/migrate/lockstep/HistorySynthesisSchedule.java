package io.lodestone.migrate.lockstep;

import com.google.protobuf.ByteString;
import io.lodestone.migrate.lockstep.HistorySynthesisPlan.Deletion;
import io.lodestone.migrate.lockstep.HistorySynthesisPlan.Growth;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Decides which keys a {@link HistorySynthesizer} puts or deletes at each revision, in order. If a
 * key needs further puts between its first and its last one, they get consecutive revisions. So
 * many consecutive revisions have the same writes, and {@link PaddingWriter} can send them
 * concurrently. The further puts of a key begin where few other keys have such puts, but always
 * early enough to be complete before its last one. Confined to the replaying thread.
 */
final class HistorySynthesisSchedule {
  private static final long NEVER = Long.MAX_VALUE;

  /** The number of keys that are put repeatedly at the same time, unless more have to be. */
  private static final int AT_ONCE = 64;

  /** The number of keys that are deleted in a revision, unless more have to be. */
  private static final int DELETED_AT_ONCE = 500;

  private final Deque<Growth> arriving;
  private final Deque<Growth> creations;
  private final Deque<Deletion> deletions;
  private final PriorityQueue<Growth> waiting =
      new PriorityQueue<>(Comparator.comparingLong(Growth::latestStart));
  private final PriorityQueue<Running> running =
      new PriorityQueue<>(Comparator.comparingLong(Running::end));

  /**
   * A key that is put in every revision.
   *
   * @param end the revision after the last of them
   */
  private record Running(ByteString key, long end) {}

  /**
   * Consecutive revisions with the same writes.
   *
   * @param to the last of them
   * @param keys the keys that are put in each
   */
  record RevisionRange(long to, List<ByteString> keys) {}

  HistorySynthesisSchedule(HistorySynthesisPlan plan) {
    arriving = new ArrayDeque<>(plan.growths().stream().filter(key -> key.fillings() > 0).toList());
    creations =
        new ArrayDeque<>(
            plan.growths().stream()
                .filter(key -> key.create() > 0)
                .sorted(Comparator.comparingLong(Growth::create))
                .toList());
    deletions = new ArrayDeque<>(plan.deletions());
  }

  /** The first revision after {@code revision} that has writes of its own. */
  long nextOfItsOwn(long revision) {
    long creation = creations.isEmpty() ? NEVER : creations.getFirst().create();
    return deletions.isEmpty() ? creation : revision + 1;
  }

  /**
   * The revisions from {@code from} on that have the same writes, none of them after {@code limit}.
   */
  RevisionRange revisionRange(long from, long limit) {
    List<ByteString> keys = fillings(from);
    long to = limit;
    to = running.isEmpty() ? to : Math.min(to, running.peek().end() - 1);
    to = waiting.isEmpty() ? to : Math.min(to, waiting.peek().latestStart() - 1);
    return new RevisionRange(to, keys);
  }

  /** The keys that are put once more at {@code revision}. */
  List<ByteString> fillings(long revision) {
    while (!arriving.isEmpty() && arriving.getFirst().from() <= revision) {
      waiting.add(arriving.removeFirst());
    }
    while (!running.isEmpty() && running.peek().end() <= revision) {
      running.remove();
    }
    while (!waiting.isEmpty()
        && (waiting.peek().latestStart() <= revision || running.size() < AT_ONCE)) {
      Growth begun = waiting.remove();
      running.add(new Running(begun.key(), revision + begun.fillings()));
    }
    return running.stream().map(Running::key).toList();
  }

  /** The keys that are put for the first time at {@code revision}, and again later. */
  List<ByteString> creations(long revision) {
    List<ByteString> keys = new ArrayList<>();
    while (!creations.isEmpty() && creations.getFirst().create() == revision) {
      keys.add(creations.removeFirst().key());
    }
    return keys;
  }

  /** The keys that are deleted at {@code revision}. */
  List<ByteString> deletions(long revision) {
    List<ByteString> keys = new ArrayList<>();
    while (!deletions.isEmpty()
        && (keys.size() < DELETED_AT_ONCE || deletions.getFirst().deadline() == revision)) {
      keys.add(deletions.removeFirst().key());
    }
    return keys;
  }
}
