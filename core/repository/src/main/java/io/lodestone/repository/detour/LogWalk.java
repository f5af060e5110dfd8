package io.lodestone.repository.detour;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LiveLeases;
import io.lodestone.repository.chain.PatchedLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads a base and the log after it completely, to find out how far intact objects lead. Patches
 * damaged entries where no change of a key is lost with them: those that changed none, and a base
 * whose newest rows are intact. Used once.
 */
final class LogWalk {

  private final RecoveryPointIndex index;
  private final EntryLog log;
  private final Set<Damage> damage;
  private final LiveLeases leases = new LiveLeases();
  private final List<OpenedObject<EntryHeader>> patches = new ArrayList<>();
  private final Set<String> caveats = new LinkedHashSet<>();

  /** The last entry that was read or patched completely. */
  private EntryHeader last;

  private ChainLink link = ChainLink.START;

  /** The newest complete revision, which may lie in an entry after {@link #last}. */
  private Complete reached;

  private Optional<Damage> obstacle = Optional.empty();

  /**
   * @param damage receives every damaged object that is met
   */
  LogWalk(RecoveryPointIndex index, EntryHeader base, Set<Damage> damage) {
    this.index = index;
    this.log = index.log();
    this.damage = damage;
    this.last = base;
    this.reached = new Complete(base.state().revision(), base.state().at());
  }

  /** Reads the base; false if it is damaged. */
  boolean readBase() throws IOException {
    try {
      pass(log.read(last.seq()));
      return true;
    } catch (LodestoneException e) {
      meet(Damage.orRethrow(e));
      return false;
    }
  }

  /** Goes on until {@code revision} is complete, or until damage or the end of the log stops it. */
  void advanceTo(long revision) throws IOException {
    boolean passable = true;
    while (passable && reached.revision() < revision && last.seq() < index.lastSeq()) {
      passable = advance(last.seq() + 1);
    }
  }

  private boolean advance(long seq) throws IOException {
    OpenedObject<EntryHeader> entry;
    try {
      entry = log.read(seq);
    } catch (LodestoneException e) {
      meet(Damage.orRethrow(e));
      return patch(seq);
    }
    EntryHeader header = entry.header();
    if (header.kind() == Kind.EXPIRED || !follows(entry)) {
      return false;
    }
    if (header.kind() == Kind.BASE) {
      return patch(seq);
    }
    try {
      pass(entry);
      return true;
    } catch (LodestoneException e) {
      meet(Damage.orRethrow(e));
      return log.avoid(header) || patch(seq);
    }
  }

  /** False if one of the two entries belongs to another history. Nothing may bridge that. */
  private boolean follows(OpenedObject<EntryHeader> entry) {
    try {
      if (entry.header().firstSeq() == link.seq() + 1) {
        EntryLog.checkLink(entry, link);
      }
      return true;
    } catch (LodestoneException e) {
      meet(Damage.orRethrow(e));
      return false;
    }
  }

  private void pass(OpenedObject<EntryHeader> entry) throws IOException {
    try (EntryContentStream content = new EntryContentStream(log, entry)) {
      for (Optional<StreamItem> i = content.next(); i.isPresent(); i = content.next()) {
        leases.take(i.get());
        if (i.get() instanceof Complete mark) {
          reached = mark;
        }
      }
    }
    last = entry.header();
    link = ChainLink.of(entry);
    obstacle = Optional.empty();
  }

  private void meet(Damage found) {
    damage.add(found);
    obstacle = obstacle.or(() -> Optional.of(found));
  }

  private boolean patch(long seq) throws IOException {
    Optional<LogPatch> patch;
    try {
      patch = skip(seq);
      patch = patch.isPresent() ? patch : toNextBase(seq);
    } catch (LodestoneException e) {
      meet(Damage.orRethrow(e));
      return false;
    }
    if (patch.isPresent()) {
      OpenedObject<EntryHeader> span = patch.get().toSpan(log, last, link);
      patches.add(span);
      caveats.addAll(patch.get().caveats());
      pass(span);
    }
    return patch.isPresent();
  }

  /** A patch for damaged entries from {@code seq} on that changed no key. */
  private Optional<LogPatch> skip(long seq) throws IOException {
    Optional<EntryHeader> readable = firstWitness(seq);
    if (readable.isEmpty() || readable.get().kind() == Kind.EXPIRED) {
      return Optional.empty();
    }
    EntryHeader witness = readable.get();
    boolean itself = witness.firstSeq() <= seq;
    boolean unchanged = witness.state().revision() == last.state().revision();
    if (itself ? witness.kind() == Kind.BASE || !unchanged : !unchanged && !continues(witness)) {
      return Optional.empty();
    }
    long lastSeq = itself ? witness.seq() : witness.firstSeq() - 1;
    return Optional.of(LogPatch.skipping(seq, lastSeq, last.state(), witness));
  }

  /** The first header from {@code seq} on that may say what the damaged entries did. */
  private Optional<EntryHeader> firstWitness(long seq) throws IOException {
    Optional<EntryHeader> found = log.firstReadable(seq, index.lastSeq());
    while (found.isPresent() && !isCredible(found.get())) {
      found = log.firstReadable(found.get().seq() + 1, index.lastSeq());
    }
    return found;
  }

  /** With a keyset, the header of a damaged entry proves nothing: a forger may have written it. */
  private boolean isCredible(EntryHeader header) throws IOException {
    return !log.cipher().requiresAuthentication()
        || Damage.ifIntact(() -> Optional.of(log.read(header.seq()).header()))
            .filter(header::equals)
            .isPresent();
  }

  /** Whether a later entry begins exactly where the last one has ended. */
  private boolean continues(EntryHeader later) throws IOException {
    if (later.kind() != Kind.SEGMENT) {
      return false;
    }
    long revision = last.state().revision();
    try (EntryContentStream content = new EntryContentStream(log, log.read(later.seq()))) {
      Optional<StreamItem> item = content.next();
      while (item.filter(SideState.class::isInstance).isPresent()) {
        item = content.next();
      }
      return item.orElseThrow() instanceof RevisionRecord row
          ? row.main() == revision + 1
          : later.first().orElseThrow().revision() == revision;
    }
  }

  private Optional<LogPatch> toNextBase(long seq) throws IOException {
    Optional<RecoverableRange> next =
        index.recoverable().stream().filter(range -> range.base().seq() >= seq).findFirst();
    return next.isEmpty() || !isCredible(next.get().base())
        ? Optional.empty()
        : LogPatch.toBase(log, next.get().base(), last.state(), leases.live());
  }

  EntryLog log() {
    return log;
  }

  /** The newest revision that intact objects have led to. */
  Complete reached() {
    return reached;
  }

  /** The damage at which the walk has stopped. */
  Optional<Damage> obstacle() {
    return obstacle;
  }

  /** What may differ from the source because of the patches. */
  Set<String> caveats() {
    return caveats;
  }

  /** An index with the one range that was walked, over a log that has the patches. */
  RecoveryPointIndex route(EntryHeader base) throws IOException {
    EntryHeader end =
        reached.revision() > last.state().revision() ? log.header(last.seq() + 1) : last;
    RecoverableRange range =
        new RecoverableRange(base, end.seq(), end.state(), Optional.empty(), Optional.empty());
    return new RecoveryPointIndex(
        new PatchedLog(log, patches), List.of(range), end.seq(), List.of());
  }
}
