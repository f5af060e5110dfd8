package io.lodestone.migrate.follow;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.client.EtcdConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A destination that runs and takes the source's revisions: through its API ({@link
 * DestinationReplay}), or as entries of its log ({@code DestinationShipping}). Confined to the
 * migration's thread.
 */
public interface RunningDestination extends RevisionReceiver, AutoCloseable {
  /** The revision at which it was compacted last; -1 if it was not. */
  long compactRevision();

  /** Compacts it at {@code revision}, unless it is compacted that far. */
  void compact(long revision) throws InterruptedException;

  /**
   * Its newest revision, with whatever other clients have written to {@code cluster}. Another
   * thread may call this while the destination is not used otherwise.
   */
  long head(EtcdConnection cluster);

  /** The alarms of {@code cluster}. May be called from any thread. */
  List<AlarmMember> alarms(EtcdConnection cluster);

  /** Makes its leases equal to {@code live}, after it has the source's last revision. */
  void alignLeases(Set<LeaseId> live) throws InterruptedException;

  /** Gives it the source's users, roles and passwords, and records that in the journal. */
  void copyUsers(UserCopy copy) throws IOException, InterruptedException;

  /**
   * Raises the Raft index of {@code cluster} by {@code entries}, or by as many as take a moment.
   * Returns false if it cannot.
   */
  boolean raiseRaftIndex(EtcdConnection cluster, long entries)
      throws IOException, InterruptedException;

  /** Changes whenever its data were replaced in a way that no watch reports. */
  long generation();

  /** Waits until its members have applied what they have, and passes changes on without delay. */
  void hurry() throws InterruptedException;

  /** Called before writers are stopped. From then on it may be away for {@code timeout} at most. */
  void enterFence(Duration timeout);

  /** Lets it take clients' writes. Leases that are not held are renewed until it is closed. */
  void open() throws IOException, InterruptedException;

  /** Whether every lease is held when it opens, so that none needs a renewal. */
  boolean holdsLeases();

  @Override
  void close() throws IOException;
}
