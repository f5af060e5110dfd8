package io.lodestone.backup;

import io.lodestone.repository.RepositoryWriter;
import io.lodestone.repository.ResumePosition;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the revisions of one {@link RevisionStream} in the repository, and commits as often as
 * {@link FlushPolicy} says. The session ends if its {@link StopCondition} is met, if the agent is
 * stopped, or if a new base (full snapshot) is needed. For the new base, {@link BackupAgent} starts
 * another session.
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
  private long flushStartNanos = System.nanoTime();
  private long flushEndNanos = flushStartNanos;

  /**
   * Whether anything but the time has changed since the last Complete; the next field counts the
   * bytes.
   */
  private boolean changesBegun;

  private long begunBytes;

  /**
   * Whether complete revisions wait for a flush; the next field counts their bytes. Incomplete ones
   * cannot be flushed.
   */
  private boolean changesWait;

  private long waitingBytes;
  private boolean baseWaits;
  private Optional<Complete> completeWaits = Optional.empty();
  private boolean baseUnflushed;
  private long baseRevision;
  private long complete;
  private boolean betweenRevisions;

  /** The latest time in the backup log after its newest base. */
  private Instant latest;

  private boolean clockSetBack;

  /** Work on the backup log that is done between two flushes, once requested. */
  record Chore(BooleanSupplier isWanted, Work work) {

    interface Work {
      void run() throws IOException, InterruptedException;
    }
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
      Chore chore) {
    this.stream = stream;
    this.writer = writer;
    this.policy = policy;
    this.progress = progress;
    this.hashScheduler = hashScheduler;
    this.stop = stop;
    this.baseWanted = baseWanted;
    this.chore = chore;
    this.complete = progress.durable();
    this.latest = writer.resumeFrom().end().map(ResumePosition.End::at).orElse(Instant.MIN);
  }

  /** Expects the stream to begin with a base, and flushes nothing before the end of that base. */
  BackupSession awaitBase() {
    baseWaits = true;
    return this;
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
      if (item.isPresent()) {
        take(item.get());
      }
      if (isDue() && (item.isEmpty() || isOverdue())) {
        flush();
      }
      if (betweenRevisions && !baseWaits && chore.isWanted().getAsBoolean()) {
        flushPending();
        chore.work().run();
      }
    }
    if (!baseWaits) {
      flushPending();
    }
  }

  private void flushPending() throws IOException, InterruptedException {
    if (completeWaits.isPresent()) {
      flush();
    }
  }

  private boolean mustRestart() {
    return !baseWaits && !baseUnflushed && (clockSetBack || baseWanted.getAsBoolean());
  }

  /**
   * Whether the clock is so far behind the last time in the backup log that the log cannot
   * continue. The clock was then set back, or was ahead before. A new base starts a new sequence of
   * times.
   */
  boolean needsBase() {
    return clockSetBack;
  }

  private boolean isReached(StopCondition stopCondition, long target) {
    return switch (stopCondition) {
      case FOLLOW -> false;
      case CATCH_UP -> !baseWaits && complete >= target;
      case BASE -> baseRevision > 0;
    };
  }

  private Duration untilNextPoll() {
    return policy.interval().compareTo(LONGEST_WAIT) < 0 ? policy.interval() : LONGEST_WAIT;
  }

  private void take(StreamItem item) throws IOException, InterruptedException {
    writer.accept(item);
    betweenRevisions = item instanceof Complete;
    if (item instanceof RevisionRecord record) {
      changesBegun = true;
      begunBytes += record.value().size();
      progress.captured(record);
    } else if (item instanceof BaseStart start) {
      baseWaits = true;
      LOG.atInfo()
          .addKeyValue("reason", start.reason())
          .addKeyValue("lineage", writer.lineage())
          .log("capturing a base");
    } else if (item instanceof Complete mark) {
      completed(mark);
    } else {
      changesBegun = true;
    }
  }

  private void completed(Complete mark) {
    complete = mark.revision();
    completeWaits = Optional.of(mark);
    changesWait |= changesBegun;
    waitingBytes += begunBytes;
    changesBegun = false;
    begunBytes = 0;
    progress.complete(complete);
    clockSetBack = !baseWaits && mark.at().plus(CLOCKS_APART).isBefore(latest);
    latest = baseWaits || mark.at().isAfter(latest) ? mark.at() : latest;
    if (baseWaits) {
      baseWaits = false;
      baseUnflushed = true;
      baseRevision = complete;
      changesWait = true;
      waitingBytes = policy.sizeBytes();
    }
    if (!changesWait) {
      progress.unchanged(mark.at());
    }
  }

  /**
   * Whether a flush is due: if complete revisions have waited for the interval or reached the size
   * limit, and at once for a base. A revision in progress is neither a reason to flush nor part of
   * the flush.
   */
  private boolean isDue() {
    return !baseWaits
        && completeWaits.isPresent()
        && (waitingBytes >= policy.sizeBytes() || hasPassedSince(flushStartNanos));
  }

  /**
   * Whether a due flush stops accepting further revisions that the source has ready. Without this,
   * a store whose uploads take longer than the interval would get one revision with each upload.
   */
  private boolean isOverdue() {
    return waitingBytes >= policy.sizeBytes() || hasPassedSince(flushEndNanos);
  }

  private boolean hasPassedSince(long nanos) {
    Duration timeout = changesWait ? policy.interval() : policy.idleInterval();
    return System.nanoTime() - nanos >= timeout.toNanos();
  }

  /**
   * Flushes all complete revisions. The interval until the next flush counts from the beginning of
   * this one, so that a single revision waits no longer than the interval and one upload.
   */
  private void flush() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long durable = writer.commit();
    progress.lineage(writer.lineage());
    progress.durable(durable, completeWaits.orElseThrow().at(), stream.waitingBytes());
    hashScheduler.durable(writer.lineage(), durable, baseUnflushed);
    if (baseUnflushed) {
      progress.base(baseRevision);
    }
    baseUnflushed = false;
    flushStartNanos = begun;
    flushEndNanos = System.nanoTime();
    waitingBytes = 0;
    changesWait = false;
    completeWaits = Optional.empty();
  }
}
