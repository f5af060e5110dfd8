package io.lodestone.repository.write;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.FencedException;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.LiveLeases;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.TakeoverNotices;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Claim;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.WriterIdentity;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Appends entries to the backup log of one lineage, until another writer takes over. Its first
 * entry is a CLAIM, by which it takes over the log itself. If the outcome of an append is unknown,
 * the same entry has to be appended again before any other. Confined to the writer's thread.
 *
 * <p>Entries are numbered, and an append fails if the number is taken. This alone does not stop a
 * writer that was paused. Other writers may have used its next number meanwhile, but the number is
 * free again if their entries were merged or have expired. So after each append, the writer also
 * checks whether the log has a later entry. If it has, another writer has taken over, and the new
 * entry does not count. {@link TakeoverNotices} make that check cheaper.
 */
public final class FencedLogWriter {
  private static final int ATTEMPTS_TO_CLAIM = 20;

  /** Nobody takes over, unless forced, from a writer that was silent for less. */
  private static final Duration LONG_PAUSE = TakeoverTimeout.WHEN_SILENT.silence();

  private final EntryLog log;
  private final long epoch;
  private final boolean usesNotices;
  private ChainLink last;
  private EntryHeader lastHeader;
  private Optional<Sealed> inDoubt = Optional.empty();
  private long checkedNanos = System.nanoTime();

  /** An entry that is ready to be appended. */
  public record Sealed(EntryHeader header, SealedObject object) {}

  private FencedLogWriter(EntryLog log, EntryHeader claim, ChainLink last) {
    // The versions with ballots do not demand notices of other writers.
    this.usesNotices = !log.store().usesBallots();
    this.log = log;
    this.epoch = claim.epoch();
    this.lastHeader = claim;
    this.last = last;
  }

  /** Takes over the lineage, or creates it. Its CLAIM is durable when this returns. */
  public static FencedLogWriter claim(
      EntryLog log, WriterIdentity holder, TakeoverTimeout timeout, Clock clock)
      throws IOException {
    checkFree(log, holder, timeout, clock);
    Claim claim =
        new Claim(holder, clock.instant(), Long.toHexString(new SecureRandom().nextLong()));
    for (int attempt = 0; attempt < ATTEMPTS_TO_CLAIM; attempt++) {
      long last = log.lastSeq().orElse(0);
      Optional<OpenedObject<EntryHeader>> before =
          last == 0 ? Optional.empty() : Optional.of(log.read(last));
      if (before.isPresent() && SpanReservation.isReservation(before.get().header())) {
        boolean unused = SpanReservation.publish(log, before.get().header());
        continue;
      }
      if (before.isPresent()) {
        checkOpen(before.get().header());
        log.requireExtensible(before.get());
      }
      Sealed sealed =
          claimAfter(
              log.lineage().toString(),
              before.map(OpenedObject::header),
              before.map(ChainLink::of).orElse(ChainLink.START),
              claim);
      long seq = sealed.header.seq();

      TakeoverNotices.leave(log, sealed.header.epoch() - 1);
      if (!log.append(seq, sealed.object)) {
        checkNotClaimed(log.header(seq), log.lineage(), timeout);
      } else if (log.isSpanned(seq) || log.hasEntryAfter(seq)) {
        checkFree(log, holder, timeout, clock);
      } else {
        return new FencedLogWriter(log, sealed.header, new ChainLink(seq, sealed.object.hash()));
      }
    }
    throw new IOException(
        "cannot take over lineage " + log.lineage() + ": its holder is still writing; try again");
  }

  /** Fails with a RepositoryHeldException if another writer has sent a heartbeat just now. */
  public static void checkFree(
      EntryLog log, WriterIdentity holder, TakeoverTimeout timeout, Clock clock)
      throws IOException {
    Optional<WriterStatus> note = log.writer();
    if (note.isEmpty() || note.get().released()) {
      return;
    }
    Duration age = note.get().age(clock.instant());
    if (!isRestart(note.get(), holder) && age.compareTo(timeout.silence()) < 0) {
      throw new RepositoryHeldException(log.lineage(), note.get().holder(), age, timeout.silence());
    }
  }

  /** Whether {@code holder} is the writer of the note again, and no other process still is. */
  private static boolean isRestart(WriterStatus note, WriterIdentity holder) {
    WriterIdentity before = note.holder();
    return before.isSameAgentAs(holder)
        && (before.pid() == holder.pid() || !hasRunSince(before.pid(), note.heartbeat()));
  }

  /** A process that began later has only been given the same id. */
  private static boolean hasRunSince(long pid, Instant time) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().startInstant())
        .filter(time::isAfter)
        .isPresent();
  }

  private static void checkNotClaimed(EntryHeader entry, Lineage lineage, TakeoverTimeout timeout) {
    boolean forced = timeout.silence().isZero();
    if (!forced && entry.claim().isPresent()) {
      throw new RepositoryHeldException(
          lineage, entry.claim().get().holder(), Duration.ZERO, timeout.silence());
    }
  }

  private static void checkOpen(EntryHeader last) {
    if (last.kind() == Kind.END) {
      throw new LodestoneException(
          "lineage "
              + last.lineage()
              + " has ended; it continues as "
              + last.successor().orElseThrow(),
          "open that one");
    }
  }

  /** The CLAIM that follows the entry with this header and link; no header for an empty log. */
  public static Sealed claimAfter(
      String lineage, Optional<EntryHeader> header, ChainLink link, Claim claim) {
    LeaseCheckpointRef trail = header.map(EntryHeader::leases).orElse(LeaseCheckpointRef.NONE);
    EntryHeader entry =
        new EntryHeader(
            Kind.CLAIM,
            lineage,
            header.map(EntryHeader::epoch).orElse(0L) + 1,
            link.seq() + 1,
            link.hash(),
            header
                .filter(last -> last.kind() != Kind.EXPIRED)
                .map(EntryHeader::state)
                .orElse(LogState.NOWHERE),
            FrameStatistics.NONE,
            List.of(),
            trail.withoutTable(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(claim),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return new Sealed(entry, SealedObject.entry(ContentCipher.NONE, entry, CompressedFrames.NONE));
  }

  /** The header fields that make an entry a BASE, a SEGMENT or an END. */
  public record Facts(
      Kind kind,
      LogState state,
      LeaseCheckpointRef leases,
      Optional<First> first,
      Optional<BaseHeaderFields> base,
      Optional<String> successor) {}

  /**
   * Appends the next entry. When this returns, it is durable. Fails with a FencedException if
   * another writer has taken over. After any other failure the outcome is unknown: call {@link
   * #settle}.
   */
  public void append(Facts facts, CompressedFrames inline, List<PartReference> parts)
      throws IOException {
    settle();
    // Avoids storing an entry that would not count. The decisive check follows the append.
    if (System.nanoTime() - checkedNanos > LONG_PAUSE.toNanos() && isOvertaken(last.seq())) {
      throw overtaken(last.seq());
    }
    EntryHeader header = header(facts, inline, parts);
    inDoubt = Optional.of(new Sealed(header, SealedObject.entry(log.cipher(), header, inline)));
    settle();
  }

  /** Fails with a FencedException if another writer has taken over. */
  public void checkNotFenced() throws IOException {
    settle();
    if (log.hasEntryAfter(last.seq())) {
      throw overtaken(last.seq());
    }
    checkedNanos = System.nanoTime();
  }

  /** The entry that {@link #append} would append now. */
  public SealedObject sealed(Facts facts, CompressedFrames inline, List<PartReference> parts) {
    return SealedObject.entry(log.cipher(), header(facts, inline, parts), inline);
  }

  private EntryHeader header(Facts facts, CompressedFrames inline, List<PartReference> parts) {
    return new EntryHeader(
        facts.kind,
        log.lineage().toString(),
        epoch,
        last.seq() + 1,
        last.hash(),
        facts.state,
        FrameStatistics.of(inline),
        parts,
        facts.leases,
        facts.first,
        facts.base,
        Optional.empty(),
        facts.successor,
        Optional.empty(),
        Optional.empty());
  }

  /** Appends an entry again if its last attempt has failed. Does nothing if there is none. */
  public void settle() throws IOException {
    if (inDoubt.isEmpty()) {
      return;
    }
    Sealed sealed = inDoubt.get();
    long seq = sealed.header.seq();
    if (!log.append(seq, sealed.object)) {
      throw fenced(seq);
    }
    if (isOvertaken(seq)) {
      throw overtaken(seq);
    }
    checkedNanos = System.nanoTime();
    last = new ChainLink(seq, sealed.object.hash());
    lastHeader = sealed.header;
    inDoubt = Optional.empty();
  }

  private boolean isOvertaken(long seq) throws IOException {
    return (!usesNotices || TakeoverNotices.exists(log, epoch)) && log.isOvertaken(seq);
  }

  /** Tells why the number of an entry is taken. */
  private RuntimeException fenced(long seq) throws IOException {
    OpenedObject<EntryHeader> entry = log.unauthenticated().read(seq);
    Optional<WriterIdentity> holder = entry.header().claim().map(Claim::holder);
    if (holder.isPresent()) {
      return new FencedException(log.lineage(), seq, holder);
    }
    return entry.header().span().isPresent() || log.isOvertaken(seq)
        ? overtaken(seq)
        : entry.badHeader(
            "it stands where a CLAIM or an entry of epoch " + epoch + " was expected");
  }

  /**
   * Names the writer that has appended after entry {@code seq}, if a CLAIM or the heartbeat still
   * shows it.
   */
  private FencedException overtaken(long seq) throws IOException {
    Optional<EntryHeader> behind = log.nextAfter(seq);
    Optional<WriterIdentity> claimed = behind.flatMap(EntryHeader::claim).map(Claim::holder);
    Optional<WriterIdentity> noted =
        log.note().filter(note -> note.epoch() > epoch).map(WriterStatus::holder);
    return new FencedException(
        log.lineage(), behind.map(EntryHeader::firstSeq).orElse(seq + 1), claimed.or(() -> noted));
  }

  public boolean isInDoubt() {
    return inDoubt.isPresent();
  }

  /** The seq that the next append will have. */
  public long nextSeq() {
    return (inDoubt.isPresent() ? inDoubt.get().header.seq() : last.seq()) + 1;
  }

  public EntryLog log() {
    return log;
  }

  public LineageObjectNames names() {
    return log.names();
  }

  public Lineage lineage() {
    return log.lineage();
  }

  public LogState state() {
    return lastHeader.state();
  }

  /** The leases after the last entry. */
  public LiveLeases loadLeases() throws IOException {
    return LiveLeases.load(log, lastHeader);
  }

  public ChainLink last() {
    return last;
  }

  /** Where requests cost money, entries stand in for most heartbeats. */
  public Heartbeat.Place place() {
    Optional<Instant> entryAt =
        usesNotices && ReadAhead.isRemote(log) ? Optional.of(state().at()) : Optional.empty();
    return new Heartbeat.Place(log, epoch, last.seq(), entryAt);
  }
}
