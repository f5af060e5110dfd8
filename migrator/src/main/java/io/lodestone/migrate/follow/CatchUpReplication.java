package io.lodestone.migrate.follow;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.client.UnavailableException;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the source's changes to the destination, and measures whether the destination keeps
 * up.
 */
public final class CatchUpReplication {
  private static final Logger log = LoggerFactory.getLogger(CatchUpReplication.class);

  /** A small lag, in revisions: the rest takes only a moment once writes are fenced. */
  static final long CLOSE = 50;

  /** The lag of a fast source is small if it makes as many revisions in this time. */
  private static final double CLOSE_SECONDS = 0.03;

  private static final Duration WAIT = Duration.ofMillis(50);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * If the source is too fast for this number of consecutive windows, it will not become slower by
   * itself.
   */
  private static final int OUTRUN_WINDOWS = 3;

  private static final double NANOS = 1e9;

  /** For a destination that already takes revisions in the fastest way. */
  private static final String WAIT_HINT =
      "the backlog waits on disk; if it keeps growing, wait for quieter hours, or check the"
          + " destination's disks";

  private final RevisionStream stream;
  private final RevisionReceiver receiver;
  private final RevisionTransfer transfer;
  private final LongSupplier sourceRevision;
  private final MigrationStateTracker tracker;
  private Progress windowStart;
  private Progress last;
  private double sourceRate;
  private boolean fallingBehind;
  private int windowsBehind;
  private boolean endsWhenOutrun;

  /** The revisions of both sides at a moment. */
  private record Progress(long nanos, long source, long destination) {
    long lag() {
      return source - destination;
    }

    double perSecond(long revisions, Progress since) {
      return revisions * NANOS / Math.max(1, nanos - since.nanos);
    }
  }

  /**
   * @param sourceRevision requests the source's revision
   */
  public CatchUpReplication(
      RevisionStream stream,
      RevisionReceiver receiver,
      LongSupplier sourceRevision,
      MigrationStateTracker tracker) {
    this.stream = stream;
    this.receiver = receiver;
    this.transfer = new RevisionTransfer(stream, receiver);
    this.sourceRevision = sourceRevision;
    this.tracker = tracker;
    this.last = poll();
    this.windowStart = last;
  }

  /**
   * Makes the replication fail with a {@link SourceTooFastException} if the source is too fast for
   * half a minute.
   */
  public CatchUpReplication endingWhenOutrun() {
    endsWhenOutrun = true;
    return this;
  }

  /** Replicates the base that the stream begins with, and returns its revision. */
  public long takeBase() throws IOException, InterruptedException {
    boolean complete = false;
    while (!complete) {
      tracker.checkRequests();
      Optional<StreamItem> item = stream.poll(WAIT);
      if (item.isPresent()) {
        receiver.accept(item.get());
        complete = item.get() instanceof Complete;
      }
    }
    receiver.settle();
    return receiver.revision();
  }

  /** Replicates changes until the destination's lag is small. */
  public void catchUp() throws IOException, InterruptedException {
    do {
      step();
      reportLag();
    } while (!isClose());
  }

  /** Replicates changes until the cutover is requested and the lag is small. */
  public void followUntilCutover(boolean atOnce) throws IOException, InterruptedException {
    followUntilCutover(atOnce, Optional.empty());
  }

  /** The same for a running destination, whose Raft index has to keep up too. */
  public void followUntilCutover(boolean atOnce, RaftIndexLead lead)
      throws IOException, InterruptedException {
    followUntilCutover(atOnce, Optional.of(lead));
  }

  private void followUntilCutover(boolean atOnce, Optional<RaftIndexLead> lead)
      throws IOException, InterruptedException {
    while (!(atOnce || tracker.isAsked(MigrationRequest.CUTOVER)) || !isClose()) {
      step();
      if (atOnce || tracker.isAsked(MigrationRequest.CUTOVER)) {
        reportLag();
      } else {
        tracker.idleUntil("a request to cut over");
        if (lead.isPresent()) {
          lead.get().maintain();
        }
      }
    }
  }

  /** Replicates changes until {@code done}. */
  public void followUntil(BooleanSupplier done) throws IOException, InterruptedException {
    while (!done.getAsBoolean()) {
      step();
    }
  }

  /** Replicates changes until {@code done}, and then until the lag is small. */
  public void closeUpAfter(BooleanSupplier done) throws IOException, InterruptedException {
    followUntil(done);
    closeUp();
  }

  private void reportLag() {
    tracker.waitFor(
        "the destination to catch up; it is "
            + Quantities.count(Math.max(0, last.lag()), "revision")
            + " behind"
            + (fallingBehind ? ", and the source writes faster" : ""));
  }

  private boolean isClose() {
    return last.lag() <= Math.max(CLOSE, sourceRate * CLOSE_SECONDS);
  }

  /**
   * Replicates changes until the lag is small, after at least one new request for the source's
   * revision.
   */
  public void closeUp() throws IOException, InterruptedException {
    do {
      step();
      measure();
      reportLag();
    } while (!isClose());
  }

  /** Waits for changes, {@code wait} at most, and repeats them on the destination. */
  public void carry(Duration wait) throws IOException, InterruptedException {
    transfer.carry(wait);
  }

  /**
   * Replicates changes until the destination has {@code revision}, the source's last. Fails if that
   * takes longer than {@code timeout}.
   */
  public void drainTo(long revision, Duration timeout) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (receiver.revision() < revision) {
      tracker.checkRequests();
      transfer.carry(WAIT);
      if (System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
            "the source's last revisions, up to "
                + revision
                + ", did not reach the destination within "
                + timeout.toSeconds()
                + " s; it is at "
                + receiver.revision(),
            "check the members on both sides and the network between them, then try again");
      }
    }
  }

  private void step() throws IOException, InterruptedException {
    tracker.checkRequests();
    transfer.carry(WAIT);
    if (System.nanoTime() - last.nanos() >= POLL_NANOS) {
      measure();
    }
  }

  private Progress poll() {
    return new Progress(System.nanoTime(), sourceRevision.getAsLong(), receiver.revision());
  }

  /**
   * If the source is briefly unreachable, its last known revision is returned; the stream waits for
   * it too.
   */
  private Progress nextPoll() {
    try {
      return poll();
    } catch (LodestoneException e) {
      if (!UnavailableException.isAbsence(e)) {
        throw e;
      }
      return new Progress(System.nanoTime(), last.source(), receiver.revision());
    }
  }

  private void measure() {
    last = nextPoll();
    if (last.nanos() - windowStart.nanos() >= POLL_NANOS) {
      sourceRate = last.perSecond(last.source() - windowStart.source(), windowStart);
    }
    Phase phase = tracker.phase();
    tracker.publish(
        new MigrationStatus(
            Instant.now(),
            phase,
            last.source(),
            last.destination(),
            last.perSecond(last.destination() - windowStart.destination(), windowStart),
            last.perSecond(last.source() - windowStart.source(), windowStart),
            receiver.leases(),
            fallingBehind));
    if (last.nanos() - windowStart.nanos() >= WINDOW_NANOS) {
      judge();
      windowStart = last;
    }
  }

  /** Whether the lag grows and is more than a second's writes. A smaller lag comes and goes. */
  static boolean isFallingBehind(long lag, double writtenPerSecond, double replayedPerSecond) {
    return lag > Math.max(CLOSE, writtenPerSecond) && writtenPerSecond > replayedPerSecond;
  }

  /** Warns early if the source is too fast for the destination to follow. */
  private void judge() {
    double written = last.perSecond(last.source() - windowStart.source(), windowStart);
    double replayed = last.perSecond(last.destination() - windowStart.destination(), windowStart);
    fallingBehind = isFallingBehind(last.lag(), written, replayed);
    windowsBehind = fallingBehind ? windowsBehind + 1 : 0;
    if (fallingBehind) {
      SourceTooFastException outrun =
          new SourceTooFastException(Math.round(written), Math.round(replayed));
      if (endsWhenOutrun && windowsBehind >= OUTRUN_WINDOWS) {
        throw outrun;
      }
      log.atWarn()
          .addKeyValue("writtenPerSecond", outrun.writtenPerSecond())
          .addKeyValue("replayedPerSecond", outrun.replayedPerSecond())
          .addKeyValue("lagRevisions", last.lag())
          .addKeyValue("hint", receiver instanceof DestinationReplay ? outrun.hint() : WAIT_HINT)
          .log("the source writes faster than the destination can follow");
    }
  }
}
