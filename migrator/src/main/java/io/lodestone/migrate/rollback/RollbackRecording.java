package io.lodestone.migrate.rollback;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.leases.LeaseGuard;
import io.lodestone.migrate.plan.WaitEstimate;
import io.lodestone.migrate.run.RunContext;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an exact rollback possible, and reports what it would cost and what prevents it. It works
 * in the background, so that the cutover does not depend on the source. A rollback stops that task,
 * and takes the recording over. Confined to the migration's thread.
 */
public final class RollbackRecording implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(RollbackRecording.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final RunContext run;
  private final DataPath data;
  private final LeaseGuard leases;
  private Optional<Scheduler.Repetition> task = Optional.empty();

  // The task owns the fields below while it runs.
  private volatile Optional<Recording> recording = Optional.empty();

  /** Why the last recording was given up. Only a rollback begins another. */
  private volatile Optional<String> failure = Optional.empty();

  /** Negative until the cutover. */
  private volatile long cutoverRevision = -1;

  private volatile boolean mayHaveReplayed;

  /** A moving average. */
  private double roundTripMillis;

  public RollbackRecording(RunContext run, DataPath data, LeaseGuard leases) {
    this.run = run;
    this.data = data;
    this.leases = leases;
  }

  /** Starts the background task, unless it runs. It is idle until {@link #begin}. */
  public void startTask() {
    if (task.isEmpty()) {
      task =
          Optional.of(run.scheduler().repeatBlocking("migrate-way-back", INTERVAL, this::refresh));
    }
  }

  /**
   * Begins to record, and returns at once.
   *
   * @param resumed whether an earlier run may have replayed some changes already
   */
  public void begin(boolean resumed) {
    mayHaveReplayed = resumed;
    cutoverRevision = run.cutoverRevision();
    startTask();
  }

  private void refresh() throws InterruptedException {
    if (cutoverRevision < 0) {
      return;
    }
    try {
      Optional<Recording> open = failure.isPresent() ? Optional.empty() : working(open());
      show(open.isPresent() ? forecast(open.get()) : impossible(failed()));
    } catch (IOException | LodestoneException e) {
      LOG.atDebug().setCause(e).log("cannot check the way back");
      show(impossible(FailureText.reason(e)));
    }
  }

  private void show(MigrationActivity.RollbackForecast forecast) {
    if (!Thread.currentThread().isInterrupted()) {
      run.tracker().showRollback(Optional.of(forecast));
    }
  }

  private static MigrationActivity.RollbackForecast impossible(String obstacle) {
    return new MigrationActivity.RollbackForecast(0, Optional.of(obstacle));
  }

  private String failed() {
    return "the recording of the destination's writes has failed ("
        + failure.orElseThrow()
        + "); once that is fixed, a rollback reads them from its history, unless that is compacted";
  }

  private Recording open() throws IOException, InterruptedException {
    if (recording.isEmpty()) {
      recording = Optional.of(data.record(mayHaveReplayed ? lastCommon() : cutoverRevision));
    }
    return recording.orElseThrow();
  }

  /** Empty if it has failed. It is then deleted, which frees the disk that it may have filled. */
  private Optional<Recording> working(Recording open) throws IOException {
    failure = open.failure();
    if (failure.isEmpty()) {
      return Optional.of(open);
    }
    recording = Optional.empty();
    open.close();
    return Optional.empty();
  }

  /** A rollback that was broken off has replayed some of the destination's changes. */
  private long lastCommon() throws IOException, InterruptedException {
    long ofSource = run.source().revision();
    boolean replayed =
        ofSource > cutoverRevision
            && ofSource <= run.destination().revision()
            && data.isEqualAt(ofSource);
    return replayed ? ofSource : cutoverRevision;
  }

  private MigrationActivity.RollbackForecast forecast(Recording recorded) {
    long begun = run.scheduler().nanoTime();
    long ofSource = run.source().revision();
    long backlog = run.destination().revision() - recorded.revision();
    double millis = (run.scheduler().nanoTime() - begun) / 2e6;
    roundTripMillis = roundTripMillis == 0 ? millis : (3 * roundTripMillis + millis) / 4;
    Optional<String> obstacle = recorded.gap();
    if (ofSource > recorded.revision()) {
      obstacle = Optional.of("the source has changed since the cutover");
    } else if (leases.hasExpiredLeaseWithKeys() && run.source().endpoints() == 1) {
      obstacle = Optional.of(SourceLeases.EXPIRED);
    }
    return new MigrationActivity.RollbackForecast(
        WaitEstimate.rollbackMillis(backlog, roundTripMillis), obstacle);
  }

  /**
   * Stops the background task until {@link #resume}, and waits until the destination's changes so
   * far are recorded. So writers are not stopped for a replay that cannot be completed.
   */
  Recording take() throws IOException, InterruptedException {
    stopTask();
    if (recording.isPresent()) {
      Optional<Recording> unused = working(recording.get());
    }
    Recording open = open();
    mayHaveReplayed = true;
    long head = run.retries(Rollback.TIMEOUT).insist(run.destination()::revision);
    run.tracker().waitFor("the destination's writes to be recorded");
    while (working(open).isPresent() && open.recordedRevision() < head && open.gap().isEmpty()) {
      long reached = open.recordedRevision();
      if (!run.tracker()
          .pauseUntil(
              () ->
                  open.recordedRevision() > reached
                      || open.failure().isPresent()
                      || open.gap().isPresent(),
              Rollback.TIMEOUT)) {
        throw new LodestoneException(
            "the destination's revision " + (reached + 1) + " did not arrive in time",
            "check its members, then roll back again");
      }
    }
    if (failure.isPresent()) {
      throw Rollback.needsMerge(failed());
    }
    return open;
  }

  /** Goes on after a rollback that has failed. */
  void resume() {
    if (task.isEmpty()) {
      recording.ifPresent(Recording::endAttempt);
      startTask();
    }
  }

  private void stopTask() {
    task.ifPresent(Scheduler.Repetition::close);
    task = Optional.empty();
  }

  @Override
  public void close() throws IOException {
    stopTask();
    run.tracker().showRollback(Optional.empty());
    Optional<Recording> open = recording;
    recording = Optional.empty();
    if (open.isPresent()) {
      open.get().close();
    }
  }
}
