package io.lodestone.migrate;

import io.lodestone.api.LeaseId;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * Replays the source's revisions on a running destination, by a {@link RevisionReplaySink}. If the
 * destination is not running yet, an {@link OfflineDestinationWriter} takes the revisions instead.
 */
record DestinationReplay(RevisionReplaySink sink) implements RunningDestination {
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

  @Override
  public void releaseLeases() throws InterruptedException {
    sink.releaseLeases();
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }
}
