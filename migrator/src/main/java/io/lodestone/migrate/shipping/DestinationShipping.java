package io.lodestone.migrate.shipping;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.follow.RevisionTransfer;
import io.lodestone.migrate.follow.RunningDestination;
import io.lodestone.migrate.follow.UserCopy;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Ships the source's revisions to a destination that follows the migration as its Raft leader. */
final class DestinationShipping implements RunningDestination {
  /** Changes gather for so long, since each batch costs every member a request and a sync. */
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * If etcd applies more than 128 revisions at once, its watches fall behind for up to 100 ms.
   * Writers would wait for that, since the running digests come from watches.
   */
  private static final int MOST_REVISIONS_IN_FENCE = 64;

  private static final int MOST_EMPTY_ENTRIES = 20_000;

  private final ShippingSink sink;
  private final MigrationStateTracker tracker;
  private long settledRevision;
  private long lingerNanos = LINGER_NANOS;
  private boolean fenced;

  /** Closes {@code sink}, which is started already. */
  DestinationShipping(ShippingSink sink, MigrationStateTracker tracker) {
    this.sink = sink;
    this.tracker = tracker;
  }

  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    sink.accept(item);
    if (fenced && sink.revision() - settledRevision >= MOST_REVISIONS_IN_FENCE) {
      settle();
    }
  }

  @Override
  public void settle() throws InterruptedException {
    if (fenced) {
      sink.replicate();
      settledRevision = sink.revision();
      return;
    }
    long begun = System.nanoTime();
    sink.commit();
    long batch = sink.revision() - settledRevision;
    settledRevision = sink.revision();
    if (batch > 0 && batch < RevisionTransfer.MOST_ITEMS / 4) {
      TimeUnit.NANOSECONDS.sleep(lingerNanos - (System.nanoTime() - begun));
    }
  }

  @Override
  public long revision() {
    return sink.revision();
  }

  @Override
  public int leases() {
    return sink.leases().size();
  }

  @Override
  public long compactRevision() {
    return sink.compactRevision();
  }

  @Override
  public void compact(long revision) throws InterruptedException {
    sink.compact(revision);
    sink.commitAtOnce();
  }

  /** Asks nobody, since a write can reach the members only through this leader. */
  @Override
  public long head(EtcdConnection cluster) {
    return sink.revision();
  }

  @Override
  public void alignLeases(Set<LeaseId> live) throws InterruptedException {
    sink.alignLeases(live);
  }

  /** Sends a whole snapshot, since etcd 3.4 takes password hashes in no other way. */
  @Override
  public void copyUsers(UserCopy copy) throws IOException, InterruptedException {
    sink.installNewBase();
  }

  /** Skips a long way with a snapshot, which gets an index above the source's. */
  @Override
  public boolean raiseRaftIndex(EtcdConnection cluster, long entries)
      throws IOException, InterruptedException {
    if (entries > RaftIndexes.MOST_ENTRIES) {
      sink.installNewBase();
    } else {
      sink.appendEmpty((int) Math.min(entries, MOST_EMPTY_ENTRIES));
    }
    return true;
  }

  @Override
  public long generation() {
    return sink.snapshotsInstalled();
  }

  @Override
  public void hurry() throws InterruptedException {
    lingerNanos = 0;
    sink.awaitApplied();
  }

  @Override
  public void enterFence(Duration timeout) {
    fenced = true;
    sink.limitTimeout(timeout);
    sink.commitOnSending();
    sink.holdLeases();
  }

  @Override
  public void open() throws IOException, InterruptedException {
    tracker.enter(Phase.HANDOVER);
    tracker.journal().record(Event.HANDING_OVER, Map.of());
    sink.handOver();
    tracker.noteResult(Event.HANDED_OVER, Map.of());
  }

  /** Returns true, since the first leader gives each lease the time of its checkpoint. */
  @Override
  public boolean holdsLeases() {
    return true;
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }

  /** Returns none, since an alarm is a log entry, and this leader ships no such entries. */
  @Override
  public List<AlarmMember> alarms(EtcdConnection cluster) {
    return List.of();
  }
}
