package io.lodestone.backup.daemon;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.CorruptAlarm;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when the clients of a cluster have moved to the cluster that its settings name as {@code
 * moves-to}: the source is fenced, and the other is open and has gone on. The rule is the same in
 * both directions, so it also notices a rollback. It records the move in the repository before the
 * backup follows. Thread-safe.
 */
@NullMarked
final class MoveWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MoveWatcher.class);
  private static final long LOOK_EVERY_MILLIS = 1_000;

  /** Until the source is fenced, the other cluster is tried only to report wrong settings early. */
  private static final int LOOKS_PER_PROBE = 30;

  private final ClusterSettings plan;
  private final RepositoryOpener repository;
  private final Clock clock;
  private final Move move;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** The hints of the failures that were logged. Confined to the watcher's thread. */
  private final Set<String> reported = new HashSet<>();

  private enum SourceState {
    OPEN,
    FENCED,
    GONE
  }

  /** Called once, on the watcher's thread. */
  interface Move {
    void happened() throws InterruptedException;
  }

  MoveWatcher(ClusterSettings plan, RepositoryOpener repository, Clock clock, Move move) {
    this.plan = plan;
    this.repository = repository;
    this.clock = clock;
    this.move = move;
  }

  void start() {
    Threads.daemon("agent-" + plan.name() + "-move", this::run).start();
  }

  private void run() {
    try (EtcdConnection source = EtcdConnection.open(plan.source());
        EtcdConnection other = EtcdConnection.open(movesTo())) {
      for (long look = 0; !closed.await(LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS); look++) {
        SourceState state = stateOf(source);
        if (state != SourceState.FENCED && look % LOOKS_PER_PROBE == 0) {
          probe();
        }
        if (hasMoved(state, source, other)) {
          LOG.atInfo()
              .addKeyValue("cluster", plan.name())
              .addKeyValue("endpoints", other.endpoints())
              .log("the clients have moved to the cluster of moves-to; the backup follows them");
          move.happened();
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (LodestoneException e) {
      warn(e, "cannot watch for a migration to the cluster of moves-to");
    }
  }

  private ClientOptions movesTo() {
    return plan.movesTo().orElseThrow();
  }

  private static SourceState stateOf(EtcdConnection source) {
    try {
      try {
        return CorruptAlarm.isInStatus(source) ? SourceState.FENCED : SourceState.OPEN;
      } catch (UnavailableException e) {
        return isGone(source) ? SourceState.GONE : SourceState.OPEN;
      }
    } catch (LodestoneException e) {
      // The backup itself reports the failures of its source.
      LOG.atDebug().setCause(e).log("cannot tell now whether the source is fenced");
      return SourceState.OPEN;
    }
  }

  private void probe() {
    DestinationProbe.of(movesTo()).problem().ifPresentOrElse(this::reportOnce, reported::clear);
  }

  private boolean hasMoved(SourceState state, EtcdConnection source, EtcdConnection other) {
    try {
      return switch (state) {
        case OPEN -> false;
        case FENCED -> {
          long last = source.revision();
          yield !CorruptAlarm.isInStatus(other)
              && other.revision() > last
              && tryRecord(source, other, last);
        }
        case GONE -> !CorruptAlarm.isInStatus(other) && hasBackup(other.clusterId().value());
      };
    } catch (IOException | LodestoneException e) {
      if (state == SourceState.FENCED) {
        reportOnce(e);
      } else {
        // The probe reports the other cluster's failures, and the backup those of the repository.
        LOG.atDebug().setCause(e).log("cannot tell now whether the clients have moved");
      }
      return false;
    }
  }

  /** Returns false if the repository is away, so that the next look tries again. */
  private boolean tryRecord(EtcdConnection from, EtcdConnection to, long revision) {
    Optional<ByteString> prefix = plan.prefix();
    long left = Lineage.history(from.clusterId(), prefix);
    long entered = Lineage.history(to.clusterId(), prefix);
    try (ObjectStore store = repository.open()) {
      if (!plan.createsRepository() && !Repository.exists(store)) {
        return false;
      }
      new Successions(repository.repositoryIn(store))
          .recordMove(left, entered, revision, clock.instant());
    } catch (IOException | UncheckedIOException | UnreachableStoreException e) {
      LOG.atDebug().setCause(e).log("cannot record the move now; the backup reports that failure");
      return false;
    } catch (LodestoneException e) {
      warn(e, "cannot record the move in the repository; the backup follows anyway");
    }
    return true;
  }

  /** Messages vary with the member that was asked, so the hint tells failures apart. */
  private void reportOnce(Exception failure) {
    String kind =
        failure instanceof LodestoneException known ? known.hint() : failure.getClass().getName();
    if (reported.add(kind)) {
      warn(failure, "cannot use the cluster of moves-to, so the backup cannot follow a migration");
    }
  }

  private void warn(Exception failure, String message) {
    FailureLogging.log(LOG, failure)
        .addKeyValue("cluster", plan.name())
        .addKeyValue("endpoints", movesTo().endpoints())
        .log(message);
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
