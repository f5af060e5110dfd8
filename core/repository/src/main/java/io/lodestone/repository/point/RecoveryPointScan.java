package io.lodestone.repository.point;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.chain.UnspannedEntries;
import io.lodestone.repository.format.CorruptionErrors;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds a {@link RecoveryPointIndex}: goes from the end of a backup log backwards, from base to
 * base. Passes over headers that cannot be read, and remembers them. Used once.
 */
final class RecoveryPointScan {

  private final EntryLog log;
  private final List<RecoverableRange> newestFirst = new ArrayList<>();
  private final List<Damage> damage = new ArrayList<>();

  private long lastSeq;

  /** 0 until it is needed. */
  private long firstSeq;

  private final Map<Long, EntryHeader> fetched = new HashMap<>();
  private boolean hasFetched;

  /** The end of entries whose own base is damaged. They continue the range that is found next. */
  private Optional<EntryHeader> baseless = Optional.empty();

  private Optional<Instant> silentFrom = Optional.empty();
  private Optional<Damage> cutBy = Optional.empty();

  RecoveryPointScan(EntryLog log) {
    this.log = log;
  }

  /** Leaves out the ranges before the first that is enough. */
  RecoveryPointIndex read(Predicate<RecoverableRange> isEnough) throws IOException {
    lastSeq = log.lastKnownSeq().orElse(0);
    long seq = lastSeq;
    while (seq > 0
        && (newestFirst.isEmpty() || !isEnough.test(Iterables.getLast(newestFirst)))
        && (seq == lastSeq || seq >= firstSeq())) {
      if (!newestFirst.isEmpty() && !hasFetched && ReadAhead.isRemote(log)) {
        fetchAroundExpired(seq);
      }
      // A forged header can name a later entry as its base.
      seq = Math.min(passBackwards(seq), seq - 1);
    }
    return new RecoveryPointIndex(log, Lists.reverse(newestFirst), lastSeq, damage);
  }

  /** The oldest entry that no span replaces. No base lies before it. */
  private long firstSeq() throws IOException {
    if (firstSeq == 0) {
      firstSeq = lastSeq;
      UnspannedEntries.visitFirst(log, 1, lastSeq, 1, (seq, size) -> firstSeq = seq);
    }
    return firstSeq;
  }

  /**
   * Each header names only the next one to read. But the names of expired spans show where the
   * ranges of a thinned history begin and end, so their headers can be fetched together.
   */
  private void fetchAroundExpired(long last) throws IOException {
    hasFetched = true;
    List<Long> seqs =
        log.knownSpans().stream()
            .filter(SpanName::expired)
            .flatMap(span -> Stream.of(span.firstSeq() - 1, span.lastSeq(), span.lastSeq() + 1))
            .filter(seq -> firstSeq <= seq && seq <= last)
            .distinct()
            .toList();
    ReadAhead.all(log, seqs, log::readableHeader)
        .forEach(found -> found.ifPresent(header -> fetched.put(header.seq(), header)));
  }

  private EntryHeader header(long seq) throws IOException {
    EntryHeader known = fetched.get(seq);
    return known != null ? known : log.header(seq);
  }

  /** Passes the range, the expired span or the damage that ends at {@code seq}. */
  private long passBackwards(long seq) throws IOException {
    EntryHeader end;
    try {
      end = header(seq);
    } catch (LodestoneException e) {
      damage.add(Damage.orRethrow(e));
      cutBy = baseless.isPresent() ? cutBy : Optional.of(Iterables.getLast(damage));
      return log.lastReadable(log.firstCovered(firstSeq()), seq - 1)
          .map(EntryHeader::seq)
          .orElse(0L);
    }
    if (end.kind() == Kind.EXPIRED) {
      return passExpired(end);
    }
    return end.state().hasBase() ? passRange(end) : 0;
  }

  private long passExpired(EntryHeader expired) {
    silentFrom = expired.span().orElseThrow().silentFrom();
    if (baseless.isPresent()) {
      cutBy = Optional.of(Iterables.getLast(damage));
      baseless = Optional.empty();
    }
    return expired.firstSeq() - 1;
  }

  private long passRange(EntryHeader end) throws IOException {
    long baseSeq = end.state().baseSeq();
    EntryHeader base;
    try {
      base = baseOf(end);
    } catch (LodestoneException e) {
      Damage damaged = Damage.orRethrow(e);
      // Entries that are missing at the beginning look as if retention had deleted them.
      if (newestFirst.isEmpty() || baseSeq >= log.firstCovered(firstSeq())) {
        damage.add(damaged);
      }
      baseless = baseless.or(() -> Optional.of(end));
      return baseSeq - 1;
    }
    if (base.kind() == Kind.EXPIRED) {
      return passExpired(base); // It has expired since its end was read.
    }
    EntryHeader last = baseless.orElse(end);
    newestFirst.add(new RecoverableRange(base, last.seq(), last.state(), silentFrom, cutBy));
    baseless = Optional.empty();
    silentFrom = Optional.empty();
    cutBy = Optional.empty();
    return baseSeq - 1;
  }

  private EntryHeader baseOf(EntryHeader end) throws IOException {
    long seq = end.state().baseSeq();
    EntryHeader base = header(seq);
    if (base.kind() != Kind.EXPIRED && (base.kind() != Kind.BASE || base.seq() > end.seq())) {
      throw CorruptionErrors.corrupt(
          log.names().entry(seq), 0, "it must be a BASE before entry " + end.seq());
    }
    return base;
  }
}
