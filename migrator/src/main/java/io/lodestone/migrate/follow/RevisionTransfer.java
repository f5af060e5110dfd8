package io.lodestone.migrate.follow;

import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Passes new revisions from the stream of one cluster to the {@link RevisionReceiver} for the other
 * cluster, during a migration or its rollback. Revisions that are waiting are passed on together.
 */
public final class RevisionTransfer {
  public static final int MOST_ITEMS = 512;
  private static final long MOST_BYTES = 1 << 20;

  private final RevisionStream stream;
  private final RevisionReceiver receiver;

  RevisionTransfer(RevisionStream stream, RevisionReceiver receiver) {
    this.stream = stream;
    this.receiver = receiver;
  }

  /**
   * Waits for revisions, {@code wait} at most, and passes them on. When this returns, they are
   * written.
   */
  void carry(Duration wait) throws IOException, InterruptedException {
    Optional<StreamItem> item = stream.poll(wait);
    long bytes = 0;
    for (int items = 1; item.isPresent(); items++) {
      receiver.accept(item.get());
      bytes += item.get() instanceof RevisionRecord row ? row.value().size() : 0;
      boolean enough = items >= MOST_ITEMS || bytes >= MOST_BYTES;
      item = enough ? Optional.empty() : stream.poll(Duration.ZERO);
    }
    receiver.settle();
  }
}
