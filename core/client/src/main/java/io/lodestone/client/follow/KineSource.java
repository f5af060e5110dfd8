package io.lodestone.client.follow;

import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.Kine;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Reads kine by ranges and a watch alone, and delivers it as the history of a whole cluster, with
 * kine's revisions. Each hole between them becomes the deletion of a key that never existed, and
 * each TTL a lease. Thread-safe.
 */
@NullMarked
public final class KineSource implements RevisionSource {
  private final RevisionSource keys;

  private final Clock clock;

  private KineSource(RevisionSource keys, Clock clock) {
    this.keys = keys;
    this.clock = clock;
  }

  /** Returns a source of a base and all later changes. The caller closes the connection. */
  public static KineSource following(EtcdConnection kine, FollowOptions options, Clock clock) {
    return new KineSource(new PrefixSource(kine, Kine.KEYS.start(), options, clock), clock);
  }

  /** Returns a source of a base alone. The caller closes the connection. */
  public static KineSource snapshots(EtcdConnection kine, FollowOptions options, Clock clock) {
    return new KineSource(new PrefixSnapshotSource(kine, Kine.KEYS.start(), options, clock), clock);
  }

  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException, InterruptedException {
    return new Gapless(keys.openAtBase(reason), 0, clock.instant());
  }

  @Override
  public RevisionStream openAfter(long revision) throws IOException, InterruptedException {
    return new Gapless(keys.openAfter(revision), revision, clock.instant());
  }

  /** Confined to the reader's thread, except for {@link #close}. */
  private static final class Gapless implements RevisionStream {
    private final RevisionStream keys;
    private final Set<Long> leases = new HashSet<>();

    /** The item that has been read, and waits for those that must come before it. */
    private Optional<StreamItem> waiting = Optional.empty();

    private boolean inBase;
    private long begun;
    private long complete;

    /** The time for a gap before a change: it must not be later than that of the change. */
    private Instant lastMark;

    Gapless(RevisionStream keys, long position, Instant openedAt) {
      this.lastMark = openedAt;
      this.keys = keys;
      this.begun = position;
      this.complete = position;
    }

    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
      if (waiting.isEmpty()) {
        waiting = keys.poll(maxWait);
      }
      if (waiting.isEmpty()) {
        return Optional.empty();
      }
      StreamItem item = waiting.get();
      Optional<StreamItem> before = inBase ? Optional.empty() : missingBefore(item);
      if (before.isEmpty()) {
        waiting = Optional.empty();
      }
      return Optional.of(delivered(before.orElse(item)));
    }

    private Optional<StreamItem> missingBefore(StreamItem item) {
      if (item instanceof RevisionRecord row) {
        return gapUpTo(row.main() - 1, lastMark).or(() -> newLease(row));
      }
      return item instanceof Complete mark && mark.revision() > begun
          ? gapUpTo(mark.revision(), mark.at())
          : Optional.empty();
    }

    private Optional<StreamItem> gapUpTo(long revision, Instant at) {
      if (begun > complete) {
        return Optional.of(new Complete(begun, at));
      }
      return begun < revision ? Optional.of(Kine.gap(begun + 1)) : Optional.empty();
    }

    private Optional<StreamItem> newLease(RevisionRecord row) {
      long lease = row.tombstone() ? 0 : row.keyValue().getLease();
      return lease == 0 || leases.contains(lease)
          ? Optional.empty()
          : Optional.of(Kine.lease(lease));
    }

    private StreamItem delivered(StreamItem item) {
      if (item instanceof BaseStart start) {
        inBase = true;
        leases.clear();
        return new BaseStart(start.origin(), start.capturedAt(), start.reason());
      }
      if (item instanceof LeaseState lease) {
        leases.add(lease.id().value());
      } else if (item instanceof RevisionRecord row) {
        begun = row.main();
      } else if (item instanceof Complete mark) {
        inBase = false;
        begun = mark.revision();
        complete = mark.revision();
        lastMark = mark.at();
      }
      return item;
    }

    @Override
    public void close() throws IOException {
      keys.close();
    }
  }
}
