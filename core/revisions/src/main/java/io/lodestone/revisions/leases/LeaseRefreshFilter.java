package io.lodestone.revisions.leases;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * Leaves out of a cluster's stream the refreshed TTLs that a reader can compute with {@link
 * LeaseCountdowns}. New and ended leases pass at once. Of the others, it reports:
 *
 * <ul>
 *   <li>the first refresh, and one that shows a renewal;
 *   <li>a second renewal within an hour as the full TTL, and then nothing while renewals go on;
 *   <li>the real TTL again after an hour without a renewal.
 * </ul>
 *
 * <p>So a lease costs a few items an hour at most, whatever its client does. These items pass
 * together every ten seconds, so that they do not make a backup store an entry each second.
 * Confined to one thread.
 */
public final class LeaseRefreshFilter implements RevisionStream {
  /** Covers whole seconds in TTLs, and the time between a poll and the mark before it. */
  private static final long TOLERANCE_SECONDS = 10;

  private static final long KEPT_ALIVE_SECONDS = 3_600;
  private static final long BATCH_SECONDS = 10;
  private static final int NEVER = Integer.MIN_VALUE / 2;

  /** What is known of a lease. Times are those of {@link #time}. */
  private record Seen(long grantedSeconds, long expiry, int renewed, boolean reportedFull) {}

  /** A lease of a base or of an earlier stream, whose remaining TTL may be old. */
  private static final Seen UNREFRESHED = new Seen(-1, 0, NEVER, false);

  private final RevisionStream source;
  private final FollowedTime time = new FollowedTime();
  private final Map<LeaseId, Seen> leases = new HashMap<>();
  private final Map<LeaseId, LeaseState> delayed = new LinkedHashMap<>();
  private final Queue<StreamItem> ready = new ArrayDeque<>();
  private long nextBatch;
  private boolean inBase;
  private boolean inRevision;

  /**
   * @param source closed with this stream
   * @param known the leases that the reader has from before this stream
   */
  public LeaseRefreshFilter(RevisionStream source, Collection<LeaseId> known) {
    this.source = source;
    known.forEach(lease -> leases.put(lease, UNREFRESHED));
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    for (Duration wait = maxWait; ready.isEmpty(); wait = Duration.ZERO) {
      Optional<StreamItem> item = source.poll(wait);
      if (item.isEmpty()) {
        return item;
      }
      take(item.get());
    }
    return Optional.of(ready.remove());
  }

  private void take(StreamItem item) {
    if (item instanceof LeaseState lease && !inBase) {
      observe(lease);
      return;
    }
    if (item instanceof Complete mark) {
      complete(mark);
      return;
    }
    if (item instanceof RevisionRecord) {
      inRevision = true;
    } else if (item instanceof LeaseState ofBase) {
      leases.put(ofBase.id(), UNREFRESHED);
    } else if (item instanceof LeaseGone gone) {
      leases.remove(gone.id());
      delayed.remove(gone.id());
    } else if (item instanceof BaseStart) {
      inBase = true;
      leases.clear();
      delayed.clear();
    }
    ready.add(item);
  }

  /** Leases must not come between a revision's records and its mark. */
  private void complete(Complete mark) {
    time.advance(mark);
    if (!inRevision) {
      releaseDelayed();
    }
    ready.add(mark);
    releaseDelayed();
    inBase = false;
    inRevision = false;
  }

  private void releaseDelayed() {
    if (!delayed.isEmpty() && time.seconds() >= nextBatch) {
      ready.addAll(delayed.values());
      delayed.clear();
      nextBatch = time.seconds() + BATCH_SECONDS;
    }
  }

  private void observe(LeaseState lease) {
    Seen before = leases.get(lease.id());
    if (UNREFRESHED.equals(before)) {
      remember(lease, NEVER, false);
      delayed.put(lease.id(), lease);
    } else if (before == null || before.grantedSeconds() != lease.grantedTtlSeconds()) {
      remember(lease, NEVER, false);
      delayed.remove(lease.id());
      ready.add(lease);
    } else {
      refresh(before, lease);
    }
  }

  private void refresh(Seen before, LeaseState lease) {
    long shift = expiry(lease) - before.expiry();
    int renewed = shift > TOLERANCE_SECONDS ? Math.toIntExact(time.seconds()) : before.renewed();
    boolean renewedLately = time.seconds() - before.renewed() < KEPT_ALIVE_SECONDS;
    boolean full = renewedLately && (shift > TOLERANCE_SECONDS || before.reportedFull());
    if (full == before.reportedFull() && Math.abs(shift) <= TOLERANCE_SECONDS) {
      return;
    }
    remember(lease, renewed, full);
    if (!full) {
      delayed.put(lease.id(), lease);
    } else if (!before.reportedFull()) {
      delayed.put(lease.id(), new LeaseState(lease.id(), lease.grantedTtlSeconds(), 0));
    }
  }

  private void remember(LeaseState lease, int renewed, boolean reportedFull) {
    leases.put(
        lease.id(), new Seen(lease.grantedTtlSeconds(), expiry(lease), renewed, reportedFull));
  }

  /** An unknown TTL seems renewed at each refresh, and so is soon left out too. */
  private long expiry(LeaseState lease) {
    return time.seconds() + lease.remainingTtlSeconds();
  }

  @Override
  public void trackLeases(Collection<LeaseId> more) {
    source.trackLeases(more);
  }

  @Override
  public long waitingBytes() {
    return source.waitingBytes();
  }

  @Override
  public long receivedRevision() {
    return source.receivedRevision();
  }

  @Override
  public Optional<RuntimeException> pendingFailure() {
    return source.pendingFailure();
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
