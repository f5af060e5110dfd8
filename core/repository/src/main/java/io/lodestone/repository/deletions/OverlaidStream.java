package io.lodestone.repository.deletions;

import io.lodestone.repository.lookup.KeyOverlay;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Leaves the keys that an overlay replaces out of a stream, and adds the overlay's rows at its end.
 * Confined to one reader.
 */
final class OverlaidStream implements RevisionStream {
  private final RevisionStream stream;
  private final KeyOverlay overlay;
  private final Closeable owner;
  private Optional<KeyOverlay.Cursor> later = Optional.empty();
  private Instant at = Instant.EPOCH;
  private long incomplete;

  OverlaidStream(RevisionStream stream, KeyOverlay overlay, Closeable owner) {
    this.stream = stream;
    this.overlay = overlay;
    this.owner = owner;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    while (later.isEmpty()) {
      Optional<StreamItem> item = stream.poll(maxWait);
      if (item.isEmpty()) {
        return item;
      }
      if (item.get() instanceof Complete mark) {
        at = mark.at();
      }
      if (item.get() instanceof End) {
        later = Optional.of(overlay.open());
      } else if (!(item.get() instanceof RevisionRecord row && overlay.replaces(row.key()))) {
        return item;
      }
    }
    Optional<RevisionRecord> row = later.get().next();
    if (row.isPresent()) {
      incomplete = row.get().main();
      return Optional.of(row.get());
    }
    StreamItem last = incomplete > 0 ? new Complete(incomplete, at) : new End();
    incomplete = 0;
    return Optional.of(last);
  }

  @Override
  public void close() throws IOException {
    try (owner) {
      stream.close();
    }
  }
}
