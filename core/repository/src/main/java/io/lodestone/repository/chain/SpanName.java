package io.lodestone.repository.chain;

/**
 * The name of a span, an object that replaces the entries {@code firstSeq} to {@code lastSeq} of a
 * backup log. Immutable.
 *
 * @param level how often the content of these entries was merged, from 1 on; 0 if retention has
 *     deleted the entries
 */
public record SpanName(long firstSeq, long lastSeq, int level) {

  /** The name of the span that marks these entries as expired. */
  public static SpanName expired(long firstSeq, long lastSeq) {
    return new SpanName(firstSeq, lastSeq, 0);
  }

  public boolean expired() {
    return level == 0;
  }

  boolean covers(long seq) {
    return firstSeq <= seq && seq <= lastSeq;
  }

  public boolean overlaps(long first, long last) {
    return firstSeq <= last && first <= lastSeq;
  }

  public boolean isWithin(long first, long last) {
    return first <= firstSeq && lastSeq <= last;
  }
}
