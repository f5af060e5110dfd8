package io.lodestone.migrate.leases;

import com.google.common.collect.Lists;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.client.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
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

  private static final Duration DEADLINE = Duration.ofSeconds(3);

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
  private final Semaphore sharedStreams;
  private final Semaphore singleStreams = new Semaphore(SINGLE_STREAMS);
  private final Set<LeaseId> stuck = ConcurrentHashMap.newKeySet();

  RenewalStreams(LeaseCalls calls, Listener listener, int batchSize, int streams) {
    this.sharedStreams = new Semaphore(streams);

    this.batchSize = batchSize;
    this.calls = calls;
    this.listener = listener;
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
              new Batch(batch.stream().filter(listener::tryBegin).toList(), room).send();
            }
          }
        });
  }

  private final class Batch implements StreamObserver<LeaseKeepAliveResponse> {
    private final List<LeaseId> leases;
    private final Queue<LeaseId> unanswered;
    private final Semaphore room;
    private final Endpoint member = calls.leader();
    private final AtomicBoolean ended = new AtomicBoolean();

    Batch(List<LeaseId> leases, Semaphore room) {
      this.leases = leases;
      this.unanswered = new ConcurrentLinkedQueue<>(leases);
      this.room = room;
    }

    void send() {
      calls.ownStreams().recordOpened(member);
      try {
        StreamObserver<LeaseKeepAliveRequest> requests =
            calls.stub(member).withDeadlineAfter(DEADLINE).leaseKeepAlive(this);
        leases.forEach(lease -> requests.onNext(LeaseCalls.renewal(lease)));
        requests.onCompleted();
      } catch (RuntimeException e) {
        onError(e); // For example, the login has failed.
      }
    }

    @Override
    public void onNext(LeaseKeepAliveResponse answer) {
      LeaseId lease = new LeaseId(answer.getID());
      stuck.remove(lease);
      if (unanswered.remove(lease)) {
        listener.answered(lease, answer.getTTL());
      }
    }

    @Override
    public void onError(Throwable failure) {
      end(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
      end(Status.UNAVAILABLE.withDescription("the member has ended the stream"));
    }

    private void end(Status reason) {
      if (ended.getAndSet(true)) {
        return;
      }
      if (reason.getCode() == Status.Code.DEADLINE_EXCEEDED) {
        unanswered.stream().findFirst().ifPresent(stuck::add);
      }
      unanswered.forEach(lease -> listener.unanswered(lease, reason));
      calls.ownStreams().recordClosed(member);
      room.release();
    }
  }
}
