package io.lodestone.backup.daemon;

import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.notify.RepairReports;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.ConfiguredCluster;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.repair.RepairNote;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.NullMarked;

/**
 * Delivers the reports that automatic repairs on this machine have left, also while another agent
 * writes the backup. Works on its own thread. Thread-safe.
 */
@NullMarked
final class RepairDelivery implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final ClusterSettings settings;
  private final RepositoryOpener opener;
  private final Clock clock;
  private final ScheduledExecutorService timer;

  RepairDelivery(ClusterSettings settings, RepositoryOpener opener, Clock clock) {
    this.settings = settings;
    this.opener = opener;
    this.clock = clock;
    this.timer =
        Executors.newSingleThreadScheduledExecutor(
            Threads.daemons("agent-" + settings.name() + "-repairs"));
  }

  void start() {
    PeriodicTasks.withFixedDelay(timer, Duration.ZERO, INTERVAL, this::deliver);
  }

  private void deliver() {
    try {
      new RepairReports(Machine.local(), settings.name(), settings.notifications())
          .deliverKept(this::record);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void record(RepairNote note) throws IOException {
    ConfiguredCluster cluster =
        ConfiguredCluster.here(Optional.of(settings.name()), settings.source().endpoints());
    try (ObjectStore store = opener.open()) {
      Repository repository =
          Repository.open(store, settings.repository().cipher()).forCluster(Optional.of(cluster));
      repository
          .source(repository.resolver(clock).current())
          .notes()
          .append(RepairNote.SERIES, note);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
