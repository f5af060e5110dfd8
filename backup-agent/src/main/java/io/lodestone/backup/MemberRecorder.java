package io.lodestone.backup;

import io.lodestone.api.FailureText;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a cluster's member list in the repository whenever it changes, and runs a {@link
 * MemberHealthRecorder} and the {@link RecoveryNotes}. Polls on a thread of its own, so the backup
 * never waits for it. Thread-safe.
 */
@NullMarked
final class MemberRecorder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberRecorder.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration LAST_POLL_TIMEOUT = Duration.ofSeconds(10);

  private final EtcdConnection cluster;
  private final Repository repository;
  private final Clock clock;
  private final Supplier<Lineage> written;
  private final MemberHealthRecorder health;
  private final RecoveryNotes recoveryNotes;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("agent-members"));

  // Confined to the recorder's thread.
  private final Map<Lineage, List<MemberList.Entry>> recorded = new HashMap<>();
  private boolean failing;

  /**
   * @param written the lineage that this process writes
   */
  MemberRecorder(
      EtcdConnection cluster,
      Repository repository,
      Clock clock,
      Supplier<Lineage> written,
      Optional<JournalLocation> journal) {
    this.cluster = cluster;
    this.repository = repository;
    this.clock = clock;
    this.written = written;
    this.recoveryNotes = new RecoveryNotes(cluster, repository, journal);
    this.health = new MemberHealthRecorder(cluster, repository, clock, written);
  }

  void start() {
    PeriodicTasks.withFixedDelay(thread, INTERVAL, this::poll);
    health.start();
  }

  /** Polls once more and waits for that, since a run may be shorter than the interval. */
  void finish() throws InterruptedException {
    thread.execute(this::poll);
    thread.shutdown();
    if (!thread.awaitTermination(LAST_POLL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      LOG.atWarn().log("timed out while recording the cluster's members");
    }
  }

  private void poll() {
    try {
      if (!cluster.isKine()) {
        recordIfChanged(written.get());
        recoveryNotes.recordIfDue(written.get());
      }
      failing = false;
    } catch (UnavailableException e) {
      // The agent itself reports a cluster that does not answer.
      LOG.atDebug().setCause(e).log("cannot list the cluster's members");
    } catch (IOException | RuntimeException e) {
      if (!failing && !Thread.currentThread().isInterrupted()) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot record the cluster's members now");
      }
      failing = true;
    }
  }

  private void recordIfChanged(Lineage lineage) throws IOException {
    List<MemberList.Entry> live =
        cluster.memberList().stream()
            .map(MemberList.Entry::of)
            .sorted(Comparator.comparing(MemberList.Entry::id))
            .toList();
    // A replica lists only itself, as a learner.
    if (live.equals(recorded.get(lineage)) || live.stream().allMatch(MemberList.Entry::learner)) {
      return;
    }
    LineageNotes notes = new RepositorySource(repository, lineage).notes();
    List<MemberList> last = notes.newest(MemberList.SERIES, MemberList.class, 1);
    if (last.isEmpty() || !last.get(0).members().equals(live)) {
      if (hasLostData(lineage)) {
        return;
      }
      notes.append(MemberList.SERIES, new MemberList(clock.instant(), live));
    }
    recorded.put(lineage, live);
  }

  /** A founder that restarts empty has the old cluster id, and lists only itself. */
  private boolean hasLostData(Lineage lineage) throws IOException {
    long backedUp = LogTail.read(repository.log(lineage)).map(LogTail::revision).orElse(0L);
    return cluster.endpoints().stream().noneMatch(endpoint -> hasReached(endpoint, backedUp));
  }

  private boolean hasReached(Endpoint endpoint, long revision) {
    try {
      return cluster.status(endpoint).getHeader().getRevision() >= revision;
    } catch (UnavailableException e) {
      return false; // Another member may answer.
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    health.close();
  }
}
