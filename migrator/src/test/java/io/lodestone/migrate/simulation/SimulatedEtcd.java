package io.lodestone.migrate.simulation;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;

/**
 * A model of an etcd cluster whose members stop, stall and restart together. {@link
 * ClusterContract} compares it with stock etcd.
 *
 * <p>Its methods take no time. Simulated clients call them directly, and a process reaches them
 * through a {@link SimulatedCluster}. Confined to its simulation.
 */
final class SimulatedEtcd {
  /** etcd repeats a refused revocation after three seconds, at its next scan. */
  private static final Duration REVOCATION_RETRY = LeaseTable.SCAN_INTERVAL.plusSeconds(3);

  private final String name;
  private final long clusterId;
  private final Settings settings;
  private final Keyspace keyspace = new Keyspace();
  private final LeaseTable leases;
  private final ServerLink link;
  private final ChannelLoad load = new ChannelLoad();
  private Optional<SimulatedProcess> shipper = Optional.empty();
  private Optional<Runnable> beforeFence = Optional.empty();
  private boolean renewalStreams;
  private boolean memberDown;
  private boolean fenced;
  private boolean kine;
  private boolean placeholders;
  private long term = 2;

  /** Counts the changes that neither the revision nor the lease table counts. */
  private long changes;

  /**
   * @param checkpointing whether the members run with lease checkpointing
   * @param persistsCheckpoints whether a checkpoint changes the lease's row on disk
   * @param peerPortOpen whether a process can propose checkpoints
   */
  record Settings(
      int members, boolean checkpointing, boolean persistsCheckpoints, boolean peerPortOpen) {}

  /** The answer to a read. It has no keys unless the outcome is OK. */
  record Read(Outcome outcome, List<StoredKey> keys) {}

  /** An empty cluster at revision 1, which runs and has a leader. */
  SimulatedEtcd(Simulation simulation, String name, long clusterId, Settings settings) {
    this.name = name;
    this.clusterId = clusterId;
    this.settings = settings;
    this.leases = new LeaseTable(simulation, settings, this::expire);
    this.link = new ServerLink(simulation, this::endStall);
    leases.promote();
  }

  // The requests of clients.

  Outcome put(String key, String value) {
    return put(key, value, StoredKey.NO_LEASE);
  }

  Outcome put(String key, String value, LeaseId lease) {
    if (!takesWrites()) {
      return refusal();
    }
    if (isMissing(lease)) {
      return Outcome.LEASE_NOT_FOUND;
    }
    keyspace.put(key, value, lease);
    return Outcome.OK;
  }

  /** Takes a lock. */
  Outcome createIfAbsent(String key, String value, LeaseId lease) {
    return takesWrites() && keys().containsKey(key) ? Outcome.KEY_EXISTS : put(key, value, lease);
  }

  /** Makes no revision if the key is absent. */
  Outcome delete(String key) {
    if (!takesWrites()) {
      return refusal();
    }
    keyspace.write(List.of(), List.of(key));
    return Outcome.OK;
  }

  Read get(String key) {
    StoredKey stored = keys().get(key);
    return read(stored == null ? List.of() : List.of(stored));
  }

  Read range(String prefix) {
    return read(keyspace.withPrefix(prefix));
  }

  private Read read(List<StoredKey> found) {
    return servesReads() ? new Read(Outcome.OK, found) : new Read(Outcome.UNANSWERED, List.of());
  }

  Outcome grant(LeaseId lease, long ttlSeconds) {
    if (!takesWrites()) {
      return refusal();
    }
    if (hasLease(lease)) {
      return Outcome.LEASE_EXISTS;
    }
    leases.add(lease, ttlSeconds, 0);
    return Outcome.OK;
  }

  /** A renewal of a lease that has run out waits for its revocation, which the alarm prevents. */
  Outcome renew(LeaseId lease) {
    if (!isLeading() || (fenced && leases.hasRunOut(lease))) {
      return Outcome.UNANSWERED;
    }
    if (leases.hasRunOut(lease)) {
      expire(lease);
    }
    if (!hasLease(lease)) {
      return Outcome.LEASE_NOT_FOUND;
    }
    leases.renew(lease);
    return Outcome.OK;
  }

  /** Opens a stream for renewals, which lasts until the cluster stops. */
  void openRenewalStream() {
    renewalStreams = true;
  }

  Outcome revoke(LeaseId lease) {
    if (!takesWrites()) {
      return refusal();
    }
    if (!hasLease(lease)) {
      return Outcome.LEASE_NOT_FOUND;
    }
    removeLease(lease);
    return Outcome.OK;
  }

  Outcome compact(long revision) {
    if (!servesReads() || fenced) {
      return refusal();
    }
    changes++;
    return keyspace.compact(revision);
  }

  private Outcome refusal() {
    return fenced && servesReads() ? Outcome.FENCED : Outcome.UNANSWERED;
  }

  private boolean isMissing(LeaseId lease) {
    return !lease.equals(StoredKey.NO_LEASE) && !hasLease(lease);
  }

  private void expire(LeaseId lease) {
    if (takesWrites()) {
      removeLease(lease);
    }
  }

  // The transfer of data. It works with placeholders too.

  /** Throws a {@link StoreException} if the next revision is compacted away. */
  List<Change> changesAfter(long revision) {
    return keyspace.changesAfter(revision);
  }

  /** Replays another cluster's revision, which must be the next one here. Its leases must exist. */
  Outcome apply(Change change) {
    if (!isAnswering()) {
      return Outcome.UNANSWERED;
    }
    if (fenced) {
      return Outcome.FENCED;
    }
    if (change.revision() != revision() + 1) {
      return Outcome.WRONG_REVISION;
    }
    if (change.puts().stream().anyMatch(put -> isMissing(put.lease()))) {
      return Outcome.LEASE_NOT_FOUND;
    }
    keyspace.write(change.puts(), change.deletions());
    // If the keys to delete are gone already, the clusters have diverged.
    return revision() == change.revision() ? Outcome.OK : Outcome.WRONG_REVISION;
  }

  /** Replaces the keys, the history and the leases by those of a snapshot of {@code source}. */
  void seedFrom(SimulatedEtcd source) {
    changes += revision() + 1; // The version must grow even if the revision shrinks.
    keyspace.replaceWith(source.keyspace);
    leases.replaceWith(source.leases);
  }

  /** Writes a lease's row in any state of the cluster, as a seed or a shipped log does. */
  void addLease(LeaseId lease, long ttlSeconds) {
    leases.add(lease, ttlSeconds, 0);
  }

  /** Like {@link #addLease}, with a checkpoint of ten years in the seed's log. */
  void grantHeld(LeaseId lease, long ttlSeconds) {
    leases.addHeld(lease, ttlSeconds);
  }

  /** Makes it refuse what kine lacks: alarms, and real leases. */
  void actAsKine() {
    kine = true;
  }

  boolean isKine() {
    return kine;
  }

  /** Holds a lease as a new cluster of etcd 3.6 does before it has a version: only in memory. */
  void holdBeforeVersionIsSet(LeaseId lease) {
    leases.checkpointInMemory(lease, LeaseTtl.HOLD_SECONDS);
    leases.promote();
  }

  /** Deletes a lease, and its keys in one revision, in any state of the cluster. */
  void removeLease(LeaseId lease) {
    keyspace.write(List.of(), keyspace.attachedTo(lease));
    leases.remove(lease);
  }

  /** Applies a checkpoint from the log, in any state of the cluster. */
  void checkpoint(Collection<LeaseId> ids, long remainingSeconds) {
    ids.forEach(lease -> leases.checkpoint(lease, remainingSeconds));
  }

  /** Lets a client's requests arrive just before the next alarm. */
  void beforeNextFence(Runnable requests) {
    beforeFence = Optional.of(requests);
  }

  void fence() {
    beforeFence.ifPresent(Runnable::run);
    beforeFence = Optional.empty();
    fenced = true;
    changes++;
  }

  void unfence() {
    if (fenced) {
      fenced = false;
      changes++;
      leases.retryExpired(REVOCATION_RETRY);
    }
  }

  /** Takes the cluster's leader away, until {@link #handOver}. */
  void addPlaceholders() {
    placeholders = true;
    changes++;
    leases.demote();
  }

  /** Lets a cluster with placeholders serve reads for as long as {@code process} runs. */
  void followShipper(SimulatedProcess process) {
    shipper = Optional.of(process);
  }

  /** Removes the placeholders, so that the members elect a leader. */
  void handOver() {
    if (placeholders) {
      placeholders = false;
      changes++;
      elect();
    }
  }

  // Faults.

  void stop() {
    link.stop();
    renewalStreams = false;
    leases.demote();
    changes++;
  }

  /** Stops one follower for good. The others keep their quorum. */
  void stopFollower() {
    memberDown = true;
  }

  /** Starts a stopped cluster, and restarts a running one. */
  void start() {
    stop();
    link.start();
    leases.forgetUnpersistedCheckpoints();
    elect();
  }

  /** Restarts all leases in a new term. Does nothing if stopped, or with placeholders. */
  void elect() {
    if (!isStopped() && !placeholders) {
      term++;
      changes++;
      leases.promote();
    }
  }

  /** Answers nothing for a while, and then executes the requests that processes have sent. */
  void stall(Duration duration) {
    link.stall(duration);
    changes++;
  }

  private void endStall() {
    changes++;
    leases.retryExpired(LeaseTable.SCAN_INTERVAL);
  }

  /** Lets this share of the processes' requests time out. Half of those take effect. */
  void loseAnswers(double probability) {
    link.loseAnswers(probability);
  }

  /** Adds to the round trip of each request of a process. */
  void latency(Duration roundTrip) {
    link.latency(roundTrip);
  }

  // The state, which a test may read at any time.

  long clusterId() {
    return clusterId;
  }

  Settings settings() {
    return settings;
  }

  long term() {
    return term;
  }

  long revision() {
    return keyspace.revision();
  }

  long compactRevision() {
    return keyspace.compactRevision();
  }

  /** A view of all keys. */
  NavigableMap<String, StoredKey> keys() {
    return keyspace.keys();
  }

  /** A view of all revisions from 2 on, including the compacted ones. */
  List<Change> history() {
    return keyspace.history();
  }

  Set<LeaseId> leases() {
    return leases.ids();
  }

  /** Also true of a lease that has run out and is not revoked yet. */
  boolean hasLease(LeaseId lease) {
    return leases.contains(lease);
  }

  boolean hasRunOut(LeaseId lease) {
    return leases.hasRunOut(lease);
  }

  /** Whether the lease has years left. Without a leader, whether its checkpoint has. */
  boolean isHeld(LeaseId lease) {
    return describe(lease).isHeld();
  }

  LeaseTtl describe(LeaseId lease) {
    return leases.describe(lease, term, List.of());
  }

  LeaseTtl describeWithKeys(LeaseId lease) {
    return leases.describe(
        lease, term, keyspace.attachedTo(lease).stream().limit(LeaseTtl.NAMED_KEYS).toList());
  }

  boolean hasRenewalStreams() {
    return renewalStreams;
  }

  boolean hasMemberDown() {
    return memberDown;
  }

  boolean isFenced() {
    return fenced;
  }

  boolean hasPlaceholders() {
    return placeholders;
  }

  boolean isStopped() {
    return link.isStopped();
  }

  /** Neither stopped nor stalled. */
  boolean isAnswering() {
    return !link.isStopped() && !link.isStalled();
  }

  /** Whether a member leads and answers. */
  boolean isLeading() {
    return isAnswering() && !placeholders;
  }

  boolean servesReads() {
    return isAnswering()
        && (!placeholders || shipper.filter(SimulatedProcess::isRunning).isPresent());
  }

  /** Whether a write would succeed at this moment. False during a stall too. */
  boolean takesWrites() {
    return isLeading() && !fenced;
  }

  /** Grows with every change of state, except for that of expiry times. */
  long version() {
    return changes + leases.changes() + revision();
  }

  /** The most requests of lease channels that were unanswered at once. */
  int mostChannelRequestsInFlight() {
    return load.mostInFlight();
  }

  long channelRequests() {
    return load.total();
  }

  ServerLink link() {
    return link;
  }

  ChannelLoad load() {
    return load;
  }

  @Override
  public String toString() {
    return name;
  }
}
