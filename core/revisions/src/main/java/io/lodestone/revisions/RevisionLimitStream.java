package io.lodestone.revisions;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Ends another stream at main revision {@code revision}: emits the state at that revision, then the
 * end.
 *
 * <p>If the base of the other stream is newer, only the rows that existed at that revision are
 * emitted. This is exact for every revision at or above the compact revision of the base. Below the
 * compact revision, the stream fails. Leases and users are always those of the base, because etcd
 * does not record when they changed.
 */
public final class RevisionLimitStream implements RevisionStream {
  private final RevisionStream stream;
  private final long revision;
  private long complete = -1;
  private boolean ended;

  public RevisionLimitStream(RevisionStream stream, long revision) {
    this.stream = stream;
    this.revision = revision;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    while (!ended) {
      Optional<StreamItem> next = stream.poll(maxWait);
      if (next.isEmpty()) {
        return next;
      }
      Optional<StreamItem> kept = keep(next.get());
      if (kept.isPresent()) {
        return kept;
      }
    }
    return Optional.of(new End());
  }

  private Optional<StreamItem> keep(StreamItem item) {
    if (item instanceof RevisionRecord record && record.main() > revision) {
      ended = complete == revision;
      return Optional.empty();
    }
    if (item instanceof Compaction compaction && compaction.scheduled() > revision) {
      throw new LodestoneException(
          "revision "
              + revision
              + " has been compacted: this source goes back to "
              + compaction.scheduled(),
          "choose a revision from "
              + compaction.scheduled()
              + " on, or a source that was captured earlier");
    }
    if (item instanceof BaseStart && complete == revision) {
      ended = true;
      return Optional.empty();
    }
    if (item instanceof Complete mark) {
      complete = Math.min(mark.revision(), revision);
      ended = mark.revision() > revision;
      return Optional.of(new Complete(complete, mark.at()));
    }
    if (item instanceof End && complete < revision) {
      throw new LodestoneException(
          "revision " + revision + " is not in this source: it ends at " + complete,
          "choose a revision up to " + complete + ", or omit it to use the newest");
    }
    return Optional.of(item);
  }

  @Override
  public void close() throws IOException {
    stream.close();
  }
}
