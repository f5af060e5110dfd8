package io.lodestone.repository.follow;

import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.MemberState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Cuts one SEGMENT or BASE into the steps that a copy lacks. Of a base it reads only the side state
 * and the parts with newer rows, so a new base costs a copy that is up to date next to nothing.
 * Confined to one thread.
 */
final class EntrySteps implements AutoCloseable {
  private static final int MOST_ROWS = 1000;
  private static final long MOST_BYTES = 1 << 20;

  private final OpenedObject<EntryHeader> entry;
  private final EntryContentStream content;
  private final Optional<SelectedRows> newerRows;
  private final List<StreamItem> rows = new ArrayList<>();
  private final List<StreamItem> sideState = new ArrayList<>();
  private final List<StreamItem> ofBase = new ArrayList<>();
  private Optional<RevisionRecord> unread = Optional.empty();
  private long rowBytes;
  private long complete;
  private boolean withinRevision;
  private boolean ended;

  /**
   * Opens the entry.
   *
   * @param known the copy's revision. A base must not be compacted beyond it
   */
  public EntrySteps(EntryLog log, OpenedObject<EntryHeader> entry, long known) throws IOException {
    EntryHeader header = entry.header();
    this.entry = entry;
    this.complete = known;
    this.content = new EntryContentStream(log, entry);
    this.newerRows =
        header.kind() == EntryHeader.Kind.BASE
            ? Optional.of(
                new SelectedRows(
                    log,
                    new SelectedRows.Query(
                        Optional.empty(),
                        header.seq(),
                        header.seq(),
                        known,
                        header.state().revision())))
            : Optional.empty();
  }

  /** Returns the next step; empty at the end of the entry. */
  public Optional<LogStep> next() throws IOException {
    if (ended) {
      return Optional.empty();
    }
    return newerRows.isPresent() ? Optional.of(nextOfBase(newerRows.get())) : nextOfSegment();
  }

  /** What ends at the copy's own revision is delivered again: a repeated lease does no harm. */
  private Optional<LogStep> nextOfSegment() throws IOException {
    for (Optional<StreamItem> i = content.next(); i.isPresent(); i = content.next()) {
      if (i.get() instanceof RevisionRecord row) {
        if (row.main() > complete && isFullAfter(row)) {
          return Optional.of(part());
        }
      } else if (!(i.get() instanceof Complete mark)) {
        sideState.add(i.get());
      } else if (mark.revision() >= complete) {
        return Optional.of(step(LogStep.Kind.REVISION, mark.revision(), mark.at()));
      } else {
        sideState.clear();
      }
    }
    requireEnd();
    return Optional.empty();
  }

  private LogStep nextOfBase(SelectedRows newer) throws IOException {
    LogState state = entry.header().state();
    if (ofBase.isEmpty()) {
      readSideState(state);
      unread = state.revision() > complete ? newer.nextRow() : Optional.empty();
    }
    while (unread.isPresent()) {
      if (withinRevision && unread.get().main() > complete + 1) {
        return step(LogStep.Kind.REVISION, complete + 1, state.at());
      }
      boolean full = isFullAfter(unread.get());
      unread = newer.nextRow();
      if (full) {
        return part();
      }
    }
    sideState.clear();
    sideState.addAll(ofBase);
    LogStep last = step(LogStep.Kind.BASE_END, state.revision(), state.at());
    requireEnd();
    return last;
  }

  /**
   * The leases also go with the first revision: a copy may stop at a key that needs one of them.
   */
  private void readSideState(LogState state) throws IOException {
    ofBase.add(new Compaction(state.compactScheduled(), state.compactFinished()));
    for (Optional<StreamItem> i = content.next();
        i.isPresent() && !(i.get() instanceof RevisionRecord);
        i = content.next()) {
      if (!(i.get() instanceof AlarmState || i.get() instanceof MemberState)) {
        ofBase.add(i.get());
      }
    }
    content.close();
    ofBase.stream().filter(LeaseState.class::isInstance).forEach(sideState::add);
  }

  private boolean isFullAfter(RevisionRecord row) {
    if (row.main() != complete + 1) {
      throw entry.badHeader("revision " + row.main() + " does not follow " + complete);
    }
    withinRevision = true;
    rows.add(row);
    rowBytes += row.value().size();
    return rows.size() >= MOST_ROWS || rowBytes >= MOST_BYTES;
  }

  private LogStep part() {
    LogStep part = new LogStep(LogStep.Kind.PART, rows, complete + 1, Instant.EPOCH);
    rows.clear();
    rowBytes = 0;
    return part;
  }

  private LogStep step(LogStep.Kind kind, long revision, Instant at) {
    if (revision != complete + (withinRevision ? 1 : 0)) {
      throw entry.badHeader("it has no changes of revision " + (complete + 1));
    }
    rows.addAll(sideState);
    LogStep step = new LogStep(kind, rows, revision, at);
    rows.clear();
    sideState.clear();
    rowBytes = 0;
    withinRevision = false;
    complete = revision;
    return step;
  }

  private void requireEnd() {
    ended = true;
    if (withinRevision || complete < entry.header().state().revision()) {
      throw entry.badHeader("it does not reach revision " + entry.header().state().revision());
    }
  }

  @Override
  public void close() {
    content.close();
    newerRows.ifPresent(SelectedRows::close);
  }
}
