package io.lodestone.backup;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/**
 * Leaves the agent's own lease out of the source cluster's revision stream. This lease has no keys,
 * and does not belong in the backup. Immutable.
 */
record LeaseFilteringSource(RevisionSource source, LeaseId own) implements RevisionSource {
  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException, InterruptedException {
    return new Filtered(source.openAtBase(reason), own);
  }

  @Override
  public RevisionStream openAfter(long revision) throws IOException, InterruptedException {
    return new Filtered(source.openAfter(revision), own);
  }

  @Override
  public RevisionStream openAfter(long revision, Collection<LeaseId> leases)
      throws IOException, InterruptedException {
    return new Filtered(source.openAfter(revision, leases), own);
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
