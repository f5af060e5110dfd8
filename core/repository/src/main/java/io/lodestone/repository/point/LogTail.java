package io.lodestone.repository.point;

import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far a lineage's backup reaches, and who writes it. Immutable.
 *
 * @param revision the last complete revision
 * @param at the last time at which the cluster had no later revision
 */
public record LogTail(long revision, Instant at, Optional<WriterStatus> writer) {
  /** An agent stores the time every ten seconds, also if nothing has changed. */
  private static final Duration USUAL_LAG = Duration.ofSeconds(15);

  /** The end of a lineage, from a few headers alone; empty if it has no base yet. */
  public static Optional<LogTail> read(EntryLog log) throws IOException {
    long last = log.lastKnownSeq().orElse(0);
    LogState end = log.lastReadable(1, last).map(EntryHeader::state).orElse(LogState.NOWHERE);
    return end.hasBase()
        ? Optional.of(new LogTail(end.revision(), end.at(), log.writer()))
        : Optional.empty();
  }

  /** When the newest base of a lineage was captured; empty if it has none. */
  public static Optional<Instant> newestBase(EntryLog log) throws IOException {
    OptionalLong last = log.lastSeq();
    long base = last.isEmpty() ? 0 : log.header(last.getAsLong()).state().baseSeq();
    return base == 0 ? Optional.empty() : log.header(base).base().map(BaseHeaderFields::capturedAt);
  }

  /** Says how far the backup reaches, if it may be well behind its cluster. */
  public Optional<String> describeLag(Instant now) {
    return Duration.between(at, now).compareTo(USUAL_LAG) <= 0
        ? Optional.empty()
        : Optional.of(
            "the backup ends at revision "
                + revision
                + ", "
                + Quantities.age(at, now)
                + "; it does not have later changes");
  }
}
