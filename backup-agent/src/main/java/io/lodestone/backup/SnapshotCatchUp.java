package io.lodestone.backup;

import com.google.common.math.LongMath;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.KeyspaceWatch;
import io.lodestone.client.SnapshotDecoder;
import io.lodestone.client.follow.ClusterSnapshotSource;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.math.RoundingMode;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a cluster's changes like {@code watch}, but takes a large backlog from a snapshot. For each
 * thousand revisions that a watch is behind, etcd reads the whole remaining backlog, and holds up
 * its writes meanwhile. A snapshot has the same rows, and is read once. Immutable.
 */
@NullMarked
record SnapshotCatchUp(
    RevisionSource watch, EtcdConnection cluster, FollowOptions options, Clock clock)
    implements RevisionSource {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCatchUp.class);
  private static final long REVISIONS_PER_ROUND = 1_000;
  private static final long SAMPLED_REVISIONS = 16;
  private static final Duration SAMPLE_TIMEOUT = Duration.ofSeconds(5);

  /** Below either of these, the watch is about as quick as the look at its cost. */
  private static final long FEW_REVISIONS = 200;

  private static final long FEW_BYTES = 16 << 20;

  /** A byte that etcd reads for a watch costs it at least as much as this many in a snapshot. */
  private static final int WATCH_COST = 3;

  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException, InterruptedException {
    return watch.openAtBase(reason);
  }

  @Override
  public RevisionStream openAfter(long revision) throws IOException, InterruptedException {
    return openAfter(revision, List.of());
  }

  @Override
  public RevisionStream openAfter(long revision, Collection<LeaseId> leases)
      throws IOException, InterruptedException {
    try {
      if (isSnapshotCheaper(revision)) {
        LOG.atInfo().addKeyValue("after", revision).log("reading the changes from a snapshot");
        SnapshotDecoder newRows =
            file -> SnapshotFileSource.from(file, new Revision(revision + 1, 0));
        RevisionStream snapshot =
            new ClusterSnapshotSource(cluster, newRows, options, clock)
                .openAtBase(Reason.REQUESTED);
        return new SnapshotChanges(snapshot, revision, leases, watch);
      }
    } catch (LodestoneException e) {
      // The watch may need fewer rights, or use another member. Otherwise it reports the failure.
      LOG.atDebug().setCause(e).log("cannot tell whether a snapshot is cheaper than the watch");
    }
    return watch.openAfter(revision, leases);
  }

  private boolean isSnapshotCheaper(long after) throws InterruptedException {
    long head = cluster.revision();
    long behind = head - after;
    Endpoint member = cluster.endpoints().get(0);
    if (after < 1
        || behind < FEW_REVISIONS
        || new CompactionProbe(cluster).isCompactedPast(member, after)) {
      return false;
    }
    long rounds = LongMath.divide(behind, REVISIONS_PER_ROUND, RoundingMode.UP);
    double watchedBytes = bytesPerRevision(member, head) * behind * (rounds + 1) / 2;
    return watchedBytes >= FEW_BYTES
        && watchedBytes * WATCH_COST >= cluster.status(member).getDbSize();
  }

  /** An estimate from the newest revisions; 0 if they do not arrive. */
  private double bytesPerRevision(Endpoint member, long head) throws InterruptedException {
    long first = head - SAMPLED_REVISIONS + 1;
    try (KeyspaceWatch sample =
        KeyspaceWatch.open(cluster, member, KeyRange.all(), first, SAMPLE_TIMEOUT)) {
      WatchResponse events = sample.poll(SAMPLE_TIMEOUT).orElse(WatchResponse.getDefaultInstance());
      if (events.getEventsCount() == 0) {
        return 0;
      }
      long last = events.getEvents(events.getEventsCount() - 1).getKv().getModRevision();
      return (double) events.getSerializedSize() / (last - first + 1);
    }
  }
}
