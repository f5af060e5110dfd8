package io.lodestone.repository.retention;

import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.Span;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Makes the header of a span that marks entries as expired. Some of them may be damaged. */
public final class ExpiredSpan {

  private ExpiredSpan() {}

  /**
   * Returns the header of a span that takes the place of expired entries.
   *
   * @param previous the hash of the entry before {@code firstSeq}
   * @param last the header of the last of the entries; empty if it cannot be read
   * @param behind the header of the entry after them
   */
  public static EntryHeader header(
      long firstSeq,
      Sha256 previous,
      Optional<EntryHeader> last,
      EntryHeader behind,
      Instant silentFrom) {
    String nonce = Long.toHexString(new SecureRandom().nextLong());
    return new EntryHeader(
        Kind.EXPIRED,
        behind.lineage(),
        last.orElse(behind).epoch(),
        behind.firstSeq() - 1,
        previous,
        last.orElse(behind).state(),
        FrameStatistics.NONE,
        List.of(),
        LeaseCheckpointRef.NONE,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(new Span(firstSeq, 0, behind.previous(), nonce, Optional.of(silentFrom))),
        Optional.empty());
  }
}
