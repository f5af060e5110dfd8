package io.lodestone.migrate.lateseed;

import com.google.common.collect.Sets;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.LeaseReader;
import io.lodestone.migrate.follow.RevisionReceiver;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Adds the leases that were granted after the last poll to the destination's data. etcd attaches
 * keys to leases when it starts, so a key whose lease were granted later would never expire.
 * Confined to the migration's thread.
 */
final class LeaseCompletion implements RevisionReceiver {
  private final RevisionReceiver writer;
  private final Set<LeaseId> written = new HashSet<>();

  LeaseCompletion(RevisionReceiver writer) {
    this.writer = writer;
  }

  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    writer.accept(item);
    if (item instanceof LeaseState lease) {
      written.add(lease.id());
    } else if (item instanceof LeaseGone gone) {
      written.remove(gone.id());
    } else if (item instanceof BaseStart) {
      written.clear();
    }
  }

  /** Call it when the source is fenced, and its last revision is written. */
  void addMissing(EtcdConnection source) throws IOException, InterruptedException {
    for (Map.Entry<LeaseId, LeaseTimeToLiveResponse> lease :
        new LeaseReader(source).read(Sets.difference(source.leases(), written)).entrySet()) {
      // Behind the fence, a lease that has run out still has its keys.
      long ttl = lease.getValue().getGrantedTTL();
      if (ttl > 0) {
        accept(new LeaseState(lease.getKey(), ttl, ttl));
      }
    }
  }

  @Override
  public void settle() throws IOException, InterruptedException {
    writer.settle();
  }

  @Override
  public long revision() {
    return writer.revision();
  }

  @Override
  public int leases() {
    return written.size();
  }
}
