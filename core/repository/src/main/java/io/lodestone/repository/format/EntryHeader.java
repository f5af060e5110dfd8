package io.lodestone.repository.format;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The header of an entry of a backup log. The kind of the entry decides which optional fields are
 * present; {@code docs/formats/repository.md} has the table. Immutable.
 *
 * @param previous hash of the previous entry; {@link Sha256#NONE} for the first one, with seq 1
 * @param state the state of the source after this entry; {@code standing} in JSON
 * @param parts the objects that hold the beginning of the content, in order. The rest of the
 *     content is in the entry itself
 * @param span present if this object replaces several entries. Then {@code seq}, epoch and state
 *     are those of the last of them, and {@code previous} is that of the first
 */
public record EntryHeader(
    Kind kind,
    String lineage,
    long epoch,
    long seq,
    Sha256 previous,
    LogState state,
    FrameStatistics content,
    List<PartReference> parts,
    LeaseCheckpointRef leases,
    Optional<First> first,
    Optional<BaseHeaderFields> base,
    Optional<Claim> claim,
    Optional<String> successor,
    Optional<Span> span,
    Optional<Encryption> encryption)
    implements ObjectHeader {

  /** The kinds of entries. */
  public enum Kind {
    CLAIM,
    BASE,
    SEGMENT,
    END,
    /** A span whose entries were deleted by retention. */
    EXPIRED
  }

  /** The first Complete of a segment. */
  public record First(long revision, Instant at) {}

  /**
   * The writer that took over, and the time by its own clock; the random nonce keeps any two claims
   * different.
   */
  public record Claim(WriterIdentity holder, Instant claimedAt, String nonce) {}

  public EntryHeader {
    parts = List.copyOf(parts);
    boolean fits =
        seq > 0
            && epoch > 0
            && base.isPresent() == (kind == Kind.BASE)
            && first.isPresent() == (kind == Kind.SEGMENT)
            && claim.isPresent() == (kind == Kind.CLAIM)
            && successor.isPresent() == (kind == Kind.END)
            && (span.isEmpty() ? kind != Kind.EXPIRED : canSpan(kind, span.get(), seq));
    if (!fits) {
      throw new IllegalArgumentException(
          "a " + kind + " with seq " + seq + " and epoch " + epoch + " lacks required fields");
    }
  }

  private static boolean canSpan(Kind kind, Span span, long lastSeq) {
    boolean expired = kind == Kind.EXPIRED && span.level() == 0 && span.silentFrom().isPresent();
    boolean merged = kind == Kind.SEGMENT && span.level() > 0 && span.silentFrom().isEmpty();
    return (expired || merged) && span.firstSeq() <= lastSeq;
  }

  @Override
  public EntryHeader encrypted(Encryption by) {
    return new EntryHeader(
        kind,
        lineage,
        epoch,
        seq,
        previous,
        state,
        content,
        parts,
        leases,
        first,
        base,
        claim,
        successor,
        span,
        Optional.of(by));
  }

  /** Number of the first entry that this one replaces; {@code seq} itself except for spans. */
  public long firstSeq() {
    return span.map(Span::firstSeq).orElse(seq);
  }
}
