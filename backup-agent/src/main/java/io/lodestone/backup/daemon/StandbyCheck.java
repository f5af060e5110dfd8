package io.lodestone.backup.daemon;

import com.google.common.base.Stopwatch;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Makes sure that an agent waits only for a writer of its own cluster. A waiting agent raises no
 * alerts, so it must fail if the writer backs up another cluster with the same id. Confined to the
 * worker's thread.
 */
@NullMarked
final class StandbyCheck {
  /** Long enough for the writer to notice that its own cluster has lost data. */
  private static final Duration PROBE_EVERY = Duration.ofSeconds(20);

  private final EtcdConnection connection;
  private final Repository repository;
  private final long history;
  private final ConfiguredCluster cluster;
  private final Ownership ownership;
  private final Stopwatch sinceProbe = Stopwatch.createUnstarted();
  private Optional<Instant> lastWrite = Optional.empty();

  StandbyCheck(ClusterSettings plan, EtcdConnection connection, Repository repository) {

    this.connection = connection;
    this.repository = repository;
    this.history = Lineage.history(connection.clusterId(), plan.prefix());
    this.cluster = ConfiguredCluster.here(Optional.of(plan.name()), plan.source().endpoints());
    this.ownership = new Ownership(repository, cluster, connection::range);
  }

  /** Records this agent's description of the cluster, whose lease another agent holds. */
  void register() throws IOException {
    Optional<Lineage> newest = repository.newest(history);
    if (newest.isPresent()
        && !new OwnerRecords(repository.origins()).read(newest.get()).recognizes(cluster)
        && ownership.admit(newest.get())) {
      ownership.record(newest.get());
    }
  }

  /**
   * Fails if a writer on another host keeps extending a history that this cluster does not have.
   */
  void check(WriterIdentity writer) throws IOException {
    boolean due = !sinceProbe.isRunning() || sinceProbe.elapsed().compareTo(PROBE_EVERY) >= 0;
    if (!due || writer.host().equals(cluster.host()) || connection.isKine()) {
      return;
    }
    sinceProbe.reset().start();
    Optional<Lineage> newest = repository.newest(history);
    if (newest.isPresent()) {
      Optional<Instant> before = lastWrite;
      lastWrite = LogTail.read(repository.log(newest.get())).map(LogTail::at);
      if (before.isPresent() && !before.equals(lastWrite)) {
        ownership.refuseIfDifferent(newest.get());
      }
    }
  }
}
