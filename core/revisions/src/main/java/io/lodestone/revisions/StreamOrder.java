package io.lodestone.revisions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.SideState;

/**
 * Checks the order of the items in a revision stream and refuses the first item that breaks the
 * rules. Sinks use it to know their position in the stream. {@link CheckedStream} uses it to check
 * a stream. Some streams contain only the keys below a prefix, which is not the state of a cluster.
 * Such a stream is refused unless the caller allows it. Confined to one thread.
 */
public final class StreamOrder {
  private enum Phase {
    START,
    COMPACTION,
    SIDE_STATE,
    BASE_RECORDS,
    CHANGES,
    ENDED
  }

  private final boolean mayBePart;
  private boolean part;
  private Phase phase;
  private long complete;
  private Revision last;
  private long compactRevision = -1;

  private StreamOrder(Phase phase, long complete, boolean mayBePart, boolean part) {
    this.mayBePart = mayBePart;
    this.part = part;
    this.phase = phase;
    this.complete = complete;
    this.last = new Revision(complete, Long.MAX_VALUE);
  }

  /** A stream that must begin with a base. */
  public static StreamOrder atBase() {
    return new StreamOrder(Phase.START, 0, false, false);
  }

  /** The same for a stream that may contain only the keys below a prefix. */
  public static StreamOrder atBaseOfAny() {
    return new StreamOrder(Phase.START, 0, true, false);
  }

  /** A stream that continues after {@code revision}, or begins with a base. */
  public static StreamOrder after(long revision) {
    return new StreamOrder(Phase.CHANGES, revision, false, false);
  }

  /** The same for the keys below a prefix. */
  public static StreamOrder afterInPart(long revision) {
    return new StreamOrder(Phase.CHANGES, revision, true, true);
  }

  /**
   * The main revision up to which everything was delivered; 0 before the first base is complete.
   */
  public long completeRevision() {
    return complete;
  }

  /** The newest compact revision in the stream so far, -1 if none. */
  public long compactRevision() {
    return compactRevision;
  }

  /** True between a {@link BaseStart} and its {@link Complete}. */
  public boolean inBase() {
    return phase == Phase.COMPACTION || phase == Phase.SIDE_STATE || phase == Phase.BASE_RECORDS;
  }

  /** True if the last revision that was begun has also been completed. */
  public boolean atBoundary() {
    return phase == Phase.CHANGES && last.main() <= complete;
  }

  /** Advances by one item; throws {@link BrokenStreamException} if the item must not occur here. */
  public void advance(StreamItem item) {
    if (item instanceof RevisionRecord record) {
      record(record);
    } else if (item instanceof Complete mark) {
      complete(mark);
    } else if (item instanceof SideState side) {
      side(side);
    } else if (item instanceof BaseStart start) {
      require(phase != Phase.ENDED, "a base begins", item);
      start.prefix().filter(prefix -> !mayBePart).ifPresent(StreamOrder::refusePart);
      part = start.prefix().isPresent();
      phase = Phase.COMPACTION;
      last = new Revision(0, 0);
    } else if (item instanceof End) {
      require(phase == Phase.CHANGES || phase == Phase.ENDED, "the stream ends", item);
      phase = Phase.ENDED;
    }
  }

  private static void refusePart(ByteString prefix) {
    throw new LodestoneException(
            "this backup contains only the keys that begin with '"
                + KeyText.of(prefix)
                + "', so a whole cluster cannot be restored from it",
            "restore its keys into a running cluster")
        .remediedBy(StreamRemedy.USE_SELECTED_KEYS);
  }

  private void record(RevisionRecord record) {
    require(
        phase == Phase.SIDE_STATE || phase == Phase.BASE_RECORDS || phase == Phase.CHANGES,
        "a record comes",
        record);
    if (!record.revision().isAfter(last)) {
      throw new BrokenStreamException(
          "record " + record.revision() + " comes after record " + last);
    }
    if (phase == Phase.CHANGES) {
      if (part ? !continuesPart(record.main()) : record.main() != complete + 1) {
        throw new BrokenStreamException(
            "record "
                + record.revision()
                + " comes while revision "
                + (complete + 1)
                + " is awaited");
      }
    } else {
      phase = Phase.BASE_RECORDS;
    }
    last = record.revision();
  }

  /**
   * Whether a record of revision {@code main} may follow. A revision that was begun must be
   * completed before another one.
   */
  private boolean continuesPart(long main) {
    return main > complete && (last.main() <= complete || last.main() == main);
  }

  private void complete(Complete mark) {
    boolean legal =
        switch (phase) {
          case SIDE_STATE, BASE_RECORDS ->
              mark.revision() >= Math.max(last.main(), compactRevision);
          case CHANGES -> isTailComplete(mark.revision(), Math.max(last.main(), complete));
          case START, COMPACTION, ENDED -> false;
        };
    if (!legal) {
      throw outOfPlace("the last record being " + last + ", the stream is called complete", mark);
    }
    complete = mark.revision();
    last = new Revision(complete, Long.MAX_VALUE);
    phase = Phase.CHANGES;
  }

  /**
   * Whether {@code revision} may be marked as complete. In a stream of the keys below a prefix, it
   * may be later than the last record, if these keys have not changed since.
   */
  private boolean isTailComplete(long revision, long told) {
    return part ? revision >= told : revision == told;
  }

  private void side(SideState side) {
    if (side instanceof Compaction compaction) {
      require(phase == Phase.COMPACTION || atBoundary(), "a compaction comes", side);
      compactRevision = compaction.scheduled();
      phase = phase == Phase.COMPACTION ? Phase.SIDE_STATE : phase;
    } else if (side instanceof LeaseState || side instanceof LeaseGone) {
      require(phase == Phase.SIDE_STATE || atBoundary(), "a lease comes", side);
    } else {
      require(phase == Phase.SIDE_STATE, "side state of a base comes", side);
    }
  }

  private void require(boolean legal, String what, StreamItem item) {
    if (!legal) {
      throw outOfPlace(what, item);
    }
  }

  private BrokenStreamException outOfPlace(String what, StreamItem item) {
    return new BrokenStreamException(
        what
            + " out of place (in "
            + phase
            + "): "
            + item.getClass().getSimpleName()
            + (item instanceof Complete mark ? " at " + mark.revision() : ""));
  }
}
