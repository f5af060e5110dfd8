package io.lodestone.repository.chain;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.lodestone.api.LeaseId;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PackedLeases;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.leases.LeaseCountdowns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tracks which leases are live at the current position in a backup log. Each item that is read or
 * written updates them. A writer stores them in the log from time to time, so that a reader finds
 * them without reading the whole log (see {@link LeaseCheckpointRef}). Confined to one thread.
 */
public final class LiveLeases {
  private static final int TRAIL_STEP = 64;

  private final LeaseCountdowns live = new LeaseCountdowns();
  private LeaseCheckpointRef trail = LeaseCheckpointRef.NONE;
  private boolean changed;

  /** The leases after the entry whose header is given; reads a bounded number of entries. */
  public static LiveLeases load(EntryLog log, EntryHeader last) throws IOException {
    LiveLeases table = new LiveLeases();
    LeaseCheckpointRef trail = last.leases();
    if (trail.checkpointSeq() > 0) {
      long known = table.loadCheckpoint(log, log.read(trail.checkpointSeq()));
      ReadAhead<OpenedObject<EntryHeader>> entries = ReadAhead.entries(log);
      RangeSet<Long> runs = TreeRangeSet.create();
      trail.changedSeqs().forEach(seq -> runs.add(Range.closedOpen(seq, seq + 1)));
      for (Range<Long> run : runs.asRanges()) {
        long end = run.upperEndpoint() - 1;
        while (known < end) {
          known = table.replay(log, entries.forward(Math.max(known + 1, run.lowerEndpoint()), end));
        }
      }
    }
    table.trail = trail.withoutTable();
    table.changed = false;
    return table;
  }

  /**
   * Takes the leases after an entry, or after the span that replaces it. A span has the table of
   * its last checkpoint; applying all its items to that gives the leases at its end.
   */
  private long loadCheckpoint(EntryLog log, OpenedObject<EntryHeader> entry) throws IOException {
    EntryHeader header = entry.header();
    if (header.kind() == Kind.BASE) {
      return replay(log, entry);
    }
    if (!header.leases().hasTable()) {
      throw entry.badHeader("it should contain the lease table, but does not");
    }
    header.leases().readTable(log.names().entry(header.seq()), this::take);
    return header.span().isPresent() ? replay(log, entry) : header.seq();
  }

  /**
   * Takes the lease items of an entry, and returns the seq of the entry after which the table is
   * valid. A base is read only up to the last lease that its header counts, since the next item may
   * be in a large part.
   */
  private long replay(EntryLog log, OpenedObject<EntryHeader> entry) throws IOException {
    boolean base = entry.header().kind() == Kind.BASE;
    long unread = base ? entry.header().base().orElseThrow().side().leases() : Long.MAX_VALUE;
    try (EntryContentStream content = new EntryContentStream(log, entry)) {
      Optional<StreamItem> item = content.next();
      while (item.isPresent() && !(base && item.get() instanceof RevisionRecord)) {
        take(item.get());
        unread -= item.get() instanceof LeaseState ? 1 : 0;
        item = unread > 0 ? content.next() : Optional.empty();
      }
    }
    return entry.header().seq();
  }

  /** Takes any item; only those of leases and the times of marks make a difference. */
  public void take(StreamItem item) {
    live.take(item);
    changed |= item instanceof LeaseState || item instanceof LeaseGone;
  }

  /** Forgets all leases, since a base begins. */
  public void clear() {
    live.clear();
  }

  /** The leases as the log has recorded them. */
  public Map<LeaseId, LeaseState> live() {
    return live.recorded().collect(Collectors.toUnmodifiableMap(LeaseState::id, lease -> lease));
  }

  /** The leases for a base at this position, with the TTLs that remain now, ordered by id. */
  public List<LeaseState> current() {
    return live.current().toList();
  }

  /** The current checkpoint reference. */
  public LeaseCheckpointRef trail() {
    return trail;
  }

  /** The checkpoint reference for the header of the BASE {@code seq}, whose items were taken. */
  public LeaseCheckpointRef atBase(long seq) {
    trail = new LeaseCheckpointRef(seq, List.of());
    changed = false;
    return trail;
  }

  /** The checkpoint reference for the header of the SEGMENT {@code seq}, whose items were taken. */
  public LeaseCheckpointRef atSegment(long seq) {
    if (!changed) {
      return trail;
    }
    changed = false;
    List<Long> changes = new ArrayList<>(trail.changedSeqs());
    changes.add(seq);
    Optional<PackedLeases> table =
        isCheckpointDue(changes.size()) ? PackedLeases.of(live.current()) : Optional.empty();
    LeaseCheckpointRef next =
        table.isPresent()
            ? new LeaseCheckpointRef(seq, List.of(), Optional.empty(), table)
            : new LeaseCheckpointRef(trail.checkpointSeq(), changes);
    trail = next.withoutTable();
    return next;
  }

  /**
   * Every header repeats the trail, and a checkpoint has every lease. Both take about the same
   * space if the trail is as long as the square root of the number of leases.
   */
  private boolean isCheckpointDue(long trailLength) {
    return trailLength % TRAIL_STEP == 0 && trailLength * trailLength >= live.size();
  }
}
