package io.lodestone.server.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.concurrent.Threads;
import io.lodestone.raft.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Holds the members that count for the quorum. These are the members of the newest committed Raft
 * configuration, which follows the cluster's list of members a moment later (see {@link
 * Reconfiguration}). Callers can wait until the configuration has changed. Thread-safe.
 */
public final class CommittedConfiguration {
  private record Waiting(Predicate<Set<Peer>> until, CompletableFuture<Void> done) {}

  @GuardedBy("this")
  private final List<Waiting> waiting = new ArrayList<>();

  private volatile Set<Peer> peers = Set.of();

  /** Sets the configuration that was known before, unless a newer one is known by now. */
  public void begin(List<Peer> known) {
    synchronized (this) {
      if (peers.isEmpty()) {
        peers = Set.copyOf(known);
      }
    }
  }

  /** Sets a newly committed configuration. Returns whether it differs from the one before. */
  public boolean set(List<Peer> agreed) {
    Set<Peer> now = Set.copyOf(agreed);
    List<Waiting> over;
    synchronized (this) {
      if (now.equals(peers)) {
        return false;
      }
      peers = now;
      over = waiting.stream().filter(one -> one.until().test(now)).toList();
      waiting.removeAll(over);
    }
    over.forEach(one -> one.done().complete(null));
    return true;
  }

  /** Whether the member belongs to the configuration, as a voter or as a learner. */
  public boolean has(long id) {
    return peers.stream().anyMatch(peer -> peer.id() == id);
  }

  /** Completes once the member votes; fails with TIMEOUT if it does not within {@code time}. */
  public CompletableFuture<Void> untilVotes(long id, Duration time) {
    return until(
        agreed -> agreed.stream().anyMatch(peer -> peer.id() == id && !peer.learns()), time);
  }

  /**
   * Completes once the member no longer belongs to the configuration; fails with TIMEOUT as {@link
   * #untilVotes}.
   */
  public CompletableFuture<Void> untilRemoved(long id, Duration time) {
    return until(agreed -> agreed.stream().noneMatch(peer -> peer.id() == id), time);
  }

  private CompletableFuture<Void> until(Predicate<Set<Peer>> condition, Duration time) {
    Waiting one = new Waiting(condition, new CompletableFuture<>());
    synchronized (this) {
      if (condition.test(peers)) {
        return CompletableFuture.completedFuture(null);
      }
      waiting.add(one);
    }
    CompletableFuture.delayedExecutor(
            time.toNanos(),
            TimeUnit.NANOSECONDS,
            task -> Threads.daemon("configuration-timeout", task).start())
        .execute(() -> giveUp(one));
    return one.done();
  }

  private void giveUp(Waiting one) {
    synchronized (this) {
      waiting.remove(one);
    }
    one.done().completeExceptionally(new StoreException(ErrorCode.TIMEOUT));
  }
}
