package io.lodestone.repository.copy;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.ObjectPrefetcher;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.chain.TakeoverNotices;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Claim;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.retention.ExpiredSpan;
import io.lodestone.repository.retention.IntactEntries;
import io.lodestone.repository.write.FencedLogWriter;
import io.lodestone.repository.write.FencedLogWriter.Sealed;
import io.lodestone.repository.write.Heartbeat;
import io.lodestone.repository.write.SpanReservation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Copies the backup log of one lineage into another repository, in order. A later run continues
 * after the last entry that the copy has. Entries and spans (objects that replace several merged
 * entries) keep their names and bytes. The parts of an entry are stored before the entry itself, so
 * the copy is a valid log at every moment.
 *
 * <p>The copy is compacted and expired independently of the original. So the original may have
 * merged entries that the copy has with entries that the copy lacks. Then {@link SpanEndCopier}
 * makes a new span for the missing ones. Spans are appended by {@link SpanReservation}.
 *
 * <p>If an entry of the original is damaged, the copy goes on at the next base. The entries up to
 * there count as expired in the copy.
 *
 * <p>Confined to one thread; objects are read ahead, and parts copied, on the threads of {@link
 * ObjectPrefetcher}.
 */
final class LogCopy {
  private final EntryLog from;
  private final EntryLog to;

  private final ObjectCopier objects;
  private final SpanEndCopier slices;
  private final ReadAhead<OpenedObject<EntryHeader>> ahead;
  private final RepositoryCopySettings settings;
  private final DamageListener listener;

  /** A span for expired entries. It is written together with the base after it. */
  private final List<Piece> expired = new ArrayList<>();

  /** The last entry that is durable in the copy. */
  private long durable;

  /** The epoch of that entry, and the last one whose writer was told of this copy. */
  private long durableEpoch;

  private long noticedEpoch;

  /** The reservation of the span that ends the copy. It fences others until an entry follows. */
  private OptionalLong reservation = OptionalLong.empty();

  /** The next entry to be read, after the copy's end and after entries that expired there. */
  private long next;

  private Optional<ChainLink> previous = Optional.empty();
  private LogState state = LogState.NOWHERE;
  private long epoch = 1;
  private long entries;

  /** An entry or a span, ready to be created; its bytes are complete. */
  record Piece(EntryHeader header, ByteString bytes) {}

  /**
   * @param ahead reads objects of {@code from} ahead
   */
  LogCopy(
      EntryLog from,
      EntryLog to,
      ObjectPrefetcher ahead,
      ObjectCopier objects,
      SpanEndCopier slices,
      RepositoryCopySettings settings,
      DamageListener listener) {
    this.listener = listener;
    this.settings = settings;
    this.from = from;
    this.to = to;

    this.objects = objects;
    this.slices = slices;
    this.ahead = ReadAhead.entries(from);
  }

  /**
   * Finds out where the copy ends. Fails if it is no copy, since something else has written into
   * it.
   */
  void begin() throws IOException {
    OptionalLong end = to.lastSeq();
    if (end.isEmpty()) {
      OptionalLong first = from.firstSeq();
      next = first.isEmpty() ? 1 : from.firstCovered(first.getAsLong());
      return;
    }
    OpenedObject<EntryHeader> newest = to.unauthenticated().read(end.getAsLong());
    while (SpanReservation.isReservation(newest.header())) {
      boolean unused = SpanReservation.publish(to, newest.header());
      newest = to.unauthenticated().read(to.lastSeq().orElseThrow());
    }
    moveAfter(newest);
    durable = newest.header().seq();
    durableEpoch = epoch;
    if (from.lastSeq().orElse(0) < newest.header().seq()) {
      throw diverged(newest.header().seq());
    }
    OpenedObject<EntryHeader> same;
    try {
      same = from.unauthenticated().read(newest.header().seq());
    } catch (LodestoneException e) {
      // The copy has that entry. The one after it shows whether both have the same history.
      Damage unused = Damage.orRethrow(e);
      if (!from.readableHeader(next)
          .orElseThrow(() -> e)
          .previous()
          .equals(previous.orElseThrow().hash())) {
        throw e;
      }
      return;
    }
    boolean comparable = same.header().seq() == newest.header().seq();
    if (comparable
        ? !ChainLink.of(same).equals(ChainLink.of(newest))
        : !mayBeInside(newest.header(), same.header())) {
      throw diverged(newest.header().seq());
    }
  }

  /**
   * Whether the copy's last entry fits into a span of the original, which has no hash for it. Of a
   * merged span, {@link SpanEndCopier} also requires that entry's revision with its exact time.
   */
  private static boolean mayBeInside(EntryHeader end, EntryHeader span) {
    if (end.epoch() > span.epoch() || end.state().revision() > span.state().revision()) {
      return false;
    }
    LeaseCheckpointRef leases = span.leases();
    boolean sameLeases =
        leases.checkpointSeq() > end.seq()
            || (leases.checkpointSeq() == end.leases().checkpointSeq()
                && leases.changedSeqs().stream()
                    .filter(seq -> seq <= end.seq())
                    .toList()
                    .equals(end.leases().changedSeqs()));
    return span.kind() == Kind.EXPIRED
        || (end.state().baseSeq() == span.state().baseSeq() && sameLeases);
  }

  private void moveAfter(OpenedObject<EntryHeader> piece) {
    previous = Optional.of(ChainLink.of(piece));
    next = piece.header().seq() + 1;
    state = piece.header().state();
    epoch = piece.header().epoch();
  }

  /** Copies the entries up to {@code target}, and reports each step to the heartbeat. */
  void copyTo(long target, Heartbeat heartbeat) throws IOException, InterruptedException {
    String missing = "";
    try {
      while (next <= target) {
        try {
          copy(ahead.forward(next, target));
          heartbeat.moveTo(place());
        } catch (MissingObjectException e) {
          // The entry was merged or expired while it was read. A new listing finds its replacement.
          if (e.name().equals(missing)) {
            skipToNextBase(e);
          }
          missing = e.name();
          ahead.discard();
          List<SpanName> unused = from.allSpans();
        } catch (CorruptDataException | TruncatedDataException e) {
          skipToNextBase(e);
          ahead.discard();
        }
      }
    } finally {
      ahead.discard();
    }
  }

  /** Passes over the damage in the original that {@code failure} reports, or throws it. */
  private void skipToNextBase(LodestoneException failure) throws IOException {
    EntryLog original = from.reopened();
    Damage damage = IntactEntries.firstDamage(original, next, next).orElseThrow(() -> failure);
    Optional<EntryHeader> base =
        RecoveryPointIndex.read(original).recoverable().stream()
            .map(RecoverableRange::base)
            .filter(later -> later.seq() > next)
            .findFirst();
    if (base.isEmpty()) {
      listener.recordNew(from, List.of(damage));
      throw failure;
    }
    listener.found(
        from,
        List.of(damage),
        "the copy continues with the base at revision " + base.get().state().revision());
    if (previous.isPresent()) {
      EntryHeader gone =
          ExpiredSpan.header(
              next,
              previous.get().hash(),
              original.readableHeader(base.get().seq() - 1),
              base.get(),
              state.at());
      expired.add(
          new Piece(
              gone, SealedObject.entry(ContentCipher.NONE, gone, CompressedFrames.NONE).bytes()));
      previous = Optional.of(new ChainLink(gone.seq(), base.get().previous()));
    }
    next = base.get().seq();
  }

  /**
   * Fails if the copy has entries after those copied here: another process has written there, and
   * has merged or expired entries, while this one was paused.
   */
  void checkNotFenced() throws IOException {
    if (to.continuesAfter(durable)) {
      throw overtaken();
    }
  }

  Heartbeat.Place place() {
    return new Heartbeat.Place(to, epoch, durable, Optional.empty());
  }

  long entries() {
    return entries;
  }

  long lastSeq() {
    return durable;
  }

  long revision() {
    return state.revision();
  }

  private void copy(OpenedObject<EntryHeader> piece) throws IOException, InterruptedException {
    EntryHeader header = piece.header();
    boolean reachesBack = header.firstSeq() < next && previous.isPresent();
    if (!reachesBack && previous.isPresent()) {
      EntryLog.checkLink(piece, previous.get());
    }
    if (header.kind() == Kind.EXPIRED) {
      expired.add(
          reachesBack ? slices.expired(header, previous.get(), state) : completePiece(piece));
      moveAfter(piece);
      return;
    }
    Piece made = reachesBack ? slices.merged(piece, previous.get(), state) : withParts(piece);
    for (Piece gone : expired) {
      create(gone);
    }
    expired.clear();
    create(made);
    if (header.epoch() > epoch) {
      // A heartbeat with a higher epoch would silence that of an agent which has taken over.
      checkNotFenced();
    }
    moveAfter(piece);
  }

  private Piece withParts(OpenedObject<EntryHeader> piece)
      throws IOException, InterruptedException {
    objects.partsOf(piece.header());
    return completePiece(piece);
  }

  private static Piece completePiece(OpenedObject<EntryHeader> piece) {
    return new Piece(piece.header(), piece.stored());
  }

  private void create(Piece piece) throws IOException {
    long seq = piece.header.seq();
    if (durableEpoch != noticedEpoch) {
      TakeoverNotices.leave(to, durableEpoch);
    }
    noticedEpoch = durableEpoch;
    OptionalLong replaced = reservation;
    if (piece.header.span().isPresent()) {
      reservation = OptionalLong.of(appendSpan(piece));
    } else if (objects.entry(to.names().entry(seq), piece.bytes)) {
      reservation = OptionalLong.empty();
    } else {
      boolean byCopy = to.isSpanned(seq) || SpanReservation.isReservation(to.header(seq));
      throw byCopy ? overtaken() : diverged(seq);
    }
    if (replaced.isPresent()) {
      SpanReservation.delete(to, to.names().entry(replaced.getAsLong()));
    }
    durable = seq;
    durableEpoch = piece.header.epoch();
    entries++;
  }

  /** Reserves the copy's next number, and publishes the span. Returns that number. */
  private long appendSpan(Piece span) throws IOException {
    Optional<OpenedObject<EntryHeader>> last =
        durable == 0 ? Optional.empty() : Optional.of(to.unauthenticated().read(durable));
    if (last.isPresent() && last.get().header().seq() != durable) {
      throw overtaken();
    }
    ChainLink end =
        last.map(ChainLink::of)
            .orElseGet(() -> new ChainLink(span.header.firstSeq() - 1, span.header.previous()));
    long seq = end.seq() + 1;
    String nonce = SpanReservation.stage(to, seq, span.bytes);
    Claim claim = new Claim(settings.holder(), settings.writer().clock().instant(), nonce);
    Sealed entry =
        FencedLogWriter.claimAfter(
            to.names().lineage(), last.map(OpenedObject::header), end, claim);
    boolean published =
        to.append(seq, entry.object()) && SpanReservation.publish(to, entry.header());
    SpanReservation.delete(to, to.names().stagedSpan(seq, nonce));
    if (!published) {
      throw overtaken();
    }
    objects.count(span.bytes.size());
    return seq;
  }

  /** Copies the marks of all revisions that the copy has. */
  void copyMarks() throws IOException {
    Marks marks = new Marks(to);
    List<Mark> there = marks.list();
    List<RecoverableRange> stretches = RecoveryPointIndex.read(to).recoverable();
    for (Mark mark : new Marks(from).list()) {
      boolean known = there.stream().anyMatch(other -> other.revision() == mark.revision());
      if (!known && stretches.stream().anyMatch(range -> range.covers(mark.revision()))) {
        marks.set(mark);
      }
    }
  }

  /** Copies the source's hashes of all revisions that the copy has. */
  void copySourceHashes() throws IOException {
    SourceHashes known = new SourceHashes(from);
    SourceHashes copied = new SourceHashes(to);
    List<Long> there = copied.revisions();
    List<RecoverableRange> stretches = RecoveryPointIndex.read(to).recoverable();
    for (long revision : known.revisions()) {
      boolean covered = stretches.stream().anyMatch(range -> range.covers(revision));
      if (covered && !there.contains(revision)) {
        Optional<SourceHash> hash = known.of(revision);
        if (hash.isPresent()) {
          copied.keep(hash.get());
        }
      }
    }
  }

  private LodestoneException diverged(long seq) {
    return new LodestoneException(
        "lineage "
            + to.lineage()
            + " at "
            + to.store().location()
            + " is not a copy of the one at "
            + from.store().location()
            + ": its entry "
            + seq
            + " differs",
        "an agent has written there, or the repository was rolled back: copy to an empty"
            + " location");
  }

  private LodestoneException overtaken() {
    return new LodestoneException(
        "another process is writing lineage " + to.lineage() + " at " + to.store().location(),
        "run only one copy at a time, and do not let an agent write to the copy; then"
            + " copy again");
  }
}
