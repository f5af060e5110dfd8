package io.lodestone.repository.retention;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.PartUploader;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Merges entries of a backup log as they age, level by level (see {@link CompactionLevels}). These
 * are not merged: bases (full snapshots), the END entry that closes a lineage, spans that mark
 * entries as expired, damaged entries, and the last entry with content. Memory holds the headers of
 * one batch of entries, never their content. Confined to one thread.
 */
public final class LogCompactor {

  /** Small groups are merged together, while their entries are still in the cache. */
  private static final long BATCH_BYTES = 3 << 20;

  /** About the size of an entry's header. */
  private static final long HEADER_BYTES = 1 << 10;

  private final EntryLog log;
  private final CompactionLevels levels;
  private final SpanMerge merge;
  private final CompactionNotice notice;
  private final DamageListener listener;

  /** The entries that are known to be damaged. */
  private final NavigableSet<Long> damaged = new TreeSet<>();

  private final List<SpanMerge.Run> batch = new ArrayList<>();
  private final List<String> skipped = new ArrayList<>();
  private long batchBytes;
  private long merged;
  private long written;

  private LogCompactor(
      EntryLog log,
      CompactionLevels levels,
      SpanMerge merge,
      CompactionNotice notice,
      DamageListener listener) {
    this.listener = listener;
    this.log = log;
    this.levels = levels;
    this.merge = merge;
    this.notice = notice;
  }

  /**
   * Merges entries of a lineage level by level, also while an agent writes and others read. The
   * merged content is read back and compared before anything is deleted; whenever this is
   * interrupted, the log is complete, and a later run finishes the work. Several runs at once are
   * safe. Leftovers of a run that died are deleted once {@link CompactionNotice#LONGEST} has passed
   * since its start.
   */
  public static CompactionReport compact(
      Repository repository, Lineage lineage, CompactionLevels levels, WriterSettings settings)
      throws IOException, InterruptedException {

    repository.announceContents();
    try (CompactionNotice notice =
            CompactionNotice.post(repository.log(lineage), settings.clock().instant());
        PartUploader uploader = new PartUploader(repository.store(), settings.uploads())) {
      // Each entry is read three times: to group it, to merge it, and to compare the result.
      EntryLog log =
          new EntryLog(
              notice.guard(repository.withReadCache().store(), settings.clock()),
              repository.cipher(),
              lineage);
      SpanMerge merge = new SpanMerge(log, settings, uploader);
      return new LogCompactor(log, levels, merge, notice, repository.damage()).compact();
    }
  }

  private CompactionReport compact() throws IOException, InterruptedException {
    new CheckResults(log)
        .damage()
        .forEach(known -> log.names().seqNeeding(known.object()).ifPresent(damaged::add));
    sweepLeftovers();
    RecoveryPointIndex recoveryPoints = RecoveryPointIndex.read(log);
    long kept = lastWithContent(recoveryPoints);
    for (RecoverableRange range : recoveryPoints.recoverable()) {
      Instant end = recoveryPoints.newest().orElseThrow().end().at();
      long last = Math.min(range.lastSeq(), kept - 1);
      compact(range.base().seq() + 1, last, end);
      mergeBatch();
    }
    return new CompactionReport(merged, written, merge.deleted(), skipped);
  }

  /**
   * The last entry that is no CLAIM. A copy may be about to replace it; see {@code SpanEndCopier}.
   */
  private long lastWithContent(RecoveryPointIndex recoveryPoints) throws IOException {
    long seq = recoveryPoints.newest().map(RecoverableRange::lastSeq).orElse(0L);
    while (seq > 0
        && log.readableHeader(seq).filter(entry -> entry.kind() != Kind.CLAIM).isEmpty()) {
      seq--;
    }
    return seq;
  }

  private void compact(long from, long to, Instant end) throws IOException, InterruptedException {
    Optional<Group> group = Optional.empty();
    ReadAhead<Optional<EntryHeader>> headers = ReadAhead.headers(log);
    long seq = from;
    while (seq <= to) {
      Optional<SpanName> done =
          log.spanOver(seq).filter(span -> span.level() >= levels.windows().size());
      if (done.isPresent()) {
        finish(group);
        group = Optional.empty();
        seq = done.get().lastSeq() + 1;
        continue;
      }
      Optional<EntryHeader> readable = headers.forward(seq, to);
      readable = readable.isPresent() ? readable : log.firstReadable(seq, to);
      if (readable.isEmpty()) {
        break;
      }
      EntryHeader piece = readable.get();
      boolean intact = damaged.subSet(piece.firstSeq(), true, piece.seq(), true).isEmpty();
      if (!intact || piece.firstSeq() > seq) {
        finish(group);
        group = Optional.empty();
        seq = intact ? piece.firstSeq() : piece.seq() + 1;
        continue;
      }
      if (piece.seq() > to) {
        // A copy in progress may end with a span, which must stay until something follows.
        break;
      }
      if (group.isEmpty() || !group.get().take(piece)) {
        finish(group);
        group = Group.begin(piece, level(piece, end), levels);
      }
      seq = piece.seq() + 1;
    }
    finish(group);
  }

  private void finish(Optional<Group> group) throws IOException, InterruptedException {
    if (group.isEmpty() || group.get().pieces.size() < 2) {
      return;
    }
    batch.add(new SpanMerge.Run(group.get().pieces, group.get().level));
    batchBytes += group.get().bytes + HEADER_BYTES * group.get().pieces.size();
    if (batchBytes >= BATCH_BYTES) {
      mergeBatch();
    }
  }

  private void mergeBatch() throws IOException, InterruptedException {
    if (batch.isEmpty()) {
      return;
    }
    for (SpanMerge.Run run : merge.merge(batch, this::reportDamage)) {
      merged += run.pieces().size();
      written++;
    }
    batch.clear();
    batchBytes = 0;
  }

  /** The next compaction merges the entries on both sides of damage that this one finds. */
  private void reportDamage(SpanMerge.Run run, LodestoneException failure) throws IOException {
    if (failure instanceof UnauthenticatedException) {
      skipped.add(String.valueOf(failure.getMessage()));
      return;
    }
    Damage unused = Damage.orRethrow(failure);
    Damage inPieces =
        IntactEntries.firstDamage(log.reopened(), run.name().firstSeq(), run.name().lastSeq())
            .orElseThrow(() -> failure);
    skipped.add(inPieces.message());
    listener.found(log, List.of(inPieces), "it is not merged");
  }

  /** The highest level whose window around the entry has been over for long enough; 0 if none. */
  private int level(EntryHeader piece, Instant end) {
    int level = levels.windows().size();
    while (level > 0 && !isOver(levels.windows().get(level - 1), begin(piece), end)) {
      level--;
    }
    return level;
  }

  private static boolean isOver(Duration window, Instant begin, Instant end) {
    return (window(window, begin) + 2) * window.toMillis() <= end.toEpochMilli();
  }

  private static long window(Duration window, Instant time) {
    return Math.floorDiv(time.toEpochMilli(), window.toMillis());
  }

  private static Instant begin(EntryHeader piece) {
    return piece.first().map(First::at).orElse(piece.state().at());
  }

  /** Neighbouring entries that are merged into one. */
  private static final class Group {
    final List<EntryHeader> pieces = new ArrayList<>();
    final int level;
    private final CompactionLevels levels;
    private long bytes;

    private Group(int level, CompactionLevels levels) {
      this.level = level;
      this.levels = levels;
    }

    /**
     * Begins a group. Empty if {@code level} is not above that of the first entry, or if this entry
     * cannot be merged.
     */
    static Optional<Group> begin(EntryHeader first, int level, CompactionLevels levels) {
      int has = first.span().map(span -> span.level()).orElse(0);
      if (first.kind() != Kind.SEGMENT || level <= has) {
        return Optional.empty();
      }
      Group group = new Group(level, levels);
      group.add(first);
      return Optional.of(group);
    }

    boolean take(EntryHeader next) {
      boolean mergeable = next.kind() == Kind.SEGMENT || next.kind() == Kind.CLAIM;
      Duration window = levels.windows().get(level - 1);
      boolean together =
          window(window, LogCompactor.begin(pieces.get(0)))
              == window(window, LogCompactor.begin(next));
      if (!mergeable || !together || bytes + size(next) > levels.groupBytes()) {
        return false;
      }
      add(next);
      return true;
    }

    private void add(EntryHeader piece) {
      pieces.add(piece);
      bytes += size(piece);
    }

    private static long size(EntryHeader piece) {
      return piece.content().bytes() + piece.parts().stream().mapToLong(PartReference::bytes).sum();
    }
  }

  /**
   * Deletes objects that earlier, interrupted runs have merged. Does nothing while another run is
   * in progress, which may be about to undo a span, or may have written parts for a new one.
   */
  private void sweepLeftovers() throws IOException {
    List<SpanName> all = log.allSpans();
    Set<Long> covered = new TreeSet<>();
    for (SpanName span : all) {
      SpanName chosen = log.spanOver(span.firstSeq()).orElse(span);
      if (!chosen.equals(span) && !chosen.expired()) {
        covered.add(chosen.firstSeq());
      }
    }
    addCovered(log.names().entries(), covered);
    addCovered(log.names().parts(), covered);
    for (long first : covered) {
      Optional<EntryHeader> span = log.readableHeader(first);
      // Under the span that ends a copy lies its reservation, which still fences other writers.
      if (span.isPresent() && log.hasEntryAfter(span.get().seq())) {
        merge.sweep(span.get(), notice);
      }
    }
  }

  private void addCovered(String directory, Set<Long> covered) throws IOException {
    Iterator<StoredObject> listed = log.store().list(directory, "");
    while (listed.hasNext()) {
      OptionalLong seq = log.names().numberOf(directory, listed.next().name());
      if (seq.isPresent()) {
        Optional<SpanName> span = log.spanOver(seq.getAsLong()).filter(found -> !found.expired());
        boolean part = directory.equals(log.names().parts());
        span.filter(found -> !part || found.lastSeq() != seq.getAsLong())
            .ifPresent(found -> covered.add(found.firstSeq()));
      }
    }
  }
}
