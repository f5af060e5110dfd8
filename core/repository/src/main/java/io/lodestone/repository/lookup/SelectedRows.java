package io.lodestone.repository.lookup;

import com.google.common.collect.Iterables;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Items;
import io.lodestone.repository.chain.KeyIndexes;
import io.lodestone.repository.chain.LogIndexes;
import io.lodestone.repository.chain.LogIndexes.SkippedEntry;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.KeyRanges;
import io.lodestone.repository.format.KeySearch;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.TimeMarks;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Searches some entries of a backup log for the rows (changes of keys) that match a query. Returns
 * them in order of revision. After the rows of a revision comes a {@code Complete} item with the
 * time of the revision. Rows from a base (a full snapshot) have no such item, because a base does
 * not have the times of earlier revisions.
 *
 * <p>Does not read the entries, parts and frames that an index rules out. Checks what it reads, and
 * the hashes that link the entries. If entries are merged while they are read, the search continues
 * in the merged object. Holds one object in memory. Confined to one thread.
 */
public final class SelectedRows implements AutoCloseable {
  private static final int HEADERS_BACK = 4;

  private final EntryLog log;
  private final ReadAhead<OpenedObject<EntryHeader>> entries;
  private final Optional<KeyRanges> keys;
  private final boolean newestOnly;
  private final KeyIndexes partIndexes;
  private final LogIndexes logIndexes;
  private final long toSeq;
  private final long lastRevision;
  private final AgentAbsence absence = new AgentAbsence();

  /** The seq of the open entry, or of the next one if none is open. */
  private long seq;

  private Optional<ChainLink> previous = Optional.empty();
  private long previousRevision;
  private Optional<OpenedObject<EntryHeader>> entry = Optional.empty();
  private Iterator<PartReference> parts = List.<PartReference>of().iterator();
  private Iterator<Supplier<Items>> pieces = Collections.emptyIterator();
  private Optional<Items> frames = Optional.empty();
  private boolean inEntry;

  /** The last row that was delivered. A repeated read skips all rows up to it. */
  private Revision reached;

  private boolean awaitsComplete;

  /** The keys, revisions and log entries to search. */
  public record Query(
      Optional<KeyRange> keys, long fromSeq, long toSeq, long afterRevision, long lastRevision) {

    /** Every row of these entries up to a revision. */
    public static Query everything(long fromSeq, long toSeq, long lastRevision) {
      return new Query(Optional.empty(), fromSeq, toSeq, 0, lastRevision);
    }
  }

  public SelectedRows(EntryLog log, Query query) {
    this(log, query, query.keys().map(KeyRanges::of), false);
  }

  /** The last change of a key in a revision; empty if a base has compacted it away. */
  public static Optional<RevisionRecord> lastChange(EntryLog log, long revision)
      throws IOException {
    RecoveryPointIndex index = RecoveryPointIndex.read(log, range -> range.covers(revision));
    long seq = index.lastNeeded(index.covering(revision), revision);
    Optional<RevisionRecord> last = Optional.empty();
    try (SelectedRows rows =
        new SelectedRows(log, new Query(Optional.empty(), seq, seq, revision - 1, revision))) {
      for (Optional<RevisionRecord> row = rows.nextRow(); row.isPresent(); row = rows.nextRow()) {
        last = row;
      }
    }
    // The row by which a restore has raised the revision has no key.
    return last.filter(row -> !row.key().isEmpty());
  }

  private SelectedRows(EntryLog log, Query query, Optional<KeyRanges> keys, boolean newestOnly) {
    this.log = log;
    this.keys = keys;
    this.newestOnly = newestOnly;
    this.seq = query.fromSeq();
    this.toSeq = query.toSeq();
    this.reached = new Revision(query.afterRevision(), Long.MAX_VALUE);
    this.lastRevision = query.lastRevision();
    this.partIndexes = new KeyIndexes(log, this::search);
    this.logIndexes = new LogIndexes(log, seq, toSeq, this::search);
    this.entries = ReadAhead.entries(log, logIndexes);
  }

  /**
   * Searches for the state of some keys at a revision. Delivers the last row of each key, but may
   * leave out any of its earlier rows.
   *
   * @param toSeq the entry that completes the revision, or a later one
   */
  public static SelectedRows newest(
      EntryLog log, KeyRanges keys, long fromSeq, long toSeq, long revision) {
    return new SelectedRows(
        log, Query.everything(fromSeq, toSeq, revision), Optional.of(keys), true);
  }

  /** Searches several ranges for their rows with revisions in {@code (after, last]}. */
  public static SelectedRows between(
      EntryLog log, KeyRanges keys, long fromSeq, long toSeq, long after, long last) {
    Query revisions = new Query(Optional.empty(), fromSeq, toSeq, after, last);
    return new SelectedRows(log, revisions, Optional.of(keys), false);
  }

  private KeySearch search() {
    boolean isWhole = reached.sub() == Long.MAX_VALUE && reached.main() < Long.MAX_VALUE;
    return new KeySearch(keys, reached.main() + (isWhole ? 1 : 0), lastRevision, newestOnly);
  }

  /** The next row, or the Complete after it; empty at the end. */
  public Optional<StreamItem> next() throws IOException {
    return next(/* everyTime= */ false);
  }

  /**
   * Like {@link #next}, but also returns the other Completes that it meets. Of what it skips, these
   * are only the {@link TimeMarks}.
   */
  public Optional<StreamItem> nextRowOrTime() throws IOException {
    return next(/* everyTime= */ true);
  }

  private Optional<StreamItem> next(boolean everyTime) throws IOException {
    while (frames.isPresent() || openFrames()) {
      Optional<StreamItem> item = frames.get().next();
      if (item.isEmpty()) {
        closeFrames();
      } else if (item.get() instanceof RevisionRecord row) {
        if (row.main() > lastRevision) {
          close();
          return Optional.empty();
        }
        if (isAskedFor(row)) {
          reached = row.revision();
          awaitsComplete = entry.orElseThrow().header().kind() == Kind.SEGMENT;
          return item;
        }
      } else if (item.get() instanceof Complete mark) {
        absence.pass(mark);
        if (awaitsComplete || (everyTime && mark.revision() <= lastRevision)) {
          awaitsComplete = false;
          return item;
        }
        if (mark.revision() > lastRevision) {
          close();
        }
      }
    }
    return Optional.empty();
  }

  /** Reads a few headers before the first entry, so that {@link #isCapturedLate} holds for it. */
  public void lookBackForAbsence() throws IOException {
    for (long earlier = Math.max(1, seq - HEADERS_BACK); earlier < seq; earlier++) {
      Optional<EntryHeader> header = log.readableHeader(earlier);
      header.ifPresent(this::passBeginning);
      header.ifPresent(this::passEnd);
    }
  }

  private void passBeginning(EntryHeader header) {
    header.first().ifPresent(first -> absence.pass(new Complete(first.revision(), first.at())));
  }

  private void passEnd(EntryHeader header) {
    absence.pass(new Complete(header.state().revision(), header.state().at()));
  }

  /** Returns whether the last Complete has the time at which an absent agent caught up. */
  public boolean isCapturedLate() {
    return absence.isCatchingUp();
  }

  /** The next row, without other items in between; empty at the end. */
  public Optional<RevisionRecord> nextRow() throws IOException {
    Optional<StreamItem> item = next();
    while (item.isPresent() && !(item.get() instanceof RevisionRecord)) {
      item = next();
    }
    return item.map(RevisionRecord.class::cast);
  }

  private boolean isAskedFor(RevisionRecord row) {
    return row.revision().isAfter(reached) && (keys.isEmpty() || keys.get().contains(row.key()));
  }

  private boolean openFrames() throws IOException {
    while (entry.isPresent() || seq <= toSeq) {
      if (entry.isEmpty()) {
        skipOrOpenEntry();
      } else if (pieces.hasNext()) {
        frames = Optional.of(pieces.next().get());
      } else if (parts.hasNext()) {
        openPart(parts.next());
      } else if (!inEntry) {
        inEntry = true;
        frames = Optional.of(Items.of(entry.get().frames()));
      } else {
        previous = Optional.of(ChainLink.of(entry.get()));
        previousRevision = entry.get().header().state().revision();
        passEnd(entry.get().header());
        seq = entry.get().header().seq() + 1;
        entry = Optional.empty();
      }
      if (frames.isPresent()) {
        return true;
      }
    }
    return false;
  }

  private void skipOrOpenEntry() throws IOException {
    Optional<SkippedEntry> skipped = logIndexes.skipped(seq);
    if (skipped.isEmpty()
        || !previous.equals(Optional.of(new ChainLink(seq - 1, skipped.get().previous())))) {
      openEntry();
      return;
    }
    frames = Optional.of(Items.of(skipped.get().marks()));
    previous = Optional.of(skipped.get().link());
    previousRevision = Iterables.getLast(skipped.get().marks()).revision();
    seq++;
  }

  private void openEntry() throws IOException {
    OpenedObject<EntryHeader> opened = entries.forward(seq, toSeq);
    requireKept(opened.header(), seq);
    if (previous.isPresent() && opened.header().firstSeq() == seq) {
      EntryLog.checkLink(opened, previous.get());
      if (opened.header().kind() == Kind.BASE
          && opened.header().state().compactScheduled() > previousRevision) {
        // The deletions in the gap are lost, so the earlier rows would bring their keys back.
        throw opened.badHeader("it is a base after a gap, but a later header names an older base");
      }
    }
    entry = Optional.of(opened);
    passBeginning(opened.header());
    parts = opened.header().parts().iterator();
    inEntry = false;
  }

  static void requireKept(EntryHeader header, long seq) {
    if (header.kind() == Kind.EXPIRED) {
      throw new LodestoneException(
          "entry " + seq + " of lineage " + header.lineage() + " expired in the meantime",
          "choose a point that is still kept; describe lists them");
    }
  }

  private void openPart(PartReference part) throws IOException {
    try {
      pieces = partIndexes.read(part, awaitsComplete).iterator();
    } catch (MissingObjectException e) {
      OpenedObject<EntryHeader> gone = entry.orElseThrow();
      openEntry();
      if (entry.orElseThrow().name().equals(gone.name())) {
        throw e;
      }
    }
  }

  private void closeFrames() {
    frames.ifPresent(Items::close);
    frames = Optional.empty();
  }

  /** Ends the search. */
  @Override
  public void close() {
    closeFrames();
    entry = Optional.empty();
    parts = List.<PartReference>of().iterator();
    pieces = Collections.emptyIterator();
    seq = Long.MAX_VALUE;
  }
}
