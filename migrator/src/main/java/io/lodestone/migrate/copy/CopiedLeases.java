package io.lodestone.migrate.copy;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.leases.LeaseKeepAlive;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Copies leases to the destination under the same ids, and keeps them alive as long as they exist
 * at the source. When a lease ends at the source, the source deletes its keys, and {@link KeyCopy}
 * deletes them at the destination too. The copied lease is then no longer renewed, and expires
 * without any keys. Confined to one thread; another thread sends the keepalives.
 */
final class CopiedLeases implements AutoCloseable {
  private static final long NONE = 0;
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final RetryingCalls calls;
  private final LeaseKeepAlive keeper;
  private final Set<LeaseId> kept = new HashSet<>();
  private long polledNanos = System.nanoTime();

  CopiedLeases(EtcdConnection source, EtcdConnection destination, RetryingCalls calls) {
    this.source = source;
    this.destination = destination;
    this.calls = calls;
    this.keeper = new LeaseKeepAlive(destination);
    keeper.start();
  }

  boolean inUse() {
    return !kept.isEmpty();
  }

  /**
   * The lease for a copied key: {@code lease} if it still exists at the source; otherwise none,
   * since its keys are about to be deleted.
   */
  long of(long lease) throws InterruptedException {
    LeaseId id = new LeaseId(lease);
    if (lease == NONE || kept.contains(id)) {
      return lease;
    }
    OptionalLong ttl = source.grantedTtlSeconds(id);
    if (ttl.isEmpty()) {
      return NONE;
    }
    LeaseGrantRequest grant =
        LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttl.getAsLong()).build();
    calls.insist(
        ErrorCode.LEASE_EXISTS, () -> destination.write(LeaseGrpc.getLeaseGrantMethod(), grant));
    kept.add(id);
    keeper.keep(id, ttl.getAsLong());
    return lease;
  }

  /**
   * Called regularly: stops renewing leases that no longer exist at the source. True if a lease of
   * the source has expired at the destination, and its keys with it.
   */
  boolean haveLapsed() throws InterruptedException {
    if (kept.isEmpty() || System.nanoTime() - polledNanos < POLL_NANOS) {
      return false;
    }
    polledNanos = System.nanoTime();
    Set<LeaseId> live = calls.insist(source::leases);
    boolean lapsed = false;
    for (LeaseId lease : Set.copyOf(kept)) {
      if (!live.contains(lease)) {
        keeper.drop(lease);
        kept.remove(lease);
      } else if (!keeper.keeps(lease)) {
        kept.remove(lease);
        lapsed = true;
      }
    }
    return lapsed;
  }

  @Override
  public void close() {
    keeper.close();
  }
}
