package io.lodestone.repository.follow;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.detour.LineageReader;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Delivers the changes of one lineage after some revision, and those that an agent adds meanwhile.
 * Checks each entry against its hash and the entry before it. Goes on through merges, expiry, new
 * bases and takeovers. After any failure, {@link #seek} must be called again. Confined to one
 * thread.
 *
 * <p>A {@link #poll} costs one request and one for each new entry; reading an entry costs one more.
 */
@NullMarked
public final class LogFeed implements AutoCloseable {
  private final LineageReader reader;
  private EntryLog log;
  private ReadAhead<OpenedObject<EntryHeader>> entries;
  private long lastSeq;
  private Optional<EntryHeader> last = Optional.empty();

  /** The entry to open next; 0 while the log does not reach the copy's revision. */
  private long next;

  private long known;
  private Optional<ChainLink> previous = Optional.empty();
  private boolean afterExpired;
  private Optional<EntrySteps> open = Optional.empty();

  public LogFeed(Repository repository, Lineage lineage) {
    this.reader = LineageReader.of(repository, lineage);
    this.log = reader.log();
    this.entries = ReadAhead.entries(log);
  }

  /** Continues after {@code revision}. */
  public void seek(long revision) throws IOException {
    close();
    log = reader.log();
    entries = ReadAhead.entries(log);
    RecoveryPointIndex index =
        RecoveryPointIndex.read(log, range -> range.base().state().revision() < revision);
    if (index.newest().isEmpty()) {
      throw index.empty();
    }
    lastSeq = index.lastSeq();
    known = revision;
    previous = Optional.empty();
    afterExpired = false;
    next = 0;
    for (RecoverableRange range : index.recoverable()) {
      if (range.end().revision() >= revision) {
        next = index.firstAbove(range, revision - 1).orElseThrow();
        return;
      }
    }
    if (index.damageAtEnd().isPresent()) {
      next = index.newest().orElseThrow().lastSeq() + 1;
    }
  }

  /** Looks for new entries by their names. */
  public void poll() throws IOException {
    while (log.store().size(log.names().entry(lastSeq + 1)).isPresent()) {
      lastSeq++;
    }
  }

  /**
   * Finds the end of the log by listing it. That also finds entries that were merged before a poll
   * saw them, and notices missing ones.
   */
  public void relist() throws IOException {
    var unused = log.allSpans();
    lastSeq = Math.max(lastSeq, log.lastKnownSeq().orElse(0));
  }

  /** The state after the last entry that was seen. */
  public LogState end() throws IOException {
    return lastHeader().state();
  }

  /** Returns whether the agent has closed the lineage, to go on in the next. */
  public boolean hasEnded() throws IOException {
    return lastHeader().kind() == EntryHeader.Kind.END;
  }

  private EntryHeader lastHeader() throws IOException {
    if (last.filter(header -> header.seq() >= lastSeq).isEmpty()) {
      last = Optional.of(log.header(lastSeq));
    }
    return last.orElseThrow();
  }

  /** Returns the next step; empty once all entries that were seen are delivered. */
  public Optional<LogStep> next() throws IOException {
    if (next == 0 && end().revision() >= known) {
      seek(known);
    }
    while (open.isPresent() || (next > 0 && next <= lastSeq)) {
      Optional<LogStep> step = open.isPresent() ? nextOf(open.get()) : openEntry();
      if (step.isPresent()) {
        return step;
      }
    }
    return Optional.empty();
  }

  private Optional<LogStep> nextOf(EntrySteps entry) throws IOException {
    Optional<LogStep> step = entry.next();
    if (step.isEmpty()) {
      close();
    } else if (step.get().kind() != LogStep.Kind.PART) {
      known = step.get().revision();
    }
    return step;
  }

  /** Returns a step only for a gap, which it does not pass. */
  private Optional<LogStep> openEntry() throws IOException {
    OpenedObject<EntryHeader> entry = entries.forward(next, lastSeq);
    EntryHeader header = entry.header();
    if (header.firstSeq() == next && previous.isPresent()) {
      EntryLog.checkLink(entry, previous.get());
    }
    if (header.kind() == EntryHeader.Kind.SEGMENT && afterExpired) {
      throw entry.badHeader("it follows expired entries, where a base was expected");
    }
    afterExpired =
        header.kind() == EntryHeader.Kind.EXPIRED
            || (afterExpired && header.kind() != EntryHeader.Kind.BASE);
    LogState state = header.state();
    boolean base = header.kind() == EntryHeader.Kind.BASE && state.revision() >= known;
    if (base && state.compactScheduled() > known) {
      return Optional.of(new LogStep(LogStep.Kind.GAP, List.of(), state.revision(), state.at()));
    }
    if (base || header.kind() == EntryHeader.Kind.SEGMENT) {
      open = Optional.of(new EntrySteps(log, entry, known));
    }
    previous = Optional.of(ChainLink.of(entry));
    next = header.seq() + 1;
    if (header.seq() >= lastSeq) {
      lastSeq = header.seq();
      last = Optional.of(header);
    }
    return Optional.empty();
  }

  /**
   * A revision that can be restored, with the revision of the base that a restore would begin with.
   */
  public record Point(long revision, long baseRevision) {}

  /**
   * Returns the last point that can be restored of the time up to {@code time}. If the backup began
   * later, returns its first base.
   */
  public Point pointAt(Instant time) throws IOException {
    RecoveryPointIndex index = RecoveryPointIndex.read(reader.log());
    Optional<RecoverableRange> begun =
        index.recoverable().stream()
            .filter(range -> !range.base().state().at().isAfter(time))
            .reduce((older, newer) -> newer);
    if (begun.isEmpty()) {
      long first =
          index.recoverable().stream()
              .findFirst()
              .orElseThrow(index::empty)
              .base()
              .state()
              .revision();
      return new Point(first, first);
    }
    LogState end = begun.get().end();
    long revision = end.at().isAfter(time) ? index.revisionAt(time, Instant.MAX) : end.revision();
    return new Point(revision, begun.get().base().state().revision());
  }

  /** Returns the point at {@code revision}. Fails if that cannot be restored. */
  public Point pointAt(long revision) throws IOException {
    RecoverableRange range = RecoveryPointIndex.read(reader.log()).covering(revision);
    return new Point(revision, range.base().state().revision());
  }

  /**
   * Returns the damage that a failure of this feed reports. Empty for other failures, and for an
   * object that was merged or has expired while it was read.
   */
  public Optional<Damage> damageOf(LodestoneException failure) throws IOException {
    Optional<Damage> damage = Damage.of(failure);
    return damage.isPresent() && damage.get().isCurrent(log) ? damage : Optional.empty();
  }

  /** Frees the entry that is being read. */
  @Override
  public void close() {
    open.ifPresent(EntrySteps::close);
    open = Optional.empty();
  }
}
