package io.lodestone.client.spool;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * Groups watch events into complete revisions. Events arrive in the order of (main, sub). So the
 * position of an event in its revision is its sub revision, even if the revision was sent in
 * fragments. A revision is complete when the next one begins, or at the end of a response that is
 * not a fragment. Only then it can be read from the {@link Spool}. Confined to the watcher's
 * thread.
 *
 * <p>Example: revision 4 is complete, and three responses arrive: {@code [5a 5b] fragment, [5c 6a]
 * fragment, [6b]}. During the second one, {@code 5/0 5/1 5/2 Complete(5)} becomes readable. After
 * the third one, {@code 6/0 6/1 Complete(6)} becomes readable.
 */
public final class RevisionAssembler {
  private static final long NONE = -1;

  private final Spool spool;
  private long complete;
  private long open = NONE;
  private long nextSub;

  /** The last revision in the response that is being processed. */
  private long newest;

  private Optional<RevisionRecord> lastOfOpen = Optional.empty();
  private Optional<RevisionRecord> lastChange = Optional.empty();
  private Instant lastMark = Instant.MIN;

  public RevisionAssembler(Spool spool) {
    this.spool = spool;
  }

  /** The watch skipped a revision. That is noticed, since every revision has an event. */
  public static final class MissingRevision extends LodestoneException {
    private static final long serialVersionUID = 1L;

    MissingRevision(long awaited, long came) {
      super(
          "the watch continued at revision " + came + " instead of " + awaited,
          "the member lost events; another attempt or a new base closes the gap");
    }
  }

  /** The revision up to which everything was published. */
  public long complete() {
    return complete;
  }

  /** When the newest mark was made, by the callers' clock. */
  public Instant lastMark() {
    return lastMark;
  }

  /** The last change of that revision, if it came by a watch. */
  public Optional<RevisionRecord> lastChange() {
    return lastChange;
  }

  public boolean atBoundary() {
    return open == NONE;
  }

  /** Starts again after {@code revision}, and discards an incomplete revision. */
  public void restartAfter(long revision) throws IOException {
    discardOpen();
    complete = revision;
    lastChange = Optional.empty();
  }

  /** Discards the incomplete revision, which another watch will read again. */
  public void discardOpen() throws IOException {
    spool.rollback();
    open = NONE;
  }

  /**
   * Appends the changes of a response to the spool.
   *
   * @param at when the response arrived
   */
  public void accept(WatchResponse response, Instant at) throws IOException {
    int events = response.getEventsCount();
    newest = events == 0 ? complete : response.getEvents(events - 1).getKv().getModRevision();
    for (Event event : response.getEventsList()) {
      accept(event, at);
    }
    if (!response.getFragment()) {
      finishOpen(at);
    }
  }

  private void accept(Event event, Instant at) throws IOException {
    long main = event.getKv().getModRevision();
    if (main <= complete) {
      return;
    }
    if (main != open) {
      begin(main, at);
    }
    Revision revision = new Revision(main, nextSub++);
    RevisionRecord change =
        event.getType() == Event.EventType.DELETE
            ? RevisionRecord.delete(revision, event.getKv().getKey())
            : RevisionRecord.put(revision, event.getKv());
    spool.append(change);
    lastOfOpen = Optional.of(change);
  }

  private void begin(long main, Instant at) throws IOException {
    finishOpen(at);
    if (main != complete + 1) {
      throw new MissingRevision(complete + 1, main);
    }
    open = main;
    nextSub = 0;
  }

  private void finishOpen(Instant at) throws IOException {
    if (open != NONE) {
      complete = open;
      lastChange = lastOfOpen;
      open = NONE;
      publish(own(lastMark, at, newest - complete));
    }
  }

  /** Publishes that the complete revisions were the newest ones at {@code at}. */
  public void mark(Instant at) throws IOException {
    publish(at);
  }

  private void publish(Instant at) throws IOException {
    spool.append(new Complete(complete, at));
    spool.publish();
    lastMark = at;
  }

  /**
   * Gives each revision a time of its own, so that it can be selected by its time. The times within
   * one response are a nanosecond apart, and the last one is {@code at}. No time is later, since
   * that would look as if the clock had been set back. So if a coarse clock gives several revisions
   * the same time, they keep it.
   *
   * @param after how many revisions of the same response come after it
   */
  static Instant own(Instant lastMark, Instant at, long after) {
    Instant own = at.minusNanos(after);
    if (own.isAfter(lastMark) || at.isBefore(lastMark)) {
      return own;
    }
    return lastMark.equals(at) ? at : lastMark.plusNanos(1);
  }
}
