package io.lodestone.backup.daemon;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.CorruptAlarm;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when the clients of a cluster have moved to the cluster that its settings name as {@code
 * moves-to}: the source is fenced, and the other is open and has gone on. The rule is the same in
 * both directions, so it also notices a rollback. Thread-safe.
 */
@NullMarked
final class MoveWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MoveWatcher.class);
  private static final long LOOK_EVERY_MILLIS = 1_000;

  private final ClusterSettings plan;
  private final RepositoryOpener repository;
  private final Move move;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Called once, on the watcher's thread. */
  interface Move {
    void happened() throws InterruptedException;
  }

  MoveWatcher(ClusterSettings plan, RepositoryOpener repository, Move move) {
    this.plan = plan;
    this.repository = repository;
    this.move = move;
  }

  void start() {
    Threads.daemon("agent-" + plan.name() + "-move", this::run).start();
  }

  private void run() {
    try (EtcdConnection source = EtcdConnection.open(plan.source());
        EtcdConnection other = EtcdConnection.open(plan.movesTo().orElseThrow())) {
      while (!closed.await(LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
        if (hasMoved(source, other)) {
          LOG.atInfo()
              .addKeyValue("cluster", plan.name())
              .addKeyValue("endpoints", other.endpoints())
              .log("the clients have moved; the backup follows them");
          move.happened();
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (LodestoneException e) {
      FailureLogging.log(LOG, e)
          .addKeyValue("cluster", plan.name())
          .log("cannot watch for a migration");
    }
  }

  private boolean hasMoved(EtcdConnection source, EtcdConnection other) {
    try {
      try {
        return CorruptAlarm.isInStatus(source)
            && !CorruptAlarm.isInStatus(other)
            && other.revision() > source.revision();
      } catch (UnavailableException e) {
        return isGone(source) && !CorruptAlarm.isInStatus(other) && hasBackup(other.clusterId());
      }
    } catch (IOException | LodestoneException e) {
      LOG.atDebug().setCause(e).log("cannot tell now whether the clients have moved");
      return false;
    }
  }

  private static boolean isGone(EtcdConnection cluster) {
    try {
      return cluster.revision() == 0;
    } catch (UnavailableException e) {
      return true;
    }
  }

  /**
   * An agent that starts after the source was switched off learns of the move from the repository.
   * A copy that no client has used is never backed up.
   */
  private boolean hasBackup(long clusterId) throws IOException {
    try (ObjectStore store = repository.open()) {
      return Repository.open(store, plan.repository().cipher()).newest(clusterId).isPresent();
    }
  }

  /** Returns at once. */
  @Override
  public void close() {
    closed.countDown();
  }
}
