package io.lodestone.replica;

import io.lodestone.api.LeaseId;
import io.lodestone.mvcc.Durability;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.keyspace.AuthItems;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.follow.LogFeed;
import io.lodestone.repository.follow.LogStep;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Applies the steps of a backup log to an engine, as far as a {@link Pace} allows. {@link #read}
 * waits for the repository and {@link #apply} does not, so only the latter needs the caller's lock.
 * Changes are not synced to disk: after a power loss they are read again. Confined to one thread.
 */
@NullMarked
final class BackupReplay {
  private static final int MOST_BYTES = 1 << 20;
  private static final int MOST_ITEMS = 4000;

  /** Why {@link #apply} has returned. */
  enum Progress {
    /** More steps may be due. */
    MORE,
    /** The engine has everything that the feed has seen. */
    CAUGHT_UP,
    /** The pace holds the next step back. */
    HELD,
    /** The next step is due, but the log lacks revisions before it. */
    GAP
  }

  private final LogFeed feed;
  private final Engine engine;
  private final SourceFollower.Listener audience;
  private final Deque<LogStep> ready = new ArrayDeque<>();
  private final List<StreamItem> batch = new ArrayList<>();
  private boolean drained;

  /** Moves the feed to the engine's revision. The engine must have no partial revision. */
  BackupReplay(LogFeed feed, Engine engine, SourceFollower.Listener audience) throws IOException {
    this.feed = feed;
    this.engine = engine;
    this.audience = audience;
    feed.seek(engine.revision());
  }

  /**
   * Reads the next batch of steps, unless some still wait. A base, with all its leases, ends a
   * batch.
   */
  void read() throws IOException {
    drained = false;
    if (!ready.isEmpty()) {
      return;
    }
    long bytes = 0;
    long items = 0;
    while (bytes < MOST_BYTES && items < MOST_ITEMS) {
      Optional<LogStep> step = feed.next();
      if (step.isEmpty()) {
        drained = true;
        return;
      }
      ready.add(step.get());
      if (step.get().kind() == LogStep.Kind.GAP || step.get().kind() == LogStep.Kind.BASE_END) {
        return;
      }
      bytes += step.get().sizeBytes();
      items += step.get().items().size() + 1;
    }
  }

  /** Applies the steps that were read and are due. */
  Progress apply(Pace pace, Instant now) throws IOException {
    long revision = engine.revision();
    while (!ready.isEmpty()
        && !pace.stopsAt(revision)
        && !ready.element().at().isAfter(pace.horizon(now))) {
      if (ready.element().kind() == LogStep.Kind.GAP) {
        flush();
        return Progress.GAP;
      }
      LogStep step = ready.remove();
      take(step);
      revision = step.kind() == LogStep.Kind.PART ? revision : step.revision();
    }
    flush();
    if (!ready.isEmpty() || pace.stopsAt(revision)) {
      return Progress.HELD;
    }
    return drained ? Progress.CAUGHT_UP : Progress.MORE;
  }

  private void take(LogStep step) throws IOException {
    if (step.kind() == LogStep.Kind.PART) {
      flush();
      engine.followBeginning(step.items());
      return;
    }
    if (step.kind() == LogStep.Kind.BASE_END) {
      flush();
      batch.addAll(replacingSideState(step.items()));
    } else {
      batch.addAll(step.items());
    }
    batch.add(new Complete(step.revision(), step.at()));
  }

  /**
   * Adds the end of leases that the base lacks. Leaves out unchanged users, so logins stay valid.
   */
  private List<StreamItem> replacingSideState(List<StreamItem> items) {
    Set<StreamItem> users = items.stream().filter(AuthItems::isOne).collect(Collectors.toSet());
    boolean sameUsers = users.equals(Set.copyOf(engine.auth().sideState()));
    Set<LeaseId> gone = new HashSet<>(engine.leases().list());
    List<StreamItem> changes = new ArrayList<>();
    for (StreamItem item : items) {
      if (item instanceof LeaseState lease) {
        gone.remove(lease.id());
      }
      if (!(sameUsers && AuthItems.isOne(item))) {
        changes.add(item);
      }
    }
    gone.forEach(lease -> changes.add(new LeaseGone(lease)));
    return changes;
  }

  private void flush() throws IOException {
    if (batch.isEmpty()) {
      return;
    }
    Complete last = (Complete) batch.get(batch.size() - 1);
    engine.follow(List.copyOf(batch), Durability.BY_LOG);
    batch.clear();
    audience.reached(last.revision());
    audience.current(last.at());
  }

  /**
   * Applies what the lineage has after the engine's revision, up to its end or a gap. The engine is
   * left with whole revisions, also after a failure.
   */
  static void drain(
      Repository repository, Lineage lineage, Engine engine, SourceFollower.Listener audience)
      throws IOException {
    HistoryMatch.requireNoDifference(repository, lineage, engine);
    try (LogFeed feed = new LogFeed(repository, lineage)) {
      BackupReplay replay = new BackupReplay(feed, engine, audience);
      do {
        replay.read();
      } while (replay.apply(Pace.NEWEST, Instant.EPOCH) == Progress.MORE);
    } finally {
      engine.discardPartialRevision();
    }
  }
}
