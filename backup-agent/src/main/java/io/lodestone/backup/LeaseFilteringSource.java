package io.lodestone.backup;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.leases.LeaseRefreshFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Leaves out of the source cluster's revision stream what a backup does not need of leases: most
 * refreshed TTLs, and the agent's own lease, which has no keys. Immutable.
 */
record LeaseFilteringSource(RevisionSource source, Optional<LeaseId> own)
    implements RevisionSource {
  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException, InterruptedException {
    return filtered(source.openAtBase(reason), List.of());
  }

  @Override
  public RevisionStream openAfter(long revision) throws IOException, InterruptedException {
    return filtered(source.openAfter(revision), List.of());
  }

  @Override
  public RevisionStream openAfter(long revision, Collection<LeaseId> leases)
      throws IOException, InterruptedException {
    return filtered(source.openAfter(revision, leases), leases);
  }

  private RevisionStream filtered(RevisionStream all, Collection<LeaseId> known) {
    return new LeaseRefreshFilter(own.isPresent() ? new Filtered(all, own.get()) : all, known);
  }

  private record Filtered(RevisionStream stream, LeaseId own) implements RevisionStream {
    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
      return stream.poll(maxWait).filter(item -> !isOwn(item));
    }

    private boolean isOwn(StreamItem item) {
      return (item instanceof LeaseState lease && lease.id().equals(own))
          || (item instanceof LeaseGone gone && gone.id().equals(own));
    }

    @Override
    public void trackLeases(Collection<LeaseId> leases) {
      stream.trackLeases(leases);
    }

    @Override
    public long waitingBytes() {
      return stream.waitingBytes();
    }

    @Override
    public void close() throws IOException {
      stream.close();
    }
  }
}
