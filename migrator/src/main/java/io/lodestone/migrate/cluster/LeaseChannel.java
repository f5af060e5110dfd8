package io.lodestone.migrate.cluster;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.RemainingClients;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sends requests about leases to a cluster's leader. No method blocks or throws. Each request gets
 * exactly one answer within some seconds, unless the channel is closed first. Answers arrive on any
 * thread, but never within the call that made the request. Thread-safe.
 */
public interface LeaseChannel extends AutoCloseable {
  /** Finds the leader, to which later requests go, and lists the leases if asked to. */
  void survey(boolean withLeases, Consumer<Survey> answer);

  /** Asks for a lease's TTL. The answer is empty if the request has failed. */
  void poll(LeaseId lease, boolean withKeys, Consumer<Optional<LeaseTtl>> answer);

  /**
   * Renews leases in this order, on one stream. Behind an alarm, etcd never answers for a lease
   * that has run out, nor for those after it.
   *
   * @param answer gets the leases that were renewed; others are gone, or may have been renewed too
   */
  void renew(List<LeaseId> leases, Consumer<Set<LeaseId>> answer);

  /**
   * Proposes a lease checkpoint through a member's peer port, since the client API has no such
   * request. It works behind an alarm too.
   *
   * <p>A checkpoint does not change a lease's expiry by itself. Each later election gives the lease
   * the checkpoint's TTL in place of the granted one. So does each renewal, unless the members run
   * with lease checkpointing: then a renewal deletes the checkpoint, and gives the granted TTL. A
   * member of etcd 3.4 or 3.5 may forget a checkpoint when it restarts, unless it persists them.
   *
   * @param remainingSeconds 0 deletes the checkpoint
   * @param answer gets the reason of a failure; otherwise the leader has most likely applied it.
   *     After a failure it may still be applied, even after later checkpoints.
   */
  void checkpoint(List<LeaseId> leases, long remainingSeconds, Consumer<Optional<String>> answer);

  /** Begins to read the members' metrics for {@link #traffic}, unless it has begun. */
  void measureTraffic();

  /** How much clients use the cluster. Empty if no member has served metrics. */
  Optional<RemainingClients.Traffic> traffic();

  /** Who watches keys at the cluster. Empty if its members cannot tell. */
  default Optional<RemainingClients.Connections> watchers() {
    return Optional.empty();
  }

  /** Why {@link #watchers} may lack some. */
  default Optional<String> metricsError() {
    return Optional.empty();
  }

  /** Whether a client has a stream for renewals open. Also true while that is unknown. */
  boolean hasRenewalStreams();

  @Override
  void close();

  /**
   * The state of a cluster.
   *
   * @param stopped whether every member refuses connections
   * @param term the leader's Raft term; 0 if no leader has answered. Followers answer for a leader
   *     that is not an endpoint, such as a migrator that ships its log.
   * @param leases present if they were asked for, and a member has listed them
   * @param error why no member has answered, or has listed the leases
   */
  record Survey(
      boolean stopped, long term, Optional<Set<LeaseId>> leases, Optional<String> error) {}
}
