package io.lodestone.backup.daemon;

import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.Schedule;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.metrics.AgentMetrics;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.client.FollowOptions;
import io.lodestone.repository.format.WriterIdentity;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Backs up clusters that are added, changed and removed one by one, as an operator learns of them.
 * Unlike {@link AgentDaemon}, it waits only briefly for a worker to end: one that hangs on its
 * cluster or repository ends later, and the backup log fences it off. Thread-safe, if calls for the
 * same name do not overlap.
 */
public final class BackupSupervisor implements AutoCloseable {

  private static final Duration HANDOVER = Duration.ofSeconds(1);
  private static final Duration SHUTDOWN = Duration.ofSeconds(20);

  private final WriterIdentity identity;
  private final FollowOptions follow;
  private final AgentMetrics metrics;
  private final Schedules schedules;
  private final Map<String, ClusterWorker> workers = new ConcurrentHashMap<>();

  private BackupSupervisor(
      String agentId, Path spoolDirectory, AgentMetrics metrics, Schedules schedules) {
    this.identity = WriterIdentity.here(agentId);
    this.follow = FollowOptions.in(spoolDirectory);
    this.metrics = metrics;
    this.schedules = schedules;
  }

  /** Starts a supervisor without clusters. */
  public static BackupSupervisor start(String agentId, Path spoolDirectory, AgentMetrics metrics) {
    return new BackupSupervisor(agentId, spoolDirectory, metrics, QuartzSchedules.start());
  }

  /** Starts a backup in place of the one with the same name, and returns its live state. */
  public ClusterMetrics put(ClusterSettings settings) throws InterruptedException {
    remove(settings.name());
    ClusterMetrics state = metrics.add(settings.name());
    ClusterWorker worker =
        new ClusterWorker(
            settings,
            identity,
            follow,
            state,
            new WorkerSchedules(schedules, UUID.randomUUID()),
            Clock.systemUTC());
    workers.put(settings.name(), worker);
    worker.start();
    return state;
  }

  /** Queues a task of a backup outside of its schedule. Only a backup that writes runs it. */
  public void runNow(String name, ScheduledTask task) {
    Optional.ofNullable(workers.get(name)).ifPresent(worker -> worker.runNow(task));
  }

  /** Makes a backup renew its verdict soon. */
  public void requestAudit(String name) {
    Optional.ofNullable(workers.get(name)).ifPresent(ClusterWorker::requestAudit);
  }

  /** Stops a backup, if there is one of this name. The repository keeps all that it has. */
  public void remove(String name) throws InterruptedException {
    ClusterWorker worker = workers.remove(name);
    if (worker != null) {
      worker.stop();
      metrics.remove(name);
      worker.join(HANDOVER);
    }
  }

  /** Flushes all complete revisions and revokes the leases, for twenty seconds at most. */
  @Override
  public void close() {
    workers.values().forEach(ClusterWorker::stop);
    long deadline = System.nanoTime() + SHUTDOWN.toNanos();
    try (schedules) {
      for (ClusterWorker worker : workers.values()) {
        worker.join(Duration.ofNanos(deadline - System.nanoTime()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Keeps a worker that ends late from removing the schedules of its successor. */
  private record WorkerSchedules(Schedules shared, UUID worker) implements Schedules {
    @Override
    public void add(
        String cluster, ScheduledTask task, Schedule schedule, Instant since, Runnable due) {
      shared.add(cluster + "/" + worker, task, schedule, since, due);
    }

    @Override
    public void remove(String cluster) {
      shared.remove(cluster + "/" + worker);
    }

    /** The supervisor closes the shared schedules. */
    @Override
    public void close() {}
  }
}
