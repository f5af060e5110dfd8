package io.lodestone.migrate.leases;

import com.google.common.base.Suppliers;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps leases of the destination cluster alive while their clients still use the source cluster.
 * Renews each lease three times in its TTL, on a thread of its own. Thread-safe.
 */
public final class LeaseKeepAlive implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LeaseKeepAlive.class);
  private static final long TICK_MILLIS = 200;

  /** etcd answers a stream in order, so leases below this TTL have a stream of their own. */
  private static final long SHORT_TTL_SECONDS = 10;

  /** One stream to a busy member renewed fewer than 100 leases a second. */
  private static final int LEASES_PER_STREAM = 64;

  private static final int MOST_STREAMS = 32;

  /** A lease with so much more time than was granted is one that was seeded for years. */
  public static final long HELD_SECONDS = 86_400;

  private static final long STOP_MILLIS = 5_000;

  private final EtcdConnection destination;
  private final Map<LeaseId, Renewal> renewals = new ConcurrentHashMap<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Thread thread = Threads.daemon("lockstep-leases", this::run);

  /** Used only by the thread that renews leases. */
  private final Map<Integer, Renewals> streams = new HashMap<>();

  private final LeaseCalls calls;

  private record Renewal(long ttlSeconds, long dueNanos) {
    static Renewal after(long ttlSeconds) {
      return new Renewal(ttlSeconds, System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds) / 3);
    }
  }

  public LeaseKeepAlive(EtcdConnection destination) {
    this.destination = destination;
    this.calls = new LeaseCalls(destination);
  }

  public void start() {
    thread.start();
  }

  /** Renews {@code lease} from now on, at once for the first time. */
  public void keep(LeaseId lease, long ttlSeconds) {
    renewals.put(lease, new Renewal(ttlSeconds, System.nanoTime()));
  }

  /** The same for a lease whose TTL is not known. The first renewal tells it. */
  public void keep(LeaseId lease) {
    keep(lease, SHORT_TTL_SECONDS);
  }

  public void drop(LeaseId lease) {
    renewals.remove(lease);
  }

  /**
   * Whether {@code lease} is renewed. False also if the destination no longer had it at a renewal.
   */
  public boolean keeps(LeaseId lease) {
    return renewals.containsKey(lease);
  }

  private static LeaseKeepAliveRequest request(LeaseId lease) {
    return LeaseKeepAliveRequest.newBuilder().setID(lease.value()).build();
  }

  private void run() {
    try {
      while (!stopped.await(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
        renewDue();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      streams.values().forEach(Renewals::end);
    }
  }

  private void renewDue() {
    streams.values().removeIf(stream -> stream.broken);
    long now = System.nanoTime();
    int lanes = Math.min(MOST_STREAMS, 1 + renewals.size() / LEASES_PER_STREAM);
    Supplier<Endpoint> leader = Suppliers.memoize(calls::currentLeader);
    renewals.forEach(
        (lease, renewal) -> {
          if (renewal.dueNanos() - now <= 0) {
            int lane =
                renewal.ttlSeconds() < SHORT_TTL_SECONDS ? -1 : Math.floorMod(lease.value(), lanes);
            renewals.replace(lease, renewal, Renewal.after(renewal.ttlSeconds()));
            streams.computeIfAbsent(lane, unused -> open(leader.get())).send(lease);
          }
        });
  }

  private Renewals open(Endpoint member) {
    Renewals opened = new Renewals();
    opened.requests = LeaseGrpc.newStub(destination.channel(member)).leaseKeepAlive(opened);
    return opened;
  }

  @Override
  public void close() {
    stopped.countDown();
    try {
      thread.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * One stream of renewals and its responses. A broken one is replaced when the next renewal is
   * due.
   */
  private final class Renewals implements StreamObserver<LeaseKeepAliveResponse> {
    @SuppressWarnings("NullAway.Init") // gRPC returns it for this observer
    private StreamObserver<LeaseKeepAliveRequest> requests;

    private volatile boolean broken;
    private final Set<LeaseId> unanswered = ConcurrentHashMap.newKeySet();

    void send(LeaseId lease) {
      if (unanswered.add(lease)) {
        requests.onNext(request(lease));
      }
    }

    void end() {
      if (!broken) {
        requests.onCompleted();
      }
    }

    @Override
    public void onNext(LeaseKeepAliveResponse answer) {
      LeaseId lease = new LeaseId(answer.getID());
      unanswered.remove(lease);
      if (answer.getTTL() > 0) {
        renewals.computeIfPresent(
            lease,
            (id, old) ->
                old.ttlSeconds() != answer.getTTL() && answer.getTTL() < HELD_SECONDS
                    ? Renewal.after(answer.getTTL())
                    : old);
      } else if (renewals.remove(lease) != null && stopped.getCount() > 0) {
        log.atWarn()
            .addKeyValue("lease", lease)
            .log("the lease no longer exists on the cluster where it was kept alive");
      }
    }

    @Override
    public void onError(Throwable failure) {
      broken = true;
      if (stopped.getCount() > 0) {
        renewals.replaceAll((lease, old) -> new Renewal(old.ttlSeconds(), System.nanoTime()));
        log.atWarn()
            .addKeyValue("reason", FailureText.reason(failure))
            .log("lease renewal was interrupted; trying another member");
      }
    }

    @Override
    public void onCompleted() {
      broken = true;
    }
  }
}
