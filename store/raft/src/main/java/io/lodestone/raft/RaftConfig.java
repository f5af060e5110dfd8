package io.lodestone.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of one member of a Raft group. {@link #start} and {@link #peers} are used only
 * if the directory contains no Raft log yet. After that, the log determines who the members are.
 *
 * @param clusterId the same on all members, and different from every other cluster's; not 0
 * @param memberId id of this member; not 0
 * @param peers for a new cluster, all its members including this one; for an existing cluster, only
 *     this member, as voter or as learner
 * @param listenHost address on which to listen, at {@code listenPort}
 * @param directory directory of the Raft log; created if it does not exist
 * @param heartbeat interval of the leader's heartbeats while it has nothing else to send
 * @param election minimum time without a leader before a member calls an election; the maximum is
 *     twice as long
 * @param requestTimeout how long a proposal, a read barrier or a change of members waits before it
 *     fails
 * @param snapshotCount how many commands the log collects before its beginning may be deleted
 * @param catchUpCommands how many commands stay in the log nevertheless, for slow members; fewer if
 *     the commands are large
 */
public record RaftConfig(
    long clusterId,
    long memberId,
    Start start,
    List<Peer> peers,
    String listenHost,
    int listenPort,
    Path directory,
    Duration heartbeat,
    Duration election,
    Duration requestTimeout,
    long snapshotCount,
    long catchUpCommands,
    Optional<PeerTls> tls) {
  /** How a member without a log begins. */
  public enum Start {
    /** With the others of {@link RaftConfig#peers}, all of which begin with the same state. */
    NEW,
    /** By waiting until a member of the cluster adds it with {@link Consensus#change}. */
    JOIN
  }

  /** etcd's {@code --snapshot-count}. */
  public static final long DEFAULT_SNAPSHOT_COUNT = 100_000;

  /**
   * Ten times etcd's {@code --experimental-snapshot-catchup-entries}: a member that lags farther
   * installs a snapshot, which disconnects its clients, unlike in etcd.
   */
  public static final long DEFAULT_CATCH_UP_COMMANDS = 50_000;

  /** etcd's {@code --heartbeat-interval}. */
  public static final Duration DEFAULT_HEARTBEAT = Duration.ofMillis(100);

  /** etcd's {@code --election-timeout}. */
  public static final Duration DEFAULT_ELECTION = Duration.ofSeconds(1);

  public RaftConfig {
    peers = List.copyOf(peers);
    if (clusterId == 0 || memberId == 0) {
      throw new IllegalArgumentException("0 is no id");
    }
    if (peers.stream().noneMatch(peer -> peer.id() == memberId)) {
      throw new IllegalArgumentException("this member is not among the peers: " + peers);
    }
    if (heartbeat.compareTo(election) >= 0) {
      throw new IllegalArgumentException("heartbeats are as rare as elections: " + heartbeat);
    }
  }

  /** etcd's request timeout: 5 s for the disks, and the time of two elections. */
  public static Duration requestTimeout(Duration election) {
    return Duration.ofSeconds(5).plus(election.multipliedBy(2));
  }

  /** This member's entry in {@link #peers}. */
  public Peer self() {
    return peers.stream().filter(peer -> peer.id() == memberId).findFirst().orElseThrow();
  }
}
