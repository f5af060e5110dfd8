package io.lodestone.console.keys;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.repository.BackupContents;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Finds the deletions among the newest revisions of one lineage, and keeps the {@value #MOST_KEPT}
 * largest. Looks back {@value #MOST_REVISIONS} revisions, or fewer if those hold more than about
 * 256 MiB. Reads the backup only when it is asked, the newest revisions first, and remembers which
 * it has read. Thread-safe.
 */
public final class DeletionIndex {
  private static final long MOST_REVISIONS = 200_000;
  private static final long MOST_BYTES = 256 << 20;
  private static final long FIRST_CHUNK = 1000;
  private static final int CHUNKS = 20;
  private static final int MOST_KEPT = 50;
  private static final Duration BUDGET = Duration.ofSeconds(1);

  private static final Comparator<Deletion> LARGEST_FIRST =
      Comparator.comparingLong(Deletion::keys).thenComparingLong(Deletion::revision).reversed();

  /** Requests that overlap each read for themselves, so that none waits for another. */
  private volatile Progress progress = new Progress(ImmutableRangeSet.of(), 0, 0, List.of());

  /**
   * The deletions that were found.
   *
   * @param complete false if the time ran out, and another call would read more
   */
  public record Found(List<Deletion> deletions, boolean complete) {}

  /** The revisions that were read, their number and size, and their deletions. */
  private record Progress(
      ImmutableRangeSet<Long> read, long revisions, long bytes, List<Deletion> deletions) {
    long reach() {
      return bytes == 0
          ? MOST_REVISIONS
          : (long) Math.min(MOST_REVISIONS, 1 + (double) MOST_BYTES * revisions / bytes);
    }

    /** The newest revisions within reach that were not read yet. */
    Optional<Range<Long>> nextChunk(long newest) {
      long length = revisions < FIRST_CHUNK ? FIRST_CHUNK : 1 + reach() / CHUNKS;
      return read
          .complement()
          .subRangeSet(Range.openClosed(Math.max(0, newest - reach()), newest))
          .asDescendingSetOfRanges()
          .stream()
          .findFirst()
          .map(
              unread ->
                  Range.openClosed(
                      Math.max(unread.lowerEndpoint(), unread.upperEndpoint() - length),
                      unread.upperEndpoint()));
    }
  }

  DeletionIndex() {}

  /** Reads on for about a second. */
  Found update(Cluster cluster, BackupContents backup, long newest) throws IOException {
    Stopwatch running = Stopwatch.createStarted();
    Progress known = progress;
    Optional<Range<Long>> chunk = known.nextChunk(newest);
    while (chunk.isPresent() && running.elapsed().compareTo(BUDGET) < 0) {
      known = read(cluster, backup, chunk.get(), known);
      chunk = known.nextChunk(newest);
    }
    progress = known;
    return new Found(known.deletions, chunk.isEmpty());
  }

  /** Kubernetes' events expire all the time, and are left out. */
  private static Progress read(
      Cluster cluster, BackupContents backup, Range<Long> chunk, Progress known)
      throws IOException {
    ByteString events = cluster.config().kubernetes().layout().key("events/");
    Deque<Deletion> found = new ArrayDeque<>();
    AtomicLong bytes = new AtomicLong(known.bytes);
    backup.loggedChanges(
        KeyRange.prefix(cluster.config().rootPrefix()),
        chunk.lowerEndpoint(),
        chunk.upperEndpoint(),
        change -> {
          bytes.addAndGet(change.key().size() + change.valueBytes());
          if (change.deleted() && change.at().isPresent() && !change.key().startsWith(events)) {
            // The key is copied: a slice would keep the object alive that it was read from.
            add(
                found,
                new Deletion(
                    change.revision(),
                    change.at().get(),
                    1,
                    ByteString.copyFrom(change.key().toByteArray())));
          }
        });
    return new Progress(
        known.read.union(ImmutableRangeSet.of(chunk)),
        known.revisions + chunk.upperEndpoint() - chunk.lowerEndpoint(),
        bytes.get(),
        Stream.concat(known.deletions.stream(), found.stream())
            .filter(deletion -> deletion.revision() > chunk.upperEndpoint() - MOST_REVISIONS)
            .sorted(LARGEST_FIRST)
            .limit(MOST_KEPT)
            .toList());
  }

  private static void add(Deque<Deletion> found, Deletion next) {
    Optional<Deletion> merged =
        Optional.ofNullable(found.peekLast()).flatMap(last -> last.with(next));
    if (merged.isPresent()) {
      found.removeLast();
    }
    found.addLast(merged.orElse(next));
  }
}
