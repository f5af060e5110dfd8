package io.lodestone.client.follow;

import com.google.common.collect.Iterables;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseLeasesRequest;
import io.lodestone.api.etcdserverpb.LeaseStatus;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.LeaseReader;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.leases.LeaseCountdowns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Finds out how the leases of a cluster have changed since the last poll. Compares the leases that
 * the stream has reported with those that the cluster has now, and asks for the TTLs of new ones
 * for up to a second. The others follow with the next poll.
 *
 * <p>Once in each refresh interval, a sweep begins to read the remaining TTLs of all leases again.
 * It spans several polls if there are many. Sets of ids are sorted arrays, since a cluster can have
 * hundreds of thousands. Confined to the polling thread.
 */
final class LeaseTracker {
  private static final int REFRESHES_PER_POLL = LeaseCountdowns.REFRESHES_PER_SECOND;
  private static final Duration NEW_LEASES_BUDGET = Duration.ofSeconds(1);

  private final EtcdConnection connection;
  private final LeaseReader reader;
  private final long refreshNanos;

  private long[] reported = {};

  /** Leases that the reader knows from elsewhere, until they or their end are reported. */
  private final Set<LeaseId> unreported = new HashSet<>();

  /** The changes that no poll has returned yet. A poll that fails leaves them for the next. */
  private final List<SideState> changes = new ArrayList<>();

  /** The leases of the current sweep, of which the first {@link #swept} are done. */
  private long[] sweep = {};

  private int swept;
  private long nextSweepNanos = System.nanoTime();

  LeaseTracker(EtcdConnection connection, Duration refresh) {
    this.connection = connection;
    this.reader = new LeaseReader(connection);
    this.refreshNanos = refresh.toNanos();
  }

  /** Starts again with the leases of a base, whose remaining TTLs are still to be requested. */
  void restart(Collection<LeaseId> leases) {
    reported = leases.stream().mapToLong(LeaseId::value).sorted().toArray();
    unreported.clear();
    changes.clear();
    beginSweep();
  }

  /** Makes later polls report the end of these leases, even if no poll ever sees them. */
  void track(Collection<LeaseId> leases) {
    unreported.addAll(leases);
  }

  /** The changes since the last poll: removed leases, then new ones, then refreshed TTLs. */
  List<SideState> poll(Endpoint member) throws InterruptedException {
    long[] live = live(member);
    reportRemoved(live);
    reportNew(live);
    continueSweep();
    List<SideState> found = List.copyOf(changes);
    changes.clear();
    return found;
  }

  private long[] live(Endpoint member) {
    return connection
        .ask(member, LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .stream()
        .mapToLong(LeaseStatus::getID)
        .sorted()
        .toArray();
  }

  private void reportRemoved(long[] live) {
    unreported.removeIf(lease -> contains(reported, lease.value()));
    List<LeaseId> removed = missingFrom(live, reported);
    unreported.stream().filter(lease -> !contains(live, lease.value())).forEach(removed::add);
    if (!removed.isEmpty()) {
      removed.forEach(unreported::remove);
      removed.forEach(lease -> changes.add(new LeaseGone(lease)));
      reported = Arrays.stream(reported).filter(id -> contains(live, id)).toArray();
    }
  }

  private void reportNew(long[] live) throws InterruptedException {
    long deadline = System.nanoTime() + NEW_LEASES_BUDGET.toNanos();
    List<LeaseState> added = new ArrayList<>();
    try {
      for (List<LeaseId> batch :
          Iterables.partition(missingFrom(reported, live), LeaseReader.BATCH_SIZE)) {
        added.addAll(states(batch));
        if (System.nanoTime() - deadline > 0) {
          break;
        }
      }
    } finally {
      if (!added.isEmpty()) {
        changes.addAll(added);
        LongStream ids = added.stream().mapToLong(lease -> lease.id().value());
        reported = LongStream.concat(Arrays.stream(reported), ids).sorted().toArray();
      }
    }
  }

  private void beginSweep() {
    sweep = reported;
    swept = 0;
    nextSweepNanos = System.nanoTime() + refreshNanos;
  }

  private void continueSweep() throws InterruptedException {
    if (swept == sweep.length && System.nanoTime() - nextSweepNanos >= 0) {
      beginSweep();
    }
    List<LeaseId> due = new ArrayList<>();
    int next = swept;
    for (; next < sweep.length && due.size() < REFRESHES_PER_POLL; next++) {
      if (contains(reported, sweep[next])) {
        due.add(new LeaseId(sweep[next]));
      }
    }
    changes.addAll(states(due));
    swept = next;
  }

  /** Leaves out a lease that has just expired; the next poll finds it removed. */
  private List<LeaseState> states(List<LeaseId> leases) throws InterruptedException {
    List<LeaseState> states = new ArrayList<>();
    reader
        .read(leases)
        .forEach(
            (lease, answer) -> {
              if (answer.getTTL() >= 0) {
                states.add(
                    new LeaseState(lease, answer.getGrantedTTL(), Math.max(1, answer.getTTL())));
              }
            });
    return states;
  }

  /** Returns those of {@code ids} that are not in {@code sorted}. */
  private static List<LeaseId> missingFrom(long[] sorted, long[] ids) {
    return Arrays.stream(ids)
        .filter(id -> !contains(sorted, id))
        .mapToObj(LeaseId::new)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static boolean contains(long[] sorted, long id) {
    return Arrays.binarySearch(sorted, id) >= 0;
  }
}
