package io.lodestone.migrate.leases;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import java.net.ConnectException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Asks about the leases of one cluster, which may be fenced. Behind an alarm a lease still runs
 * out, but is not revoked: it keeps its keys, and a renewal of it never returns. Thread-safe.
 */
public final class LeaseCalls {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private final EtcdConnection cluster;
  private final OwnStreams ownStreams = new OwnStreams();

  /** Any other member would forward each call to the leader. */
  private volatile Endpoint leader;

  /** How many searches in a row have found no leader. */
  private final AtomicInteger misses = new AtomicInteger();

  public LeaseCalls(EtcdConnection cluster) {
    this.cluster = cluster;
    this.leader = cluster.endpoints().get(0);
  }

  /** The lease with its keys. Its granted TTL is 0 if it does not exist. */
  public LeaseTimeToLiveResponse describe(LeaseId lease) {
    return cluster.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request(lease, true));
  }

  /** The granted TTL in seconds, also of a lease that has run out; empty once it is revoked. */
  public OptionalLong grantedTtl(LeaseId lease) {
    long granted =
        cluster.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request(lease, false)).getGrantedTTL();
    return granted > 0 ? OptionalLong.of(granted) : OptionalLong.empty();
  }

  /** Grants the lease unless it exists. */
  public void grant(LeaseId lease, long ttlSeconds, RetryingCalls calls)
      throws InterruptedException {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setID(lease.value()).setTTL(ttlSeconds).build();
    calls.insist(
        ErrorCode.LEASE_EXISTS, () -> cluster.write(LeaseGrpc.getLeaseGrantMethod(), request));
  }

  /** Revokes the lease if it exists. */
  public void revoke(LeaseId lease, RetryingCalls calls) throws InterruptedException {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease.value()).build();
    calls.insist(
        ErrorCode.LEASE_NOT_FOUND, () -> cluster.write(LeaseGrpc.getLeaseRevokeMethod(), request));
  }

  /**
   * Renews the lease through any member, and returns whether it exists. The cluster must not be
   * fenced.
   */
  @CanIgnoreReturnValue
  public boolean renew(LeaseId lease, RetryingCalls calls) throws InterruptedException {
    return calls
            .insist(() -> cluster.read(LeaseGrpc.getLeaseKeepAliveMethod(), renewal(lease)))
            .getTTL()
        > 0;
  }

  LeaseTimeToLiveResponse pollLeader(LeaseId lease, boolean withKeys) {
    return cluster.ask(
        leader, LeaseGrpc.getLeaseTimeToLiveMethod(), request(lease, withKeys), TIMEOUT);
  }

  /**
   * Returns the new TTL. Uses a stream of its own, so that a lease that has run out blocks no
   * other.
   */
  long renewAtLeader(LeaseId lease) {
    Endpoint member = leader;
    ownStreams.recordOpened(member);
    try {
      return cluster
          .ask(member, LeaseGrpc.getLeaseKeepAliveMethod(), renewal(lease), TIMEOUT)
          .getTTL();
    } finally {
      ownStreams.recordClosed(member);
    }
  }

  /**
   * Finds the leader, or else a member that answers. Returns false if every member refuses
   * connections.
   */
  boolean findLeader() {
    boolean running = false;
    Endpoint found = leader;
    for (Endpoint member :
        Stream.concat(Stream.of(leader), cluster.endpoints().stream()).distinct().toList()) {
      try {
        StatusResponse status =
            cluster.ask(
                member,
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                TIMEOUT);
        found = member;
        running = true;
        if (status.getLeader() == status.getHeader().getMemberId()) {
          misses.set(0);
          leader = member;
          return true;
        }
      } catch (LodestoneException e) {
        running |= !isRefusedConnection(e);
      }
    }
    // A leader that is only slow gets slower if a follower forwards the calls to it.
    if (misses.incrementAndGet() > 1) {
      leader = found;
    }
    return running;
  }

  /** The member that {@link #findLeader} has found last. */
  Endpoint leader() {
    return leader;
  }

  LeaseGrpc.LeaseStub stub(Endpoint member) {
    return LeaseGrpc.newStub(cluster.channel(member));
  }

  OwnStreams ownStreams() {
    return ownStreams;
  }

  private static boolean isRefusedConnection(LodestoneException failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(
            cause ->
                cause instanceof ConnectException
                    && String.valueOf(cause.getMessage()).contains("refused"));
  }

  static LeaseKeepAliveRequest renewal(LeaseId lease) {
    return LeaseKeepAliveRequest.newBuilder().setID(lease.value()).build();
  }

  private static LeaseTimeToLiveRequest request(LeaseId lease, boolean withKeys) {
    return LeaseTimeToLiveRequest.newBuilder().setID(lease.value()).setKeys(withKeys).build();
  }
}
