package io.lodestone.repository.lookup;

import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.KeyIndexes;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameReader;
import io.lodestone.repository.format.KeyIndexHeader.PartKeys;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Searches some entries of a backup log for the rows (changes of keys) that match a query. Returns
 * them in order of revision. After the rows of a revision comes a {@code Complete} item with the
 * time of the revision. Rows from a base (a full snapshot) have no such item, because a base does
 * not have the times of earlier revisions.
 *
 * <p>Does not read parts (objects with content) that cannot contain a match. Checks each object,
 * and the hashes that link the entries. If entries are merged while they are read, the search
 * continues in the merged object. Holds one object in memory. Confined to one thread.
 */
public final class SelectedRows implements AutoCloseable {
  private static final int HEADERS_BACK = 4;

  private final EntryLog log;
  private final ReadAhead<OpenedObject<EntryHeader>> entries;
  private final Optional<KeyRange> keys;
  private final long toSeq;
  private final long lastRevision;
  private final AgentAbsence absence = new AgentAbsence();

  /** The seq of the open entry, or of the next one if none is open. */
  private long seq;

  private Optional<ChainLink> previous = Optional.empty();
  private long previousRevision;
  private Optional<OpenedObject<EntryHeader>> entry = Optional.empty();
  private Iterator<PartReference> parts = List.<PartReference>of().iterator();
  private Optional<FrameReader> frames = Optional.empty();
  private Optional<String> indexedSet = Optional.empty();
  private Optional<KeyIndexes> indexes = Optional.empty();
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
    this.log = log;
    this.entries = ReadAhead.entries(log);
    this.keys = query.keys();
    this.seq = query.fromSeq();
    this.toSeq = query.toSeq();
    this.reached = new Revision(query.afterRevision(), Long.MAX_VALUE);
    this.lastRevision = query.lastRevision();
  }

  /** The next row, or the Complete after it; empty at the end. */
  public Optional<StreamItem> next() throws IOException {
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
        absence.pass(mark.revision(), mark.at());
        if (awaitsComplete) {
          awaitsComplete = false;
          return item;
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
    header.first().ifPresent(first -> absence.pass(first.revision(), first.at()));
  }

  private void passEnd(EntryHeader header) {
    absence.pass(header.state().revision(), header.state().at());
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
        openEntry();
      } else if (parts.hasNext()) {
        openPart(parts.next());
      } else if (!inEntry) {
        inEntry = true;
        frames = Optional.of(entry.get().frames());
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
    if (!mayMatter(part)) {
      return;
    }
    try {
      frames = Optional.of(log.read(part).frames());
    } catch (MissingObjectException e) {
      OpenedObject<EntryHeader> gone = entry.orElseThrow();
      openEntry();
      if (entry.orElseThrow().name().equals(gone.name())) {
        throw e;
      }
    }
  }

  private boolean mayMatter(PartReference part) throws IOException {
    if (awaitsComplete) {
      return true;
    }
    if (!indexedSet.equals(Optional.of(part.set()))) {
      indexes = Optional.of(KeyIndexes.of(log, part.set()));
      indexedSet = Optional.of(part.set());
    }
    KeyIndexes index = indexes.orElseThrow();
    Optional<PartKeys> known = index.of(part.number());
    boolean outside =
        known.isPresent()
            && (known.get().records() == 0
                || known.get().firstRevision() > lastRevision
                || known.get().lastRevision() < reached.main());
    return !outside && (keys.isEmpty() || index.mayContain(part.number(), keys.get()));
  }

  private void closeFrames() {
    frames.ifPresent(FrameReader::close);
    frames = Optional.empty();
  }

  /** Ends the search. */
  @Override
  public void close() {
    closeFrames();
    entry = Optional.empty();
    parts = List.<PartReference>of().iterator();
    seq = Long.MAX_VALUE;
  }
}
