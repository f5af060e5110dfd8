package io.lodestone.backup.daemon;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.backup.CorruptAlarm;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a lease in the source cluster that decides which of several agents backs up this cluster.
 * The lease id is computed from the repository's address and the cluster's id. So all these agents
 * ask for the same lease, and the cluster grants it to one of them only. No key is attached: the
 * keyspace and its revision do not change.
 *
 * <p>etcd lets any client renew a lease. So an agent that was paused could renew the lease although
 * another agent has been granted it since. If that other agent then died, the lease would not
 * expire, and nobody would take over. To prevent this, each holder asks for a TTL that differs from
 * its predecessor's. If an agent sees another TTL than its own, it stops renewing. After a pause,
 * it first checks in the backup log whether another agent has taken over.
 *
 * <p>Safety does not depend on the lease, since the backup log admits only one writer. A cluster
 * with a NOSPACE or CORRUPT alarm grants no leases. Then the repository alone decides which agent
 * writes. Thread-safe.
 */
final class AgentLease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AgentLease.class);
  private static final long TTL_SECONDS = 5;
  private static final Duration RENEW_EVERY = Duration.ofSeconds(1);

  /** The cluster's response to a request for the lease. */
  enum Answer {
    /** This agent has the lease now. */
    GRANTED,
    /** Another agent has the lease. */
    HELD,
    /** The cluster grants no lease: the repository alone decides which agent writes. */
    REFUSED
  }

  private final EtcdConnection connection;
  private final LeaseId id;
  private final Runnable doubt;
  private final BooleanSupplier fenced;
  private final ScheduledExecutorService renewals;
  private final Object lock = new Object();

  /** When this agent was last known to have the lease, by {@code nanoTime}. */
  @GuardedBy("lock")
  private long knownNanos;

  /** The TTL of the lease that this agent was granted. */
  @GuardedBy("lock")
  private long ttlSeconds;

  /** The last TTL that was seen in another agent's lease; 0 for none. */
  @GuardedBy("lock")
  private long othersTtlSeconds;

  @GuardedBy("lock")
  private boolean ours;

  /** Whether the agent must still check in the backup log that no other agent has taken over. */
  @GuardedBy("lock")
  private boolean doubted;

  @GuardedBy("lock")
  private boolean renewing;

  @GuardedBy("lock")
  private boolean warned;

  /**
   * @param connection the caller closes it
   * @param repository the repository's address
   * @param prefix of the keys that are backed up; empty for all
   * @param thread the name of the thread that keeps the lease alive
   * @param doubt called on that thread when another agent may have taken over; the lease is left
   *     alone until {@link #keepAlive} is called again
   */
  AgentLease(
      EtcdConnection connection,
      String repository,
      Optional<ByteString> prefix,
      String thread,
      Runnable doubt) {
    this.connection = connection;
    this.doubt = doubt;
    this.fenced = CorruptAlarm.of(connection, prefix);
    this.id = id(repository, Lineage.history(connection.clusterId(), prefix));
    this.renewals = Executors.newSingleThreadScheduledExecutor(Threads.daemons(thread));
  }

  /** Computes the lease id: 63 bits of a hash, but never 0, for which etcd would choose an id. */
  static LeaseId id(String repository, long history) {
    String named = "lodestone backup\n" + repository + "\n" + Long.toHexString(history);
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(named.getBytes(StandardCharsets.UTF_8));
      long bits = ByteString.copyFrom(hash).asReadOnlyByteBuffer().getLong() & Long.MAX_VALUE;
      return new LeaseId(Math.max(bits, 1));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  LeaseId id() {
    return id;
  }

  /**
   * Requests the lease once. While another agent has it, this costs the cluster no consensus round.
   */
  Answer tryAcquire() {
    if (connection.isKine()) {
      return Answer.REFUSED;
    }
    if (isHeld()) {
      // A fenced cluster revokes no lease, so this may be the agent's own from before the fence.
      return fenced.getAsBoolean() ? Answer.REFUSED : Answer.HELD;
    }
    try {
      grant();
      return Answer.GRANTED;
    } catch (StoreException e) {
      if (e.code() == ErrorCode.LEASE_EXISTS) {
        return Answer.HELD;
      }
      if (e.code() == ErrorCode.NO_SPACE || e.code() == ErrorCode.CORRUPT) {
        LOG.atWarn()
            .addKeyValue("reason", e.code())
            .log(
                "the cluster did not grant a lease; the repository alone decides which agent writes");
        return Answer.REFUSED;
      }
      throw e;
    }
  }

  private boolean isHeld() {
    long granted = grantedSeconds();
    synchronized (lock) {
      othersTtlSeconds = granted > 0 ? granted : othersTtlSeconds;
    }
    return granted > 0;
  }

  /** The TTL that the lease was granted with; 0 if there is no lease. */
  private long grantedSeconds() {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id.value()).build();
    LeaseTimeToLiveResponse lease = connection.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request);
    return lease.getTTL() < 0 ? 0 : lease.getGrantedTTL();
  }

  private void grant() {
    long asked = System.nanoTime();
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setID(id.value()).setTTL(nextSeconds()).build();
    know(asked, connection.write(LeaseGrpc.getLeaseGrantMethod(), request).getTTL());
  }

  private long nextSeconds() {
    synchronized (lock) {
      return othersTtlSeconds == TTL_SECONDS ? TTL_SECONDS - 1 : TTL_SECONDS;
    }
  }

  private void know(long nanos, long seconds) {
    synchronized (lock) {
      ours = true;
      warned = false;
      knownNanos = nanos;
      ttlSeconds = seconds;
    }
  }

  /**
   * Renews the lease from now on, and requests one if there is none. To be called when this agent
   * begins to write the backup log, and again once a doubt is settled.
   */
  void keepAlive() {
    if (connection.isKine()) {
      return;
    }
    synchronized (lock) {
      knownNanos = doubted ? System.nanoTime() : knownNanos;
      doubted = false;
      if (renewing) {
        return;
      }
      renewing = true;
    }
    PeriodicTasks.withFixedDelay(renewals, RENEW_EVERY, this::renew);
  }

  private void renew() {
    try {
      long asked = System.nanoTime();
      if (isDoubtful(asked)) {
        return;
      }
      long granted = isOurs() ? renewedSeconds() : grantedSeconds();
      if (granted == 0) {
        grant();
      } else if (isOurs(granted)) {
        know(asked, granted);
      } else if (isOurs()) {
        abandon();
        beginDoubt();
      }
    } catch (LodestoneException e) {
      lost(e);
    }
  }

  /**
   * Whether another agent may have the lease and the backup log by now, since this one paused for
   * longer than the TTL.
   */
  private boolean isDoubtful(long nanos) {
    synchronized (lock) {
      boolean paused = ours && nanos - knownNanos > TimeUnit.SECONDS.toNanos(ttlSeconds);
      if (doubted || !paused) {
        return doubted;
      }
    }
    beginDoubt();
    return true;
  }

  private void beginDoubt() {
    synchronized (lock) {
      doubted = true;
    }
    doubt.run();
  }

  /**
   * Renews the lease, whichever agent has it, and returns the TTL that it was granted with; 0 if
   * there is no lease.
   */
  private long renewedSeconds() {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id.value()).build();
    return connection.read(LeaseGrpc.getLeaseKeepAliveMethod(), request).getTTL();
  }

  private boolean isOurs() {
    synchronized (lock) {
      return ours;
    }
  }

  private boolean isOurs(long granted) {
    synchronized (lock) {
      return ours && granted == ttlSeconds;
    }
  }

  private void lost(LodestoneException reason) {
    synchronized (lock) {
      if (warned) {
        return;
      }
      warned = true;
    }
    LOG.atWarn()
        .addKeyValue("lease", id)
        .addKeyValue("reason", FailureText.reason(reason))
        .log("cannot renew the lease; another agent may take over");
  }

  /**
   * Lets the lease run out unless {@link #keepAlive} is called, so that an agent that can write
   * takes over.
   */
  void suspend() {
    synchronized (lock) {
      doubted = true;
    }
  }

  /** Stops renewing the lease, since another agent has taken over. */
  void abandon() {
    synchronized (lock) {
      ours = false;
    }
  }

  /**
   * Revokes the lease if this agent certainly still has it; otherwise the lease expires by itself.
   */
  @Override
  public void close() {
    renewals.shutdownNow();
    synchronized (lock) {
      if (!ours || System.nanoTime() - knownNanos > TimeUnit.SECONDS.toNanos(ttlSeconds)) {
        return;
      }
      ours = false;
    }
    try {
      connection.write(
          LeaseGrpc.getLeaseRevokeMethod(),
          LeaseRevokeRequest.newBuilder().setID(id.value()).build());
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("could not revoke the lease; it will expire");
    }
  }
}
