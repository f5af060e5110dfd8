package io.lodestone.repository.chain;

import io.lodestone.api.LeaseId;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.LeaseCheckpointRef.LeaseFacts;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks which leases are live at the current position in a backup log. Each item that is read or
 * written updates them. A writer stores them in the log from time to time, so that a reader finds
 * them without reading the whole log (see {@link LeaseCheckpointRef}). Confined to one thread.
 */
public final class LiveLeases {
  private static final int TRAIL_LIMIT = 64;
  private static final int TABLE_LIMIT = 50_000;

  private final TreeMap<LeaseId, LeaseState> live = new TreeMap<>();
  private LeaseCheckpointRef trail = LeaseCheckpointRef.NONE;
  private boolean changed;

  /** The leases after the entry whose header is given; reads a bounded number of entries. */
  public static LiveLeases load(EntryLog log, EntryHeader last) throws IOException {
    LiveLeases table = new LiveLeases();
    LeaseCheckpointRef trail = last.leases();
    if (trail.checkpointSeq() > 0) {
      long known = table.loadCheckpoint(log, log.read(trail.checkpointSeq()));
      for (long seq : trail.changedSeqs()) {
        known = seq > known ? table.replay(log, log.read(seq)) : known;
      }
    }
    table.trail =
        new LeaseCheckpointRef(trail.checkpointSeq(), trail.changedSeqs(), Optional.empty());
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
    List<LeaseFacts> table =
        header
            .leases()
            .table()
            .orElseThrow(() -> entry.badHeader("it should contain the lease table, but does not"));
    table.forEach(lease -> take(state(lease)));
    return header.span().isPresent() ? replay(log, entry) : header.seq();
  }

  /**
   * Takes the lease items of an entry; those of a base all come before its first record. Returns
   * the seq of the entry after which the table is valid.
   */
  private long replay(EntryLog log, OpenedObject<EntryHeader> entry) throws IOException {
    boolean base = entry.header().kind() == Kind.BASE;
    try (EntryContentStream content = new EntryContentStream(log, entry)) {
      Optional<StreamItem> item = content.next();
      while (item.isPresent() && !(base && item.get() instanceof RevisionRecord)) {
        take(item.get());
        item = content.next();
      }
    }
    return entry.header().seq();
  }

  /** Takes any item; only those of leases make a difference. */
  public void take(StreamItem item) {
    if (item instanceof LeaseState lease) {
      live.put(lease.id(), lease);
      changed = true;
    } else if (item instanceof LeaseGone gone) {
      live.remove(gone.id());
      changed = true;
    }
  }

  /** Forgets all leases, since a base begins. */
  public void clear() {
    live.clear();
  }

  public Map<LeaseId, LeaseState> live() {
    return Map.copyOf(live);
  }

  /** The current checkpoint reference. */
  public LeaseCheckpointRef trail() {
    return trail;
  }

  /** The checkpoint reference for the header of the BASE {@code seq}, whose items were taken. */
  public LeaseCheckpointRef atBase(long seq) {
    trail = new LeaseCheckpointRef(seq, List.of(), Optional.empty());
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
    trail = new LeaseCheckpointRef(trail.checkpointSeq(), changes, Optional.empty());
    if (changes.size() < TRAIL_LIMIT || live.size() > TABLE_LIMIT) {
      return trail;
    }
    trail = new LeaseCheckpointRef(seq, List.of(), Optional.empty());
    return new LeaseCheckpointRef(seq, List.of(), Optional.of(facts()));
  }

  private List<LeaseFacts> facts() {
    return live.values().stream()
        .map(
            lease ->
                new LeaseFacts(
                    Long.toHexString(lease.id().value()),
                    lease.grantedTtlSeconds(),
                    lease.remainingTtlSeconds()))
        .toList();
  }

  private static LeaseState state(LeaseFacts lease) {
    return new LeaseState(
        new LeaseId(Long.parseUnsignedLong(lease.id(), 16)), lease.granted(), lease.remaining());
  }
}
