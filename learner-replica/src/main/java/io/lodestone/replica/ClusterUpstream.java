package io.lodestone.replica;

import io.grpc.Channel;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.api.replicapb.ReplicaResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.Engine;
import io.lodestone.server.ReplicaServer;
import io.lodestone.server.forward.SourceCluster;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the replica's server access to the source cluster: for requests that are forwarded, and for
 * linearizable reads, which wait until the replica has caught up. One thread asks the source for
 * its leader and revision. Thread-safe.
 */
final class ClusterUpstream implements SourceCluster, Upstream, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterUpstream.class);

  /** etcd's own timeout for requests: 5 s, and 1 s twice for an election. */
  private static final long TIMEOUT_MILLIS = 7000;

  private static final long STATUS_MILLIS = 1000;

  private final EtcdConnection connection;
  private final Clock clock;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("replica-head"));
  private final SourceReadBarrier head;
  private volatile StatusResponse status = StatusResponse.getDefaultInstance();
  private volatile LongSupplier parts = () -> 0;
  private volatile Instant current = Instant.EPOCH;
  private volatile Optional<String> fault = Optional.empty();

  /** The caller closes {@code connection}. */
  ClusterUpstream(EtcdConnection connection, Clock clock) {
    this.connection = connection;
    this.clock = clock;
    this.head =
        new SourceReadBarrier(
            connection::revision,
            () -> parts.getAsLong(),
            thread,
            Duration.ofMillis(TIMEOUT_MILLIS));
  }

  /** Requests the source's leader now, and regularly from now on. */
  void start() {
    poll();
    PeriodicTasks.withFixedDelay(thread, Duration.ofMillis(STATUS_MILLIS), this::poll);
  }

  private void poll() {
    try {
      status = connection.anyStatus().status();
    } catch (LodestoneException e) {
      status = status.toBuilder().setLeader(0).build();
      LOG.atDebug().setCause(e).log("the source does not return its status");
    }
  }

  @Override
  public void attach(Engine engine, ReplicaServer server) {
    parts = engine::partsApplied;
  }

  @Override
  public void reached(long revision) {
    head.applied(revision);
  }

  @Override
  public void current(Instant moment) {
    current = moment;
  }

  /** Records that a person is needed from now on, and for what. */
  void faulty(String why) {
    fault = Optional.of(why);
  }

  @Override
  public ReplicaResponse status() {
    return ReplicaResponse.newBuilder()
        .setRole(ReplicaResponse.Role.REPLICA)
        .setStateTimeMillis(current.toEpochMilli())
        .setFault(fault.orElse(""))
        .build();
  }

  @Override
  public Instant lastSignOfLife() {
    return current;
  }

  @Override
  public Channel channel() {
    return connection.channelWithoutLogin();
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return head.barrier();
  }

  @Override
  public long term() {
    return status.getRaftTerm();
  }

  @Override
  public long leader() {
    return status.getLeader();
  }

  @Override
  public Optional<String> fault() {
    return fault;
  }

  @Override
  public Duration staleness() {
    return Duration.between(current, clock.instant());
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
