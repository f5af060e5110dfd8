package io.lodestone.client;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Asks a cluster about many leases. etcd's API takes one lease per request, so this sends {@value
 * #BATCH_SIZE} requests before it waits for their answers. It logs in, changes the member and fails
 * as {@link EtcdConnection#read} does. Results are in the order of the leases. Thread-safe.
 */
@NullMarked
public final class LeaseReader {
  /** How many requests are in flight. A follower forwards each over a connection of its own. */
  public static final int BATCH_SIZE = 200;

  private final EtcdConnection cluster;

  public LeaseReader(EtcdConnection cluster) {
    this.cluster = cluster;
  }

  /**
   * Returns etcd's answer for each lease. Its TTL is negative if the lease is gone or has run out.
   */
  public Map<LeaseId, LeaseTimeToLiveResponse> read(Collection<LeaseId> leases)
      throws InterruptedException {
    return readAll(leases, lease -> request(lease).build());
  }

  /** The same with the keys of each lease. */
  public Map<LeaseId, LeaseTimeToLiveResponse> readWithKeys(Collection<LeaseId> leases)
      throws InterruptedException {
    return readAll(leases, lease -> request(lease).setKeys(true).build());
  }

  /** Returns the granted TTLs in seconds, without the leases that are gone or have run out. */
  public Map<LeaseId, Long> grantedTtls(Collection<LeaseId> leases) throws InterruptedException {
    return Maps.transformValues(
        Maps.filterValues(read(leases), answer -> answer.getTTL() >= 0),
        LeaseTimeToLiveResponse::getGrantedTTL);
  }

  private static LeaseTimeToLiveRequest.Builder request(LeaseId lease) {
    return LeaseTimeToLiveRequest.newBuilder().setID(lease.value());
  }

  private Map<LeaseId, LeaseTimeToLiveResponse> readAll(
      Collection<LeaseId> leases, Function<LeaseId, LeaseTimeToLiveRequest> request)
      throws InterruptedException {
    Map<LeaseId, LeaseTimeToLiveResponse> answers = new HashMap<>();
    for (List<LeaseId> batch : Iterables.partition(leases, BATCH_SIZE)) {
      List<LeaseId> open = tryAtOnce(batch, request, answers);
      while (!open.isEmpty()) {
        // One ordinary read renews the login or finds another member, for the others too.
        LeaseId first = open.get(0);
        answers.put(
            first, cluster.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request.apply(first)));
        open = tryAtOnce(open.subList(1, open.size()), request, answers);
      }
    }
    return Maps.toMap(leases, lease -> Objects.requireNonNull(answers.get(lease)));
  }

  /** Asks the member that answered last. Returns the leases whose request has failed. */
  private List<LeaseId> tryAtOnce(
      List<LeaseId> leases,
      Function<LeaseId, LeaseTimeToLiveRequest> request,
      Map<LeaseId, LeaseTimeToLiveResponse> answers)
      throws InterruptedException {
    Endpoint member = cluster.lastAnswered();
    LeaseGrpc.LeaseFutureStub stub =
        LeaseGrpc.newFutureStub(cluster.channel(member))
            .withMaxInboundMessageSize(Channels.MAX_ANSWER_BYTES);
    List<ListenableFuture<LeaseTimeToLiveResponse>> calls = new ArrayList<>();
    leases.forEach(lease -> calls.add(stub.leaseTimeToLive(request.apply(lease))));
    awaitAll(calls);
    List<LeaseId> failed = new ArrayList<>();
    for (int i = 0; i < leases.size(); i++) {
      try {
        LeaseTimeToLiveResponse answer = calls.get(i).get();
        cluster.requireOwnAnswer(answer, member);
        answers.put(leases.get(i), answer);
      } catch (ExecutionException | CancellationException | UnavailableException e) {
        failed.add(leases.get(i)); // The caller repeats it, and reports a lasting failure.
      }
    }
    return failed;
  }

  /** Waits once for the whole batch, which saves a timer and a wake-up for each call. */
  private void awaitAll(List<ListenableFuture<LeaseTimeToLiveResponse>> calls)
      throws InterruptedException {
    CountDownLatch open = new CountDownLatch(calls.size());
    calls.forEach(call -> call.addListener(open::countDown, MoreExecutors.directExecutor()));
    try {
      boolean unused = open.await(cluster.options().callTimeout().toNanos(), TimeUnit.NANOSECONDS);
    } finally {
      calls.forEach(call -> call.cancel(false));
    }
  }
}
