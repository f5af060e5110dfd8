package io.lodestone.repository.point;

import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Ends the stream of a log at a mark with which that log once ended. A writer repeats a mark while
 * its clock is behind, so the last of equal marks counts. Confined to one reader.
 */
public final class EarlierEndStream implements RevisionStream {
  private final RevisionStream stream;
  private final Complete end;
  private final List<StreamItem> undecided = new ArrayList<>();
  private final Queue<StreamItem> ready = new ArrayDeque<>();
  private boolean reached;
  private boolean ended;

  /**
   * @param stream has no rows after the revision of {@code end}
   */
  public EarlierEndStream(RevisionStream stream, Complete end) {
    this.stream = stream;
    this.end = end;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    while (ready.isEmpty() && !ended) {
      Optional<StreamItem> next = stream.poll(maxWait);
      if (next.isEmpty() || !reached) {
        reached |= next.isPresent() && next.get() instanceof Complete mark && mark.equals(end);
        return next;
      }
      takeAfterEnd(next.get());
    }
    return Optional.of(ready.isEmpty() ? new End() : ready.remove());
  }

  private void takeAfterEnd(StreamItem item) {
    undecided.add(item);
    if (item.equals(end)) {
      ready.addAll(undecided);
      undecided.clear();
    } else {
      ended = item instanceof Complete || item instanceof End;
    }
  }

  @Override
  public void close() throws IOException {
    stream.close();
  }
}
