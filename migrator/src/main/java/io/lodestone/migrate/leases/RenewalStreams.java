package io.lodestone.migrate.leases;

import com.google.common.collect.Lists;
import io.grpc.Deadline;
import io.grpc.Status;
import io.lodestone.api.LeaseId;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.cluster.RenewalListener;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Renews many leases at a cluster's leader, in batches that have a short-lived stream each.
 *
 * <p>etcd answers a stream in order, and behind an alarm it never answers for a lease that has run
 * out. So each stream has a deadline, and the lease at which one got stuck is sent alone the next
 * time. One thread sends; answers arrive on gRPC's threads.
 */
final class RenewalStreams {
  /** Suits leases that can wait for some seconds. */
  static final int USUAL_BATCH = 16;

  /** A busy member answered fewer than ten renewals a second on each stream. */
  static final int MOST_STREAMS = 48;

  /** Few, since streams also get stuck on an overloaded member. */
  private static final int SINGLE_STREAMS = 16;

  /** Is told about each renewal. Must not block. */
  interface Listener {
    /** Is called just before the request. Returns false to leave the lease out. */
    boolean tryBegin(LeaseId lease);

    /** The TTL is not positive if the lease does not exist. */
    void answered(LeaseId lease, long ttlSeconds);

    /** The lease may have been renewed all the same. */
    void unanswered(LeaseId lease, Status reason);
  }

  private final LeaseCalls calls;
  private final Listener listener;
  private final int batchSize;
  private final int streams;
  private final Semaphore sharedStreams;
  private final Semaphore singleStreams = new Semaphore(SINGLE_STREAMS);
  private final Set<LeaseId> stuck = ConcurrentHashMap.newKeySet();

  RenewalStreams(LeaseCalls calls, Listener listener, int batchSize, int streams) {
    this.sharedStreams = new Semaphore(streams);
    this.streams = streams;
    this.batchSize = batchSize;
    this.calls = calls;
    this.listener = listener;
  }

  /** How many due leases are worth offering, with those that are on their way or got stuck. */
  int capacity() {
    return streams * batchSize + stuck.size();
  }

  /** Sends as many of the leases as there is room for, from the first on. Does not wait. */
  void send(List<LeaseId> due) {
    Map<Boolean, List<LeaseId>> byStuck =
        due.stream().collect(Collectors.partitioningBy(stuck::contains));
    byStuck.forEach(
        (alone, leases) -> {
          Semaphore room = alone ? singleStreams : sharedStreams;
          for (List<LeaseId> batch : Lists.partition(leases, alone ? 1 : batchSize)) {
            if (room.tryAcquire()) {
              calls.renewOnOneStream(
                  batch.stream().filter(listener::tryBegin).toList(),
                  Deadline.after(LeaseCalls.STREAM_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                  new Batch(room));
            }
          }
        });
  }

  private final class Batch implements RenewalListener {
    private final Semaphore room;

    Batch(Semaphore room) {
      this.room = room;
    }

    @Override
    public void answered(LeaseId lease, long ttlSeconds) {
      stuck.remove(lease);
      listener.answered(lease, ttlSeconds);
    }

    @Override
    public void ended(List<LeaseId> unanswered, Status reason) {
      if (reason.getCode() == Status.Code.DEADLINE_EXCEEDED) {
        unanswered.stream().findFirst().ifPresent(stuck::add);
      }
      unanswered.forEach(lease -> listener.unanswered(lease, reason));
      room.release();
    }
  }
}
