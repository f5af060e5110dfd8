package io.lodestone.client.follow;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.revisions.StreamItem.SideState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Holds the polled state of a cluster until the stream can report it between two revisions: the
 * newest revision, the compact revision, changes of leases, and whether users or roles have
 * changed. {@link ClusterStatePoller} puts it in. Thread-safe.
 */
final class PolledClusterState {

  /** At {@code at} the cluster's newest revision was {@code revision}. */
  record Head(long revision, Instant at) {}

  /**
   * @param compacted the newest compact revision that may be emitted by now, -1 if none
   * @param leases lease items in the order they were seen
   */
  record Seen(long compacted, List<SideState> leases, Optional<Head> head, boolean authChanged) {}

  private final Object lock = new Object();

  @GuardedBy("lock")
  private long compacted = -1;

  /** The cluster's newest revision when {@link #compacted} was seen. */
  @GuardedBy("lock")
  private long compactedHead = -1;

  @GuardedBy("lock")
  private List<SideState> leases = new ArrayList<>();

  @GuardedBy("lock")
  private Optional<Head> head = Optional.empty();

  @GuardedBy("lock")
  private boolean authChanged;

  @GuardedBy("lock")
  private long epoch;

  private volatile boolean any;
  private volatile long markedNanos = System.nanoTime();

  boolean any() {
    return any;
  }

  /** Called by the watching thread when the stream has emitted its position. */
  void marked() {
    markedNanos = System.nanoTime();
  }

  Duration sinceMark() {
    return Duration.ofNanos(System.nanoTime() - markedNanos);
  }

  /**
   * Called by the watching thread when a base begins. Discards everything seen before, and returns
   * the new epoch.
   */
  long beginBase() {
    synchronized (lock) {
      leases = new ArrayList<>();
      compacted = -1;
      compactedHead = -1;
      head = Optional.empty();
      authChanged = false;
      return ++epoch;
    }
  }

  public long epoch() {
    synchronized (lock) {
      return epoch;
    }
  }

  long compacted() {
    synchronized (lock) {
      return compacted;
    }
  }

  /**
   * Called when the compact revision is {@code revision} and the cluster's newest revision is
   * {@code newest}. The stream reports the compaction only after {@code newest}, so that no earlier
   * state is compacted further than it was.
   */
  void compacted(long seenInEpoch, long revision, long newest) {
    synchronized (lock) {
      if (seenInEpoch == epoch) {
        compacted = Math.max(compacted, revision);
        compactedHead = newest;
        any = true;
      }
    }
  }

  /** Keeps {@code items} unless a base began since {@code seenInEpoch}. */
  void leases(long seenInEpoch, List<? extends SideState> items) {
    synchronized (lock) {
      if (seenInEpoch == epoch && !items.isEmpty()) {
        leases.addAll(items);
        any = true;
      }
    }
  }

  void head(Head seen) {
    synchronized (lock) {
      head = Optional.of(seen);
      any = true;
    }
  }

  void authChanged(long seenInEpoch) {
    synchronized (lock) {
      if (seenInEpoch == epoch) {
        authChanged = true;
        any = true;
      }
    }
  }

  /** Everything new since the last call that may follow revision {@code complete}. */
  Seen take(long complete) {
    synchronized (lock) {
      boolean waits = compactedHead > complete;
      Seen seen = new Seen(waits ? -1 : compacted, leases, head, authChanged);
      leases = new ArrayList<>();
      head = Optional.empty();
      authChanged = false;
      any = waits;
      return seen;
    }
  }
}
