package io.lodestone.migrate.rollback;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.client.RetryingCalls;
import io.lodestone.concurrent.Deadline;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.migrate.leases.LeaseGuard;
import io.lodestone.migrate.run.RunContext;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Prepares the source's leases for a rollback. It repairs those that have run out behind the fence,
 * which etcd would revoke with their keys within seconds of the fence being lifted. And it holds
 * all, for the clients that will stay at the destination. Confined to the migration's thread.
 */
final class SourceLeases {
  static final String EXPIRED =
      "leases have run out behind the source's fence; restart the source's leader, which renews them";

  /** On a busy machine, another short lease can run out just after an election. */
  private static final int ELECTIONS = 3;

  private static final Duration HOLD_POLL = Duration.ofMillis(3);

  private final RunContext run;
  private final Cluster source;
  private final LeaseGuard guard;
  private final RetryingCalls calls;

  SourceLeases(RunContext run, LeaseGuard guard) {
    this.run = run;
    this.source = run.source();
    this.guard = guard;
    this.calls = run.retries(Rollback.TIMEOUT);
  }

  /** Revives the leases that have run out by an election, if the source has several members. */
  void revive() throws InterruptedException {
    run.tracker().waitFor("the source's leases to be renewed");
    run.tracker().pauseUntil(guard::isSettled, Rollback.TIMEOUT);
    for (int i = 0; i < ELECTIONS && !guard.expired().isEmpty() && source.tryMoveLeader(); i++) {
      Set<LeaseId> pending = new HashSet<>(guard.expired());
      run.tracker()
          .pauseUntil(
              () -> {
                pending.retainAll(guard.expired());
                return pending.isEmpty() && guard.isSettled();
              },
              Rollback.TIMEOUT);
    }
  }

  /** Holds these leases, and returns whether that has succeeded within {@code limit}. */
  @CanIgnoreReturnValue
  boolean tryHold(Set<LeaseId> leases, Duration limit) throws InterruptedException {
    run.tracker().waitFor("the source's leases to be held");
    guard.holdForReturn(leases);
    Deadline deadline = run.scheduler().deadlineAfter(limit);
    while (!guard.isHeldForReturn()) {
      if (guard.cannotHoldForReturn() || deadline.hasPassed()) {
        return false;
      }
      guard.tick();
      run.scheduler().sleep(HOLD_POLL);
    }
    return true;
  }

  /** The leases that have run out. Asks again, since a restart may just have renewed them. */
  Map<LeaseId, LeaseTtl> expired() throws InterruptedException {
    return Maps.filterValues(
        calls.insist(() -> source.describe(guard.doubtful(source.leases()))), LeaseTtl::isExpired);
  }

  /**
   * Returns whether the source has all of {@code live}, and renews those that are about to run out.
   * etcd revokes a lease some time after its expiry, so equal keys do not prove that.
   */
  boolean confirmAlive(Set<LeaseId> live) throws InterruptedException {
    Map<LeaseId, LeaseTtl> doubtful = calls.insist(() -> source.describe(guard.doubtful(live)));
    // Behind the alarm, the renewal of a lease that has run out would never return.
    if (doubtful.values().stream().anyMatch(lease -> lease.remainingSeconds() < 0)) {
      return false;
    }
    Set<LeaseId> ending =
        Maps.filterValues(doubtful, lease -> lease.remainingSeconds() < 2).keySet();
    return source.renew(ending) && calls.insist(source::leases).containsAll(live);
  }

  /** The source must take writes. */
  void revoke(Set<LeaseId> expired) throws InterruptedException {
    calls.insist(ErrorCode.LEASE_NOT_FOUND, () -> source.revoke(expired));
  }

  /**
   * Gives the source, which must take writes, every lease of the fenced destination.
   *
   * @return the leases whose keys the source may have lost, also in an earlier attempt
   */
  Set<LeaseId> restore(MergeFiles files) throws IOException, InterruptedException {
    Set<LeaseId> expired = expired().keySet();
    Set<LeaseId> alive = Sets.difference(calls.insist(source::leases), expired);
    Set<LeaseId> missing =
        Sets.difference(calls.insist(run.destination()::leases), alive).immutableCopy();
    Set<LeaseId> lost = files.addLostLeases(missing);
    revoke(expired);
    Map<LeaseId, LeaseTtl> wanted =
        Maps.filterValues(
            calls.insist(() -> run.destination().describe(missing)), LeaseTtl::exists);
    calls.insist(
        ErrorCode.LEASE_EXISTS,
        () -> source.grant(Maps.transformValues(wanted, LeaseTtl::grantedSeconds)));
    guard.holdForReturn(missing);
    return lost;
  }
}
