package io.lodestone.repository.journal;

import io.lodestone.repository.lookup.LiveRows.Cursor;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the changes of a journal that follow the end of its lineage's log. {@link #poll} never
 * waits, and is empty at the journal's present end, which is always after a {@link Complete}.
 * Confined to one thread.
 */
@NullMarked
public final class JournalReplay implements RevisionStream {
  private final Journal journal;
  private final Journal.Cursor cursor;
  private final Deque<StreamItem> ready = new ArrayDeque<>();
  private long compactRevision;
  private long delivered;
  private long deliveredComplete;

  private JournalReplay(Journal journal, long firstItem, long compactRevision) {
    this.journal = journal;
    this.cursor = journal.new Cursor();
    this.delivered = firstItem;
    this.compactRevision = compactRevision;
  }

  /**
   * Finds the log's end in the journal; empty if it is not there. Equal revisions alone prove
   * nothing. Either the time is equal too, so the log's end came from the same stream, or the log
   * has the same last change.
   *
   * @param lastChange of the log; empty to accept only an equal time
   */
  public static Optional<JournalReplay> after(
      Journal journal, ResumePosition.End end, Optional<RevisionRecord> lastChange)
      throws IOException {
    Checkpoint state = journal.start();
    JournalReplay search = new JournalReplay(journal, journal.firstItem(), Long.MIN_VALUE);
    Optional<Long> found = Optional.empty();
    do {
      if (state.mark().equals(new Complete(end.revision(), end.at()))) {
        found = Optional.of(search.delivered);
        break;
      }
      if (found.isEmpty()
          && state.mark().revision() == end.revision()
          && lastChange.isPresent()
          && lastChange.equals(state.lastChange())) {
        found = Optional.of(search.delivered);
      }
    } while (end.revision() <= journal.revision()
        && state.mark().revision() <= end.revision()
        && search.advanceToMark(state));
    return found.map(item -> new JournalReplay(journal, item, end.compaction().scheduled()));
  }

  private boolean advanceToMark(Checkpoint state) throws IOException {
    Optional<StreamItem> item;
    do {
      item = poll(Duration.ZERO);
      item.ifPresent(state::advance);
    } while (item.isPresent() && !(item.get() instanceof Complete));
    return item.isPresent();
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException {
    while (delivered < journal.markedEndItem()) {
      if (ready.isEmpty()) {
        ready.addAll(cursor.readFrom(delivered));
      }
      StreamItem item = ready.remove();
      delivered++;
      if (item instanceof Complete) {
        deliveredComplete = delivered;
      } else if (item instanceof Compaction compaction) {
        // Each run that has added to the journal has reported the compact revision again.
        if (compaction.scheduled() <= compactRevision) {
          continue;
        }
        compactRevision = compaction.scheduled();
      }
      return Optional.of(item);
    }
    return Optional.empty();
  }

  @Override
  public void acknowledge() throws IOException {
    journal.releaseBefore(deliveredComplete);
  }

  @Override
  public long waitingBytes() {
    return delivered < journal.markedEndItem() ? journal.sizeBytes() : 0;
  }

  /** The journal stays open. */
  @Override
  public void close() {}
}
