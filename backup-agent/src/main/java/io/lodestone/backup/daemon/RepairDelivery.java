package io.lodestone.backup.daemon;

import com.google.common.collect.Streams;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.backup.metrics.ClusterState;
import io.lodestone.backup.metrics.Notice;
import io.lodestone.backup.notify.RepairReports;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.repair.RepairNote;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Delivers the reports that automatic repairs on this machine have left, also while another agent
 * writes the backup. Shows the newest stored report in the metrics, since a repair has none of its
 * own. Works on its own thread. Thread-safe.
 */
@NullMarked
final class RepairDelivery implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final Duration FIRST_READ = Duration.ofSeconds(20);
  private static final Duration READ_INTERVAL = Duration.ofMinutes(5);

  private final ClusterSettings settings;
  private final RepositoryOpener opener;
  private final ClusterMetrics metrics;
  private final Clock clock;
  private final ScheduledExecutorService timer;

  /** Confined to the timer. */
  private Optional<Lineage> lastRead = Optional.empty();

  RepairDelivery(
      ClusterSettings settings, RepositoryOpener opener, ClusterMetrics metrics, Clock clock) {
    this.metrics = metrics;
    this.settings = settings;
    this.opener = opener;
    this.clock = clock;
    this.timer =
        Executors.newSingleThreadScheduledExecutor(
            Threads.daemons("agent-" + settings.name() + "-repairs"));
  }

  void start() {
    PeriodicTasks.withFixedDelay(timer, Duration.ZERO, INTERVAL, this::deliver);
    PeriodicTasks.withFixedDelay(timer, FIRST_READ, READ_INTERVAL, this::readNewest);
  }

  /** A restore leaves its report with the lineage that it ends, so that one is read too. */
  private void readNewest() {
    Optional<Lineage> written = metrics.lineage();
    if (written.isEmpty() || metrics.state() != ClusterState.WRITING) {
      return;
    }
    try (ObjectStore store = opener.open()) {
      Repository repository = Repository.open(store, settings.repository().cipher());
      List<Lineage> lineages = new ArrayList<>(List.of(written.get()));
      if (!written.equals(lastRead)) {
        Streams.findLast(new Successions(repository).before(written.get()).stream())
            .ifPresent(lineages::add);
      }
      for (Lineage lineage : lineages) {
        new RepositorySource(repository, lineage)
            .notes()
            .newest(RepairNote.SERIES, RepairNote.class, 1)
            .forEach(note -> metrics.noticed(Notice.REPAIR, note.at()));
      }
      lastRead = written;
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      // The agent itself reports a repository that fails, and the next read tries again.
      LoggerFactory.getLogger(RepairDelivery.class)
          .atDebug()
          .setCause(e)
          .log("cannot read the reports of repairs");
    }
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
      new RepositorySource(repository, new LineageResolver(repository, clock).current())
          .notes()
          .append(RepairNote.SERIES, note);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
