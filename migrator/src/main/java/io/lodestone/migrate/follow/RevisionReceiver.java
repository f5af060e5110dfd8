package io.lodestone.migrate.follow;

import io.lodestone.revisions.StreamItem;
import java.io.IOException;

/**
 * Takes the source's revisions to the destination of a migration. There are two ways: {@link
 * DestinationReplay} replays them on a running destination, and {@code OfflineDestinationWriter}
 * adds them to the data files of a destination that is not started yet. Confined to one thread.
 */
public interface RevisionReceiver {

  /** Takes the next item of the source's stream. */
  void accept(StreamItem item) throws IOException, InterruptedException;

  /** Waits until all accepted items are written. */
  void settle() throws IOException, InterruptedException;

  /** The last complete revision; 0 for none. */
  long revision();

  /** How many leases are kept alive at the destination. */
  int leases();
}
