package io.lodestone.repository.retention;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.retention.RetentionPolicy.Every;
import java.time.Instant;
import java.util.List;

/**
 * The entries of a backup log that an expiry will delete, and why the others stay. Immutable.
 *
 * @param countedFrom the moment from which the retention policy counts back: now, or the end of the
 *     log if that is earlier, so that a backup that has stopped loses nothing
 * @param points the times that the policy promises to keep and that the log can restore, ascending
 * @param kept the ranges of entries that stay, ascending; each begins with a base (a full snapshot)
 * @param stale the ranges of entries that will be deleted, ascending
 * @param marks the revisions that users had marked to be kept when the plan was made
 * @param spans the objects that stood in place of several entries when the plan was made
 */
public record ExpiryPlan(
    Lineage lineage,
    Instant countedFrom,
    List<Point> points,
    List<Kept> kept,
    List<Stale> stale,
    List<Mark> marks,
    List<SpanName> spans) {
  public ExpiryPlan {
    points = List.copyOf(points);
    kept = List.copyOf(kept);
    stale = List.copyOf(stale);
    marks = List.copyOf(marks);
    spans = List.copyOf(spans);
  }

  /** A promised moment, and the base that it will be restored from. */
  public record Point(Instant at, Every promise, long baseSeq) {}

  /** The entries [firstSeq, lastSeq] stay: a base, and the log after it up to a revision. */
  public record Kept(long firstSeq, long lastSeq, long lastRevision, Instant from, Instant to) {}

  /**
   * The entries [firstSeq, lastSeq] will be deleted, with their parts and the spans that replace
   * them.
   */
  public record Stale(long firstSeq, long lastSeq, long objects, long bytes) {}

  public long objects() {
    return stale.stream().mapToLong(Stale::objects).sum();
  }

  public long bytes() {
    return stale.stream().mapToLong(Stale::bytes).sum();
  }
}
