package io.lodestone.migrate.leases;

import io.grpc.Status;
import io.lodestone.api.LeaseId;
import io.lodestone.migrate.cluster.LeaseCalls;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * Keeps leases from running out on a fenced cluster. A renewal in a batch costs a fraction of a
 * poll, and does not queue behind polls, so leases survive when the polls fall behind. Thread-safe.
 */
final class LeaseHolder implements RenewalStreams.Listener {
  private final Map<LeaseId, WatchedLease> leases;
  private final LongSupplier clock;
  private final RenewalStreams streams;

  LeaseHolder(LeaseCalls calls, Map<LeaseId, WatchedLease> leases, LongSupplier clock) {
    this.leases = leases;
    this.clock = clock;
    this.streams =
        new RenewalStreams(calls, this, RenewalStreams.USUAL_BATCH, RenewalStreams.MOST_STREAMS);
  }

  /** Renews the leases that are {@code due}, the most urgent first. Does not wait. */
  void renew(BiPredicate<LeaseId, WatchedLease> due) {
    streams.send(
        leases.entrySet().stream()
            .filter(entry -> due.test(entry.getKey(), entry.getValue()))
            .map(entry -> Map.entry(entry.getKey(), entry.getValue().earliestExpiry()))
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList());
  }

  @Override
  public boolean tryBegin(LeaseId id) {
    WatchedLease lease = leases.get(id);
    return lease != null && lease.tryBeginRenewal(clock.getAsLong());
  }

  @Override
  public void answered(LeaseId id, long ttlSeconds) {
    end(id, ttlSeconds > 0);
  }

  @Override
  public void unanswered(LeaseId id, Status reason) {
    end(id, false);
  }

  private void end(LeaseId id, boolean confirmed) {
    WatchedLease lease = leases.get(id);
    if (lease != null) {
      lease.endRenewal(clock.getAsLong(), confirmed);
    }
  }
}
