package io.lodestone.backup;

import com.google.common.collect.Comparators;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.repository.journal.JournaledStream;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the revisions of one {@link RevisionStream} in the repository, and commits as often as
 * {@link FlushPolicy} says. The session ends if its {@link StopCondition} is met, if the agent is
 * stopped, or if the stream must begin again with a base (full snapshot). For that, {@link
 * BackupAgent} starts another session. All other bases come from {@link BackgroundBases}.
 */
final class BackupSession {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSession.class);
  private static final Duration LONGEST_WAIT = Duration.ofMillis(200);

  /**
   * The greatest tolerated difference between two agents' clocks. Until the clock catches up, the
   * backup log's times do not advance.
   */
  private static final Duration CLOCKS_APART = Duration.ofMinutes(1);

  private final RevisionStream stream;
  private final RepositoryWriter writer;
  private final FlushPolicy policy;
  private final BackupProgress progress;
  private final SourceHashScheduler hashScheduler;
  private final BooleanSupplier stop;
  private final BooleanSupplier baseWanted;
  private final Chore chore;
  private final TimelineCheck timelineCheck;
  private final BackgroundBases bases;
  private final LongSupplier nanoClock;
  private long flushStartNanos;
  private long flushEndNanos;

  private Phase phase = Phase.FOLLOWING;
  private Position position = Position.START;
  private Unflushed unflushed = Unflushed.NOTHING;

  /** The size of the values since the last Complete, which cannot be flushed yet. */
  private long incompleteBytes;

  /** The size of the values in complete revisions that wait for a flush. */
  private long unflushedBytes;

  /** The stream keeps each item until the flush. */
  private long unflushedItems;

  private long baseRevision;
  private long completeRevision;
  private Instant completeAt;

  /** The last change that the stream has delivered after its base. */
  private Optional<RevisionRecord> lastChange = Optional.empty();

  /** The latest time in the backup log after its newest base. */
  private Instant latest;

  /** A compaction of the cluster that the backup log lacks. */
  private Optional<Compaction> missedCompaction = Optional.empty();

  /** What the session is doing. */
  private enum Phase {
    /** A base has begun or is expected. Nothing is flushed until it is complete. */
    CAPTURING_BASE,
    /** The session stores the changes after a base. */
    FOLLOWING,
    /** The clock is too far behind the backup log's last time, so the session ends. */
    CLOCK_SET_BACK,
    /** The stream's member has another history than its cluster, so the session ends. */
    TIMELINE_REFUSED
  }

  /** Where the session is in the stream. */
  private enum Position {
    /** No item has arrived yet. */
    START,
    /** Items have arrived since the last Complete. */
    WITHIN_REVISION,
    /** The last item was a Complete. */
    BETWEEN_REVISIONS
  }

  /** What the next flush would make durable. */
  private enum Unflushed {
    NOTHING,
    /** Only that the cluster was still unchanged at a later time. */
    TIME,
    /** Complete revisions. */
    CHANGES,
    /** A complete base, which is flushed before the next item is read. */
    BASE
  }

  /** Work on the backup log that is done between two flushes, once requested. */
  record Chore(BooleanSupplier isWanted, Work work) {

    interface Work {
      void run() throws IOException, InterruptedException;
    }
  }

  /**
   * Decides whether a base of another history may end the timeline, which has reached a revision.
   */
  interface TimelineCheck {
    boolean confirm(long revision, Optional<RevisionRecord> lastChange)
        throws IOException, InterruptedException;
  }

  /**
   * @param baseWanted whether to end, so that another session can begin with a base
   */
  BackupSession(
      RevisionStream stream,
      RepositoryWriter writer,
      FlushPolicy policy,
      BackupProgress progress,
      SourceHashScheduler hashScheduler,
      BooleanSupplier stop,
      BooleanSupplier baseWanted,
      Chore chore,
      TimelineCheck timelineCheck,
      BackgroundBases bases,
      LongSupplier nanoClock) {
    this.stream = stream;
    this.writer = writer;
    this.policy = policy;
    this.progress = progress;
    this.hashScheduler = hashScheduler;
    this.stop = stop;
    this.baseWanted = baseWanted;
    this.chore = chore;
    this.timelineCheck = timelineCheck;
    this.bases = bases;
    this.nanoClock = nanoClock;
    this.flushStartNanos = nanoClock.getAsLong();
    this.flushEndNanos = flushStartNanos;
    this.completeRevision = progress.durable();
    this.latest = writer.end().map(ResumePosition.End::at).orElse(Instant.MIN);
    this.completeAt = latest;
  }

  /** Expects the stream to begin with a base, and flushes nothing before the end of that base. */
  BackupSession awaitBase() {
    progress.awaitingBase();
    phase = Phase.CAPTURING_BASE;
    return this;
  }

  /**
   * Stores the cluster's compact revision with the revision to catch up with. The stream reports a
   * compaction only after that revision, when such a run has ended. A restore would then keep all
   * rows since the base.
   */
  void storeCompactionAtTarget(long compactRevision) {
    missedCompaction =
        writer
            .end()
            .map(ResumePosition.End::compaction)
            .filter(stored -> stored.scheduled() < compactRevision)
            .map(stored -> new Compaction(compactRevision, stored.finished()));
  }

  /**
   * Stores revisions until the goal is reached, the agent is stopped, or a new base is requested or
   * needed while none is being taken. Then flushes all complete revisions; an incomplete base is
   * dropped.
   *
   * @param target the revision to catch up with
   */
  void run(StopCondition stopCondition, long target) throws IOException, InterruptedException {
    while (!isReached(stopCondition, target) && !stop.getAsBoolean() && !mustRestart()) {
      Optional<StreamItem> item = stream.poll(isDue() ? Duration.ZERO : untilNextPoll());
      if (item.isPresent() && !admit(item.get())) {
        flushPending();
        phase = Phase.TIMELINE_REFUSED;
        return;
      }
      if (item.isPresent()) {
        takeMissedCompaction(item.get(), target);
        take(item.get());
      }
      if (isDue() && (item.isEmpty() || isOverdue())) {
        flush();
      }
      if (position == Position.BETWEEN_REVISIONS && chore.isWanted().getAsBoolean()) {
        flushPending();
        chore.work().run();
      }
      if (phase == Phase.FOLLOWING
          && position != Position.WITHIN_REVISION
          && bases.hasWork()
          && !mustRestart()) {
        advanceBase();
      }
    }
    flushPending();
  }

  /**
   * If the log had reached the target before this session, stores that the cluster was still there
   * at a later time. Otherwise the backup of an idle cluster would look ever older.
   *
   * @param at a time before the cluster was asked for its revision
   */
  void storeTimeIfUnchanged(long target, Instant at) throws IOException, InterruptedException {
    if (phase == Phase.FOLLOWING && position == Position.START && completeRevision == target) {
      takeMissedCompaction();
      take(new Complete(target, at));
      flush();
    }
  }

  private void takeMissedCompaction(StreamItem next, long target)
      throws IOException, InterruptedException {
    if (next instanceof BaseStart || next instanceof Compaction) {
      missedCompaction = Optional.empty();
    } else if (next instanceof RevisionRecord row && row.main() >= target) {
      takeMissedCompaction();
    }
  }

  private void takeMissedCompaction() throws IOException, InterruptedException {
    if (missedCompaction.isPresent() && missedCompaction.get().scheduled() <= completeRevision) {
      take(missedCompaction.get());
    }
    missedCompaction = Optional.empty();
  }

  private void advanceBase() throws IOException, InterruptedException {
    flushPending();
    if (bases.step()) {
      stream.trackLeases(writer.unreportedLeases());
      unflushed = Unflushed.BASE;
      baseRevision = completeRevision;
      flush();
    }
  }

  private void flushPending() throws IOException, InterruptedException {
    if (canFlush()) {
      flush();
    }
  }

  private boolean canFlush() {
    return phase != Phase.CAPTURING_BASE && unflushed != Unflushed.NOTHING;
  }

  private boolean mustRestart() {
    return switch (phase) {
      case CAPTURING_BASE -> false;
      case FOLLOWING -> baseWanted.getAsBoolean();
      case CLOCK_SET_BACK, TIMELINE_REFUSED -> true;
    };
  }

  /**
   * Whether the clock is so far behind the last time in the backup log that the log cannot
   * continue. The clock was then set back, or was ahead before. A new base starts a new sequence of
   * times.
   */
  boolean needsBase() {
    return phase == Phase.CLOCK_SET_BACK;
  }

  /** Whether the session has ended at a base that must not begin a timeline. */
  boolean hasRefusedTimeline() {
    return phase == Phase.TIMELINE_REFUSED;
  }

  private boolean isReached(StopCondition stopCondition, long target) {
    return switch (stopCondition) {
      case FOLLOW -> false;
      case CATCH_UP -> phase != Phase.CAPTURING_BASE && completeRevision >= target;
      case BASE -> baseRevision > 0;
    };
  }

  /** Never waits past the moment at which changes are due. */
  private Duration untilNextPoll() {
    Duration wait =
        canFlush() && unflushed == Unflushed.CHANGES
            ? policy.interval().minusNanos(nanoClock.getAsLong() - flushStartNanos)
            : policy.interval();
    return wait.isNegative() ? Duration.ZERO : Comparators.min(wait, LONGEST_WAIT);
  }

  private boolean admit(StreamItem item) throws IOException, InterruptedException {
    boolean endsTimeline =
        item instanceof BaseStart start
            && start.reason() == StreamItem.Reason.DIVERGED
            && writer.end().isPresent();
    return !endsTimeline || timelineCheck.confirm(completeRevision, lastChange);
  }

  private void take(StreamItem item) throws IOException, InterruptedException {
    writer.accept(item);
    unflushedItems++;
    if (item instanceof Complete mark) {
      completed(mark);
      return;
    }
    position = Position.WITHIN_REVISION;
    if (item instanceof RevisionRecord record) {
      incompleteBytes += record.value().size();
      progress.captured(record);
      if (phase == Phase.FOLLOWING) {
        lastChange = Optional.of(record);
      }
    } else if (item instanceof BaseStart start) {
      bases.cancel();
      progress.awaitingBase();
      phase = Phase.CAPTURING_BASE;
      LOG.atInfo()
          .addKeyValue("reason", start.reason())
          .addKeyValue("lineage", writer.lineage())
          .log("capturing a base");
    }
  }

  private void completed(Complete mark) {
    completeRevision = mark.revision();
    completeAt = mark.at();
    progress.complete(completeRevision);
    if (phase == Phase.CAPTURING_BASE) {
      baseCompleted();
    } else {
      revisionCompleted();
    }
    position = Position.BETWEEN_REVISIONS;
    unflushedBytes += incompleteBytes;
    incompleteBytes = 0;
  }

  private void baseCompleted() {
    lastChange = Optional.empty();
    phase = Phase.FOLLOWING;
    unflushed = Unflushed.BASE;
    baseRevision = completeRevision;
    latest = completeAt;
  }

  private void revisionCompleted() {
    if (completeAt.plus(CLOCKS_APART).isBefore(latest)) {
      phase = Phase.CLOCK_SET_BACK;
    } else if (completeAt.isAfter(latest)) {
      latest = completeAt;
    }
    if (position == Position.WITHIN_REVISION) {
      unflushed = Unflushed.CHANGES;
    } else if (unflushed != Unflushed.CHANGES) {
      unflushed = Unflushed.TIME;
      progress.unchanged(completeAt);
    }
  }

  /**
   * Whether a flush is due: if complete revisions have waited for the interval or reached the size
   * limit, and at once for a base. A revision in progress is neither a reason to flush nor part of
   * the flush.
   */
  private boolean isDue() {
    return canFlush() && (cannotWait() || hasPassedSince(flushStartNanos));
  }

  /**
   * Whether a due flush stops accepting further revisions that the source has ready. Without this,
   * a store whose uploads take longer than the interval would get one revision with each upload.
   */
  private boolean isOverdue() {
    return cannotWait() || hasPassedSince(flushEndNanos);
  }

  private boolean cannotWait() {
    return unflushed == Unflushed.BASE
        || unflushedBytes >= policy.sizeBytes()
        || unflushedBytes + unflushedItems * JournaledStream.ITEM_OVERHEAD_BYTES
            >= HeapShares.PROCESS.bufferBytes();
  }

  private boolean hasPassedSince(long nanos) {
    Duration timeout = unflushed == Unflushed.CHANGES ? policy.interval() : policy.idleInterval();
    return nanoClock.getAsLong() - nanos >= timeout.toNanos();
  }

  /**
   * Flushes all complete revisions. The interval until the next flush counts from the beginning of
   * this one, so that a single revision waits no longer than the interval and one upload.
   */
  private void flush() throws IOException, InterruptedException {
    long begun = nanoClock.getAsLong();
    progress.storing();
    long durable = writer.commit();
    stream.acknowledge();
    progress.lineage(writer.lineage());
    progress.durable(durable, completeAt, stream.waitingBytes());
    hashScheduler.durable(writer.lineage(), durable, unflushed == Unflushed.BASE);
    if (unflushed == Unflushed.BASE) {
      progress.base(baseRevision);
      bases.committed();
    }
    flushStartNanos = begun;
    flushEndNanos = nanoClock.getAsLong();
    unflushedBytes = 0;
    unflushedItems = 0;
    unflushed = Unflushed.NOTHING;
  }
}
