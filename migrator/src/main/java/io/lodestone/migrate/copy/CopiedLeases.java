package io.lodestone.migrate.copy;

import com.google.common.collect.Sets;
import io.lodestone.api.LeaseId;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.LeaseReader;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.cluster.LeaseBatch;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.leases.LeaseKeepAlive;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Copies leases to the destination under the same ids, and keeps them alive as long as they exist
 * at the source. When a lease ends at the source, the source deletes its keys, and {@link KeyCopy}
 * deletes them at the destination too. The copied lease is then no longer renewed, and expires
 * without any keys. Confined to one thread; another thread sends the keepalives.
 */
final class CopiedLeases implements AutoCloseable {
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final RetryingCalls calls;
  private final LeaseKeepAlive keeper;
  private final Set<LeaseId> kept = new HashSet<>();

  /** Kept leases that the destination has lost. They must be granted again. */
  private final Set<LeaseId> lost = new HashSet<>();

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
   * Keeps alive the lease of a key that an earlier run has copied. The first renewal shows whether
   * the destination still has it. False if it is known not to.
   */
  boolean adopt(LeaseId lease) {
    if (!lost.contains(lease) && kept.add(lease)) {
      keeper.keep(lease);
    }
    return kept.contains(lease);
  }

  /**
   * Grants these leases at the destination, and keeps them alive. Returns those that the source no
   * longer has.
   */
  Set<LeaseId> copy(Set<LeaseId> leases) throws InterruptedException {
    Set<LeaseId> missing = Set.copyOf(Sets.difference(leases, kept));
    Map<LeaseId, Long> ttls = new LeaseReader(source).grantedTtls(missing);
    LeaseCalls grants = new LeaseCalls(destination);
    LeaseBatch.forEach(
        ttls.keySet(),
        lease -> {
          long ttl = Objects.requireNonNull(ttls.get(lease));
          if (grants.grant(lease, ttl, calls)) {
            keeper.keepGranted(lease, ttl);
          } else {
            keeper.keep(lease, ttl);
          }
        });
    kept.addAll(ttls.keySet());
    lost.removeAll(missing);
    return Sets.difference(missing, ttls.keySet());
  }

  /**
   * Waits until the leases that are due were renewed, so that they outlast this run. False if one
   * of them has expired at the destination.
   */
  boolean awaitRenewals() throws InterruptedException {
    keeper.awaitRenewals(calls.timeout());
    return !noteLost();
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
    List<LeaseId> ended = List.copyOf(Sets.difference(kept, live));
    ended.forEach(keeper::drop);
    ended.forEach(kept::remove);
    lost.retainAll(live);
    return noteLost();
  }

  private boolean noteLost() {
    kept.stream().filter(lease -> !keeper.keeps(lease)).forEach(lost::add);
    return kept.removeAll(lost);
  }

  @Override
  public void close() {
    keeper.close();
  }
}
