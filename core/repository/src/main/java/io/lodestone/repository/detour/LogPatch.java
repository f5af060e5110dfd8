package io.lodestone.repository.detour;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.FrameWriter;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.Span;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Items that take the place of the damaged entries up to {@code lastSeq}, so that the changes
 * before and after them follow each other without a gap. Immutable.
 *
 * @param items changes, of which the last is a {@link Complete}
 * @param caveats what may differ from the source because of the damage, as phrases for a person
 */
record LogPatch(long lastSeq, List<StreamItem> items, List<String> caveats) {

  private static final String LEASES = "leases that began or ended there may differ";
  private static final String USERS = "users and roles come from the older base";

  LogPatch {
    items = List.copyOf(items);
    caveats = List.copyOf(caveats);
  }

  /**
   * Skips entries that changed no key.
   *
   * @param witness the header of the last of them, or of the entry after them
   */
  static LogPatch skipping(long firstSeq, long lastSeq, LogState before, EntryHeader witness) {
    List<StreamItem> items = new ArrayList<>();
    compaction(before, witness.state(), before.revision()).ifPresent(items::add);
    items.add(new Complete(before.revision(), before.at()));
    LeaseCheckpointRef leases = witness.leases();
    List<String> caveats = new ArrayList<>();
    if (Stream.concat(Stream.of(leases.checkpointSeq()), leases.changedSeqs().stream())
        .anyMatch(seq -> firstSeq <= seq && seq <= lastSeq)) {
      caveats.add(LEASES);
    }
    if (firstSeq <= witness.state().baseSeq() && witness.state().baseSeq() <= lastSeq) {
      caveats.add(USERS);
    }
    return new LogPatch(lastSeq, items, caveats);
  }

  /**
   * Leads to the state of a damaged base by the rows at its end; empty if they do not suffice.
   *
   * @param leases the live leases in the state {@code before}
   */
  static Optional<LogPatch> toBase(
      EntryLog log, EntryHeader base, LogState before, Map<LeaseId, LeaseState> leases)
      throws IOException {
    BaseTail tail = new BaseTail(log, base);
    Optional<List<RevisionRecord>> rows = tail.rowsAfter(before.revision());
    if (rows.isEmpty()) {
      return Optional.empty();
    }
    Optional<Map<LeaseId, LeaseState>> later = tail.leases();
    LogState after = base.state();
    List<StreamItem> items = new ArrayList<>(later.orElse(Map.of()).values());
    addRevisions(rows.get(), after.at(), items);
    leases.keySet().stream()
        .filter(id -> !later.orElse(leases).containsKey(id))
        .forEach(id -> items.add(new LeaseGone(id)));
    compaction(before, after, after.revision()).ifPresent(items::add);
    items.add(new Complete(after.revision(), after.at()));
    List<String> caveats = new ArrayList<>();
    if (later.isEmpty()) {
      caveats.add(LEASES);
    }
    if (base.base().orElseThrow().reason() == Reason.AUTH_CHANGED) {
      caveats.add(USERS);
    }
    return Optional.of(new LogPatch(base.seq(), items, caveats));
  }

  private static void addRevisions(List<RevisionRecord> rows, Instant at, List<StreamItem> items) {
    for (int i = 0; i < rows.size(); i++) {
      items.add(rows.get(i));
      if (i + 1 == rows.size() || rows.get(i + 1).main() != rows.get(i).main()) {
        items.add(new Complete(rows.get(i).main(), at));
      }
    }
  }

  private static Optional<Compaction> compaction(LogState before, LogState after, long revision) {
    long compacted = after.compactScheduled();
    return compacted > before.compactScheduled() && compacted <= revision
        ? Optional.of(new Compaction(compacted, before.compactFinished()))
        : Optional.empty();
  }

  /**
   * This patch as a span that follows {@code previous}, and that the next entry follows.
   *
   * @param before the header of the entry {@code previous}
   */
  OpenedObject<EntryHeader> toSpan(EntryLog log, EntryHeader before, ChainLink previous)
      throws IOException {
    CompressedFrames frames;
    try (FrameWriter writer = new FrameWriter(CompressedFrames.TARGET_BYTES, 1)) {
      items.forEach(writer::add);
      frames = writer.take();
    }
    Complete first = Iterables.filter(items, Complete.class).iterator().next();
    Sha256 link = log.readableHeader(lastSeq + 1).map(EntryHeader::previous).orElse(Sha256.NONE);
    EntryHeader header =
        new EntryHeader(
            Kind.SEGMENT,
            before.lineage(),
            before.epoch(),
            lastSeq,
            previous.hash(),
            stateAfter(before.state()),
            FrameStatistics.of(frames),
            List.of(),
            LeaseCheckpointRef.NONE,
            Optional.of(new First(first.revision(), first.at())),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(new Span(previous.seq() + 1, 1, link, "patch", Optional.empty())),
            Optional.empty());
    ByteString bytes = SealedObject.entry(ContentCipher.NONE, header, frames).bytes();
    return OpenedObject.entry(log.names().entry(lastSeq), bytes.newInput(), ContentCipher.NONE);
  }

  private LogState stateAfter(LogState before) {
    Complete last = (Complete) Iterables.getLast(items);
    Compaction unchanged = new Compaction(before.compactScheduled(), before.compactFinished());
    Compaction compaction = Iterables.getLast(Iterables.filter(items, Compaction.class), unchanged);
    return new LogState(
        before.baseSeq(),
        last.revision(),
        last.at(),
        compaction.scheduled(),
        compaction.finished());
  }
}
