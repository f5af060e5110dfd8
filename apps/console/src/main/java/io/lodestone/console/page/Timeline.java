package io.lodestone.console.page;

import io.lodestone.console.page.BackupsPage.Base;
import io.lodestone.console.page.BackupsPage.Span;
import io.lodestone.repository.describe.RepositoryDescription;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Places times and revisions of a backup on an axis from its first to its last moment. Immutable.
 */
public final class Timeline {
  private final List<Span> restorable;
  private final Instant from;
  private final Instant to;

  /** Revisions whose times are known. Those between them are interpolated. */
  private final TreeMap<Long, Instant> anchors = new TreeMap<>();

  /**
   * @param restorable at least one
   */
  Timeline(List<Span> restorable, List<Base> bases) {
    this.restorable = List.copyOf(restorable);
    this.from = restorable.stream().map(Span::from).min(Comparator.naturalOrder()).orElseThrow();
    this.to = restorable.stream().map(Span::to).max(Comparator.naturalOrder()).orElseThrow();
    for (Span span : restorable) {
      anchors.put(span.firstRevision(), span.from());
      anchors.put(span.lastRevision(), span.to());
    }
    bases.forEach(base -> anchors.put(base.revision(), base.capturedAt()));
  }

  /** The axis for the slider of a page; empty if nothing can be restored. */
  public static Optional<Timeline> of(List<RepositoryDescription.Range> ranges) {
    return ranges.isEmpty()
        ? Optional.empty()
        : Optional.of(new Timeline(ranges.stream().map(Span::of).toList(), List.of()));
  }

  public List<Span> restorable() {
    return restorable;
  }

  /** The first full second. */
  public Instant from() {
    return Collections.min(
        List.of(from.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS), to));
  }

  public Instant to() {
    return to;
  }

  public long lastRevision() {
    return restorable.stream().mapToLong(Span::lastRevision).max().orElseThrow();
  }

  /** About when the cluster had a revision. */
  public Instant timeOf(long revision) {
    Map.Entry<Long, Instant> before = anchors.floorEntry(revision);
    Map.Entry<Long, Instant> after = anchors.higherEntry(revision);
    if (before == null || after == null) {
      return before == null ? from : before.getValue();
    }
    double share = (double) (revision - before.getKey()) / (after.getKey() - before.getKey());
    return before
        .getValue()
        .plusMillis(
            Math.round(share * Duration.between(before.getValue(), after.getValue()).toMillis()));
  }

  /** The position of a time, as a percentage for SVG. */
  public String x(Instant time) {
    return percent(share(time));
  }

  /** The width of a span, as a percentage for SVG. A very short one stays visible. */
  public String width(Span span) {
    return percent(to.equals(from) ? 1 : Math.max(0.004, share(span.to()) - share(span.from())));
  }

  private double share(Instant time) {
    double share =
        (double) Duration.between(from, time).toMillis()
            / Math.max(1, Duration.between(from, to).toMillis());
    return Math.max(0, Math.min(1, share));
  }

  private static String percent(double share) {
    return String.format(Locale.ROOT, "%.2f%%", 100 * share);
  }
}
