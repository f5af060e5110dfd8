package io.lodestone.repository.point;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.format.EntryHeader;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * An estimate of what a restore writes, from a sample of the log's headers. It counts the base and
 * the changes that the cluster has not compacted, so it misses keys that were added between the
 * base and the last compaction. Immutable.
 *
 * @param bytes the size of those rows, uncompressed
 */
@NullMarked
public record RestoreSize(long rows, long bytes) {
  private static final int SAMPLES = 32;

  public static RestoreSize estimate(EntryLog log, RestorePlan plan) throws IOException {
    long entries = plan.lastSeq() - plan.baseSeq();
    List<Long> sampled =
        LongStream.range(0, Math.min(entries, SAMPLES))
            .map(i -> plan.lastSeq() - i * entries / Math.min(entries, SAMPLES))
            .boxed()
            .toList();
    // A span answers for every entry that it replaces.
    List<EntryHeader> changes =
        ReadAhead.all(log, sampled, log::header).stream().distinct().toList();
    long covered = changes.stream().mapToLong(one -> one.seq() - one.firstSeq() + 1).sum();
    EntryHeader base = log.header(plan.baseSeq());
    double rows = (double) base.content().records();
    double bytes = (double) base.content().uncompressedBytes();
    for (EntryHeader entry : changes) {
      long compacted = changes.get(0).state().compactScheduled();
      double weight =
          keptShare(entry, compacted, plan.revision()) * (double) entries / (double) covered;
      rows += weight * (double) entry.content().records();
      bytes += weight * (double) entry.content().uncompressedBytes();
    }
    return new RestoreSize(Math.round(rows), Math.round(bytes));
  }

  /** Returns the share of an entry's revisions that are in {@code (compacted, restored]}. */
  private static double keptShare(EntryHeader entry, long compacted, long restored) {
    long last = entry.state().revision();
    long before = entry.first().map(EntryHeader.First::revision).orElse(last) - 1;
    long kept = Math.min(last, restored) - Math.max(before, compacted);
    return kept <= 0 ? 0 : (double) kept / (double) (last - before);
  }
}
