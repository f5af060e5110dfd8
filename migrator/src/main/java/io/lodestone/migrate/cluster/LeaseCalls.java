package io.lodestone.migrate.cluster;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Deadline;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Asks about the leases of one cluster, which may be fenced. Behind an alarm a lease still runs
 * out, but is not revoked: it keeps its keys, and a renewal of it never returns. Thread-safe.
 */
public final class LeaseCalls {
  /** How long the leader may take for a request that is repeated soon anyway. */
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** How long a stream of renewals may take. */
  public static final Duration STREAM_TIMEOUT = Duration.ofSeconds(3);

  private final EtcdConnection cluster;
  private final OwnStreams ownStreams = new OwnStreams();
  private final LeaderSearch leader;

  public LeaseCalls(EtcdConnection cluster) {
    this.cluster = cluster;
    this.leader = new LeaderSearch(cluster);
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

  /** Grants the lease unless it exists. Returns whether it was new, and so has its whole TTL. */
  @CanIgnoreReturnValue
  public boolean grant(LeaseId lease, long ttlSeconds, RetryingCalls calls)
      throws InterruptedException {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setID(lease.value()).setTTL(ttlSeconds).build();
    return calls.insist(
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

  /**
   * Finds the leader, or else a member that answers. Returns false if every member refuses
   * connections.
   */
  public boolean findLeader() {
    return leader.search().running();
  }

  /**
   * Renews leases at the leader, in this order and on one stream. Blocks only to log in, and
   * reports every failure to the listener.
   */
  public void renewOnOneStream(List<LeaseId> leases, Deadline deadline, RenewalListener listener) {
    new RenewalStream(cluster, leader.member(), ownStreams, leases, listener).send(deadline);
  }

  LeaderSearch leader() {
    return leader;
  }

  OwnStreams ownStreams() {
    return ownStreams;
  }

  static LeaseKeepAliveRequest renewal(LeaseId lease) {
    return LeaseKeepAliveRequest.newBuilder().setID(lease.value()).build();
  }

  static LeaseTimeToLiveRequest request(LeaseId lease, boolean withKeys) {
    return LeaseTimeToLiveRequest.newBuilder().setID(lease.value()).setKeys(withKeys).build();
  }
}
