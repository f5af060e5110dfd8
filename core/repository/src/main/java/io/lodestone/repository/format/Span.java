package io.lodestone.repository.format;

import java.time.Instant;
import java.util.Optional;

/**
 * The header field of a span, an object that replaces several entries of a backup log. These are
 * the entries from {@code firstSeq} to the {@code seq} in the span's header. Immutable.
 *
 * @param level how often the content was merged, from 1 on; 0 if the entries have expired
 * @param lastHash hash of the last entry that the span replaces; the next entry refers to it
 * @param nonce a random value. If two processes create a span for the same entries, it makes the
 *     two spans differ, so that a process that undoes its merge deletes only its own span
 * @param silentFrom present if the entries have expired. Then their changes are deleted, so the
 *     state of the source is unknown from this time until the next base
 */
public record Span(
    long firstSeq, int level, Sha256 lastHash, String nonce, Optional<Instant> silentFrom) {
  private static final int MAX_LEVEL = 9;

  public Span {
    if (firstSeq < 1 || level < 0 || level > MAX_LEVEL) {
      throw new IllegalArgumentException("a span from " + firstSeq + " of level " + level);
    }
  }
}
