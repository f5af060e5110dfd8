package io.lodestone.backup.daemon;

import io.lodestone.backup.BackupAgent;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.metrics.ClusterMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the scheduled tasks of one cluster, one after another, on a thread of its own. Tasks run
 * only while this agent is the one that writes the cluster's backup. If a task is due again before
 * it has ended, the second time is skipped. A failure is logged and counted, and the task runs
 * again at its next time. Thread-safe.
 */
final class ClusterTaskQueue implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTaskQueue.class);
  private static final long TIMEOUT_SECONDS = 10;

  private final ClusterSettings plan;
  private final TaskActions work;
  private final ClusterMetrics metrics;
  private final ExecutorService thread;
  private final Set<ScheduledTask> due = ConcurrentHashMap.newKeySet();
  private volatile Optional<Turn> turn = Optional.empty();

  /** The cluster that this agent backs up at present. */
  private record Turn(long clusterId, BackupAgent agent) {}

  ClusterTaskQueue(ClusterSettings plan, TaskActions work, ClusterMetrics metrics) {
    this.plan = plan;
    this.work = work;
    this.metrics = metrics;
    this.thread =
        Executors.newSingleThreadExecutor(
            tasks -> {
              Thread made = new Thread(tasks, "agent-" + plan.name() + "-tasks");
              made.setDaemon(true);
              return made;
            });
  }

  void begin(long clusterId, BackupAgent agent) {
    turn = Optional.of(new Turn(clusterId, agent));
  }

  void end() {
    turn = Optional.empty();
  }

  /** Queues a task that is due. Returns at once. */
  void announce(ScheduledTask task) {
    if (due.add(task)) {
      thread.execute(() -> run(task));
    } else {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("task", task.label())
          .log("due again before it is done; left out");
    }
  }

  private void run(ScheduledTask task) {
    Optional<Turn> now = turn;
    long begun = System.nanoTime();
    try {
      if (now.isPresent()) {
        work.perform(task, now.get().clusterId, now.get().agent);
        Duration elapsed = Duration.ofNanos(System.nanoTime() - begun);
        metrics.taskDone(task, elapsed);
        LOG.atInfo()
            .addKeyValue("cluster", plan.name())
            .addKeyValue("task", task.label())
            .addKeyValue("seconds", elapsed.toMillis() / 1000.0)
            .log("done");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      metrics.taskFailed(task, String.valueOf(e.getMessage()));
      FailureLogging.log(LOG, e)
          .addKeyValue("cluster", plan.name())
          .addKeyValue("task", task.label())
          .log("a scheduled task failed");
    } finally {
      due.remove(task);
    }
  }

  /** Waits a while for the running task to end, then interrupts it. Its next run does the rest. */
  @Override
  public void close() {
    end();
    thread.shutdown();
    try {
      if (!thread.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        thread.shutdownNow();
      }
    } catch (InterruptedException e) {
      thread.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
