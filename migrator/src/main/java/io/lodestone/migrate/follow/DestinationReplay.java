package io.lodestone.migrate.follow;

import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.lockstep.HistorySynthesisOptions;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Replays the source's revisions on a running destination, by a {@link RevisionReplaySink}. If the
 * destination is not running yet, an {@code OfflineDestinationWriter} takes the revisions instead.
 */
public record DestinationReplay(RevisionReplaySink sink) implements RunningDestination {
  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    sink.accept(item);
  }

  @Override
  public void settle() throws IOException, InterruptedException {
    sink.commit();
  }

  @Override
  public long revision() {
    return sink.revision();
  }

  @Override
  public int leases() {
    return sink.leases();
  }

  @Override
  public long compactRevision() {
    return sink.compactRevision();
  }

  @Override
  public void compact(long revision) throws InterruptedException {
    sink.compact(revision);
  }

  @Override
  public long head(EtcdConnection cluster) {
    return cluster.revision();
  }

  @Override
  public void alignLeases(Set<LeaseId> live) throws InterruptedException {
    sink.alignLeases(live);
  }

  @Override
  public void copyUsers(UserCopy copy) throws IOException, InterruptedException {
    copy.run();
  }

  @Override
  public boolean raiseRaftIndex(EtcdConnection cluster, long entries) throws InterruptedException {
    try {
      return entries <= RaftIndexes.MOST_ENTRIES && HarmlessProposals.send(cluster, entries) > 0;
    } catch (LodestoneException e) {
      RaftIndexes.warnOfFailure(e);
      return false;
    }
  }

  @Override
  public long generation() {
    return 0;
  }

  /** Does nothing, since every transaction is applied when it is answered. */
  @Override
  public void hurry() {}

  @Override
  public void enterFence(Duration timeout) {
    sink.limitTimeout(timeout);
  }

  /** Does nothing, since the destination has always taken writes. */
  @Override
  public void open() {}

  /** Returns false, since the API grants leases only with their own TTLs. */
  @Override
  public boolean holdsLeases() {
    return false;
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }

  /** Continues after the revision that the destination has, and keeps its leases alive. */
  public static DestinationReplay connect(MigrationContext migration)
      throws IOException, InterruptedException {
    MigrationOptions options = migration.options();
    EtcdConnection destination = migration.destination();
    Set<Reason> bases =
        options.seed().isPresent()
            ? EnumSet.of(Reason.COMPACTED)
            : EnumSet.of(Reason.INITIAL, Reason.COMPACTED);
    HistorySynthesisOptions synthesis =
        new HistorySynthesisOptions(
            new SnapshotFileBuffer(migration.directory().fresh("base")),
            bases,
            new HistorySynthesisProgress(
                destination, options.seed().isEmpty(), migration.tracker()));
    return new DestinationReplay(
        RevisionReplaySink.synthesizing(
            destination,
            new LeaseCalls(migration.source())::grantedTtl,
            options.settings().timeout(),
            synthesis));
  }

  @Override
  public List<AlarmMember> alarms(EtcdConnection cluster) {
    return cluster.alarms();
  }
}
