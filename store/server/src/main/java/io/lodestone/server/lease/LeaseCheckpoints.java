package io.lodestone.server.lease;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.LeaseCheckpoint;
import io.lodestone.api.etcdserverpb.LeaseCheckpointRequest;
import io.lodestone.mvcc.Leases;
import io.lodestone.mvcc.lease.RemainingTtl;
import io.lodestone.ports.call.CallStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes checkpoints of the leases' remaining TTLs, so that leases do not get their full TTL
 * again after a restart ({@code --experimental-enable-lease-checkpoint-persist}). As in etcd, a
 * lease gets a checkpoint whenever a restart would add more than five minutes to its TTL. A renewal
 * removes the checkpoint. {@link #tick} is called by one timer thread.
 */
public final class LeaseCheckpoints {
  /** How often to check. */
  public static final Duration TICK = Duration.ofSeconds(5);

  /** How much a restart may add to the TTL of a lease. */
  static final Duration DRIFT = Duration.ofMinutes(5);

  private static final Logger log = LoggerFactory.getLogger(LeaseCheckpoints.class);
  private static final int MOST_AT_ONCE = 1000;

  private final Leases leases;
  private final Function<InternalRaftRequest.Builder, CompletableFuture<?>> proposals;
  private final AtomicBoolean underWay = new AtomicBoolean();

  /** {@code proposals} commits in the name of the server itself. */
  public LeaseCheckpoints(
      Leases leases, Function<InternalRaftRequest.Builder, CompletableFuture<?>> proposals) {
    this.leases = leases;
    this.proposals = proposals;
  }

  /**
   * Proposes checkpoints for a thousand leases at most. The next call continues with the others.
   */
  public void tick() {
    List<RemainingTtl> due = leases.forgettable(DRIFT, MOST_AT_ONCE);
    if (due.isEmpty() || underWay.getAndSet(true)) {
      return;
    }
    var unused =
        propose(due)
            .whenComplete(
                (response, failure) -> {
                  underWay.set(false);
                  if (failure != null) {
                    log.atWarn()
                        .addKeyValue("why", CallStatus.of(failure))
                        .log("cannot checkpoint the remaining TTL of leases");
                  }
                });
  }

  /**
   * Removes the checkpoint of a lease that is about to be renewed. Completes at once if there is
   * none.
   */
  CompletableFuture<?> clear(LeaseId id) {
    return leases.isCheckpointed(id)
        ? propose(List.of(new RemainingTtl(id, 0)))
        : CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<?> propose(List<RemainingTtl> remainders) {
    LeaseCheckpointRequest.Builder notes = LeaseCheckpointRequest.newBuilder();
    for (RemainingTtl remainder : remainders) {
      notes.addCheckpoints(
          LeaseCheckpoint.newBuilder()
              .setID(remainder.id().value())
              .setRemainingTTL(remainder.seconds()));
    }
    return proposals.apply(InternalRaftRequest.newBuilder().setLeaseCheckpoint(notes));
  }
}
