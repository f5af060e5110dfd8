package io.lodestone.client.follow;

import io.lodestone.api.LeaseId;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.SnapshotDecoder;
import io.lodestone.client.spool.Spool;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Reads all changes of a running etcd cluster (3.4 to 3.7) as a stream of revisions. The stream
 * begins with a snapshot, the base, and continues with a watch over all keys. What a watch does not
 * report is polled.
 *
 * <p>The stream survives the loss of members and connections. It fails only if a person has to act:
 * a missing permission, another cluster at the endpoints, or a full disk queue. It starts again
 * with a new base, and gives the reason, if the cluster has compacted revisions that were not read
 * yet, has another history, or has changed its users, which only a snapshot has completely.
 *
 * <p>If authentication is on, a base needs the root role, and a stream without a base needs READ on
 * all keys. If a lease ends while no stream is open, the next stream reports that only if its
 * reader names the lease. Changes of users are reported from the moment that a stream is open, so a
 * reader that continues a copy compares its users after that moment.
 *
 * <p>While nothing changes, the cluster is asked for its revision once per heartbeat. A {@code
 * Complete} with the same revision and a later time means that nothing has changed.
 *
 * <p>Each stream has two threads of its own, and a third one while it downloads a snapshot.
 * Thread-safe.
 */
public final class EtcdClusterSource implements RevisionSource {
  private final EtcdConnection connection;
  private final SnapshotDecoder decoder;
  private final FollowOptions options;
  private final Clock clock;
  private final Optional<Runnable> authListener;
  private final Optional<RevisionRecord> knownChange;

  /**
   * @param connection the caller closes it, after the streams
   */
  public EtcdClusterSource(
      EtcdConnection connection, SnapshotDecoder decoder, FollowOptions options, Clock clock) {
    this(connection, decoder, options, clock, Optional.empty(), Optional.empty());
  }

  private EtcdClusterSource(
      EtcdConnection connection,
      SnapshotDecoder decoder,
      FollowOptions options,
      Clock clock,
      Optional<Runnable> authListener,
      Optional<RevisionRecord> knownChange) {
    this.knownChange = knownChange;
    this.authListener = authListener;
    this.connection = connection;
    this.decoder = decoder;
    this.options = options;
    this.clock = clock;
  }

  /**
   * The same source for a reader that takes its own snapshot when users or roles change. Its
   * streams then call {@code listener}, on one of their threads, and continue without a base.
   */
  public EtcdClusterSource reportingAuthChangesTo(Runnable listener) {
    return new EtcdClusterSource(
        connection, decoder, options, clock, Optional.of(listener), knownChange);
  }

  /**
   * The same source for a reader that holds this change. If the cluster has not made it, now or at
   * a later connection, a stream continues with a base whose reason is {@link Reason#DIVERGED}.
   */
  public EtcdClusterSource whichMade(RevisionRecord change) {
    return new EtcdClusterSource(
        connection, decoder, options, clock, authListener, Optional.of(change));
  }

  /** Fails at once if the cluster cannot be reached or denies access. */
  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    connection.revision();
    return open(Optional.of(reason), 0, List.of());
  }

  /** Fails at once if the cluster cannot be reached or denies access. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    return openAfter(revision, List.of());
  }

  @Override
  public RevisionStream openAfter(long revision, Collection<LeaseId> leases) throws IOException {
    long head = connection.revision();
    if (revision < 1) {
      return open(Optional.of(Reason.INITIAL), 0, List.of());
    }
    return open(
        head < revision ? Optional.of(Reason.DIVERGED) : Optional.empty(), revision, leases);
  }

  private ClusterRevisionStream open(
      Optional<Reason> base, long position, Collection<LeaseId> leases) throws IOException {
    ScratchDirectory scratch = ScratchDirectory.create(options.spoolDirectory(), "stream");
    Spool spool = new Spool(scratch, options.memoryBytes(), options.diskBytes());
    PolledClusterState polled = new PolledClusterState();
    ClusterStatePoller side = new ClusterStatePoller(connection, polled, options, clock);
    authListener.ifPresent(side::reportAuthChangesTo);
    if (base.isEmpty()) {
      side.followLeases(polled.epoch(), List.copyOf(leases));
      side.followAuth(polled.epoch());
    }
    ResumingWatcher watcher =
        new ResumingWatcher(
            connection, options, clock, scratch, spool, polled, side, base, position);
    knownChange.ifPresent(watcher::expect);
    String name = "cluster-" + connection.clusterId();
    ClusterRevisionStream stream =
        new ClusterRevisionStream(scratch, spool, decoder, watcher, side, name, position);
    stream.start();
    return stream;
  }
}
