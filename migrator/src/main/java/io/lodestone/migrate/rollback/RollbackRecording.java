package io.lodestone.migrate.rollback;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.MoreExecutors;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.MigrationActivity;
import io.lodestone.migrate.leases.LeaseBridge;
import io.lodestone.migrate.plan.WaitEstimate;
import io.lodestone.migrate.run.MigrationContext;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an exact rollback possible, and reports what it would cost and what prevents it. It works
 * on a thread of its own, so that the cutover does not depend on the source. Thread-safe.
 */
public final class RollbackRecording implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(RollbackRecording.class);
  private final MigrationContext migration;
  private final LeaseBridge bridge;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("migrate-way-back"));
  private volatile Optional<ReverseReplication> replication = Optional.empty();
  private volatile String failure = "the recording has not begun";
  private volatile boolean replaying;

  /** A moving average, confined to the timer's thread. */
  private double roundTripMillis;

  public RollbackRecording(MigrationContext migration, LeaseBridge bridge) {
    this.migration = migration;
    this.bridge = bridge;
  }

  /**
   * Begins to record, and returns at once.
   *
   * @param last the source's revision at the cutover
   * @param resumed whether an earlier run may have replayed some changes already
   */
  public void start(long last, boolean resumed) {
    PeriodicTasks.withFixedDelay(
        timer, Duration.ZERO, Duration.ofSeconds(1), () -> refresh(last, resumed));
  }

  private void refresh(long last, boolean resumed) {
    try {
      if (replication.isEmpty()) {
        replication =
            Optional.of(ReverseReplication.open(migration, resumed ? lastCommon(last) : last));
      }
      show(forecast(replication.orElseThrow()));
    } catch (IOException | LodestoneException e) {
      failure = String.valueOf(e.getMessage());
      LOG.atDebug().setCause(e).log("cannot check the way back");
      show(new MigrationActivity.RollbackForecast(0, Optional.of(failure)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void show(MigrationActivity.RollbackForecast forecast) {
    if (!replaying && !timer.isShutdown()) {
      migration.tracker().showRollback(Optional.of(forecast));
    }
  }

  /** A rollback that was broken off has replayed some of the destination's changes. */
  private long lastCommon(long atCutover) throws IOException, InterruptedException {
    long ofSource = migration.source().revision();
    boolean replayed =
        ofSource > atCutover
            && ofSource <= migration.destination().revision()
            && migration
                .comparison()
                .keysIfComparableAt(ofSource)
                .map(ComparisonResult::equal)
                .orElse(false);
    return replayed ? ofSource : atCutover;
  }

  private MigrationActivity.RollbackForecast forecast(ReverseReplication recorded) {
    long begun = System.nanoTime();
    long ofSource =
        migration
            .source()
            .read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
            .getHeader()
            .getRevision();
    long backlog = migration.destination().revision() - recorded.revision();
    double millis = (System.nanoTime() - begun) / 2e6;
    roundTripMillis = roundTripMillis == 0 ? millis : (3 * roundTripMillis + millis) / 4;
    Optional<String> obstacle = recorded.gap();
    if (ofSource > recorded.revision()) {
      obstacle = Optional.of("the source has changed since the cutover");
    } else if (bridge.expiredWithKeys() > 0 && migration.source().endpoints().size() == 1) {
      obstacle = Optional.of(SourceLeases.EXPIRED);
    }
    return new MigrationActivity.RollbackForecast(
        WaitEstimate.rollbackMillis(backlog, roundTripMillis), obstacle);
  }

  /** Waits until the recording has begun, and pauses the forecasts until {@link #resume}. */
  ReverseReplication take() throws InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (replication.isEmpty()) {
      if (waited.elapsed().compareTo(Rollback.TIMEOUT) > 0) {
        throw Rollback.needsMerge("the destination's changes are not recorded: " + failure);
      }
      migration.tracker().pause();
    }
    replaying = true;
    return replication.orElseThrow();
  }

  /** Goes on after a rollback that has failed. */
  void resume() {
    replication.ifPresent(ReverseReplication::stopRenewingLeases);
    replaying = false;
  }

  @Override
  public void close() throws IOException {
    timer.shutdownNow();
    MoreExecutors.shutdownAndAwaitTermination(timer, 10, TimeUnit.SECONDS);
    migration.tracker().showRollback(Optional.empty());
    Optional<ReverseReplication> open = replication;
    replication = Optional.empty();
    if (open.isPresent()) {
      open.get().close();
    }
  }
}
