package io.lodestone.migrate;

import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;

/**
 * Replays the source's revisions on a running destination, by a {@link RevisionReplaySink}. If the
 * destination is not running yet, an {@link OfflineDestinationWriter} takes the revisions instead.
 */
record DestinationReplay(RevisionReplaySink sink) implements RevisionReceiver {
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
}
