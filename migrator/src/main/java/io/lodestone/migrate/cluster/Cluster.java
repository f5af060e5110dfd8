package io.lodestone.migrate.cluster;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.AlarmType;
import java.util.Map;
import java.util.Set;

/**
 * One side of a migration. Each method blocks for some call timeouts at most, and may be repeated.
 * After an {@code UnavailableException}, a change may or may not have been made. Thread-safe.
 */
public interface Cluster {
  /** The cluster's id. Needs no request once a member has answered. */
  ClusterId id();

  /** Accepts only answers of this cluster from now on. Makes no request. */
  void expectId(ClusterId id);

  /** Whether this is kine, which has neither alarms nor leases that a client renews. */
  boolean isKine();

  /** How many members are listed as endpoints. Makes no request. */
  int endpoints();

  /** The newest revision, by a linearizable read. */
  long revision();

  /** Fails unless every listed member answers a linearizable read. */
  void requireAllMembers();

  /**
   * Whether the member that answers still lists a shipped log's placeholders. Unless a handover has
   * begun, the cluster has then never taken a client's write. Needs no leader, except for a login
   * that the member demands, and for a member's first answer after its start.
   */
  boolean hasPlaceholders();

  Set<AlarmType> alarms();

  /** Saves the next {@link #fence} a round trip. */
  void prepareFence();

  /** Raises the CORRUPT alarm, so that all writes are refused. Returns the last revision. */
  long fence();

  /** Clears the alarm of {@link #fence}. Fails if another CORRUPT alarm remains. */
  void unfence();

  /** The ids of all leases, also of those that have run out behind the fence. */
  Set<LeaseId> leases();

  /** Reports each of these leases, with its keys. */
  Map<LeaseId, LeaseTtl> describe(Set<LeaseId> leases);

  /** Grants the leases that do not exist, with these TTLs in seconds. Needs an open cluster. */
  void grant(Map<LeaseId, Long> ttls);

  /** Revokes the leases that exist, which deletes their keys. Needs an open cluster. */
  void revoke(Set<LeaseId> leases);

  /** Renews these leases, and returns whether all exist. Needs an open cluster. */
  boolean renew(Set<LeaseId> leases);

  /**
   * Lets another member lead, which restarts all leases, also those that have run out. Returns
   * false if there is no other member, or if the request fails.
   */
  boolean tryMoveLeader();

  /** Opens a channel, which the caller closes. Makes no request. */
  LeaseChannel openLeaseChannel();
}
