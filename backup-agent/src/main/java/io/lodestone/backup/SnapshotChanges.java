package io.lodestone.backup;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the rows of a snapshot after some revision as a watch would have: revision by revision,
 * after the leases that have begun or ended. A watch continues where the snapshot ends. It also
 * takes over if the snapshot cannot be downloaded or lacks a revision, and so decides whether that
 * needs a base. Confined to one thread, except for {@link #close}.
 */
@NullMarked
final class SnapshotChanges implements RevisionStream {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotChanges.class);

  private final RevisionStream snapshot;
  private final long after;
  private final RevisionSource watch;
  private final Deque<StreamItem> ready = new ArrayDeque<>();
  private final Map<LeaseId, LeaseState> leasesOfSnapshot = new HashMap<>();
  private Set<LeaseId> leasesOfReader;
  private Optional<Instant> capturedAt = Optional.empty();

  /** The revision of the last row that was delivered or is ready. */
  private long revision;

  private boolean snapshotEnded;
  private volatile Optional<RevisionStream> watched = Optional.empty();

  /**
   * @param snapshot a base without its rows up to {@code after}; closed with this stream
   * @param leases those that the reader knows
   */
  SnapshotChanges(
      RevisionStream snapshot, long after, Collection<LeaseId> leases, RevisionSource watch) {
    this.snapshot = snapshot;
    this.after = after;
    this.revision = after;
    this.leasesOfReader = Set.copyOf(leases);
    this.watch = watch;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    while (ready.isEmpty() && !snapshotEnded) {
      Optional<StreamItem> item = pollSnapshot(maxWait);
      if (item.isEmpty()) {
        return item;
      }
      take(item.get());
    }
    if (!ready.isEmpty()) {
      return Optional.of(ready.remove());
    }
    if (watched.isEmpty()) {
      snapshot.close();
      watched = Optional.of(watch.openAfter(revision, leasesOfReader));
    }
    return watched.get().poll(maxWait);
  }

  /** The user may lack the root role, or the spool the room. */
  private Optional<StreamItem> pollSnapshot(Duration maxWait)
      throws IOException, InterruptedException {
    try {
      return snapshot.poll(maxWait);
    } catch (LodestoneException e) {
      if (revision > after) {
        throw e; // The reader may have a part of this revision.
      }
      LOG.atInfo()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot get a snapshot; reading the changes from a watch");
      snapshotEnded = true;
      return Optional.empty();
    }
  }

  private void take(StreamItem item) {
    if (item instanceof RevisionRecord row) {
      takeRow(row);
    } else if (item instanceof BaseStart start) {
      capturedAt = Optional.of(start.capturedAt());
    } else if (item instanceof Compaction compaction) {
      snapshotEnded = compaction.scheduled() > after;
    } else if (item instanceof LeaseState lease) {
      leasesOfSnapshot.put(lease.id(), lease);
    } else if (item instanceof Complete || item instanceof StreamItem.End) {
      completeRevision();
      snapshotEnded = true;
    }
  }

  private void takeRow(RevisionRecord row) {
    if (row.main() != revision) {
      completeRevision();
      if (row.main() != revision + 1) {
        snapshotEnded = true;
        return;
      }
      if (revision == after) {
        reportLeases();
      }
      revision = row.main();
    }
    ready.add(row);
  }

  /** The times are a nanosecond apart, so that each revision can be selected by its time. */
  private void completeRevision() {
    if (revision > after) {
      ready.add(new Complete(revision, capturedAt.orElseThrow().plusNanos(revision - after)));
    }
  }

  private void reportLeases() {
    Set<LeaseId> live = leasesOfSnapshot.keySet();
    Sets.difference(leasesOfReader, live).forEach(id -> ready.add(new LeaseGone(id)));
    ready.addAll(Maps.filterKeys(leasesOfSnapshot, id -> !leasesOfReader.contains(id)).values());
    leasesOfReader = live;
  }

  @Override
  public long waitingBytes() {
    return watched.map(RevisionStream::waitingBytes).orElse(0L);
  }

  @Override
  public void close() throws IOException {
    try (snapshot) {
      if (watched.isPresent()) {
        watched.get().close();
      }
    }
  }
}
