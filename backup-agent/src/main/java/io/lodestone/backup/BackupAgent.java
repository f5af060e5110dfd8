package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.backup.RetrySupervisor.Restarts;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.FencedException;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.DiskReserveException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the work of a {@link Backup}, which is the way to make one. The agent first stores a full
 * snapshot (the base) if the repository has none, and then every change after the last stored
 * revision.
 *
 * <p>The agent keeps its progress only in the repository. So the next run continues from there,
 * however the last one ended, and begins with its {@link Backlog}. If the object store is
 * unavailable, the agent retries, and continues after the last entry of the backup log. The agent
 * ends for good if its {@link StopCondition} is met, if it is stopped, if another agent has taken
 * over the repository, or if a failure needs a person.
 *
 * <p>An {@link AgentSetup} says what to do, a {@link RetrySupervisor} decides about retries, and a
 * {@link WriterTerm} does the work of each attempt. Its {@link BackupMonitor} checks that the
 * stored objects stay there. If the newest point is damaged, the agent leaves the lineage, and
 * begins the next one with a new base.
 *
 * <p>Confined to the thread that calls {@link #run}, except for {@link #stop}, {@link
 * #requestBase}, {@link #requestSynthesis} and {@link #requestAudit}.
 */
final class BackupAgent {
  private static final Logger LOG = LoggerFactory.getLogger(BackupAgent.class);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  private final AgentSetup setup;
  private final RetrySupervisor supervisor = new RetrySupervisor(LONGEST_PAUSE);
  private final AgentRequests requests = new AgentRequests();

  /** The present term, or else the last one, which ignores requests. */
  private volatile Optional<WriterTerm> term = Optional.empty();

  BackupAgent(AgentSetup setup) {
    this.setup = setup;
  }

  /**
   * Works until the goal is reached or {@link #stop} was called; then flushes all complete
   * revisions and returns. If the repository cannot be reached, tries again until it can. Interrupt
   * the thread only to give up at once: an interrupt closes the files that are being written.
   */
  public BackupReport run(StopCondition stopCondition) throws IOException, InterruptedException {
    return supervise(
        stopCondition,
        stopCondition == StopCondition.FOLLOW ? Restarts.TRANSIENT : Restarts.LIMITED);
  }

  /**
   * Works like {@link #run}, but fails if the repository cannot be reached, and with a {@link
   * BackupDamagedException} if the backup turns out to be damaged.
   */
  public BackupReport runOnce(StopCondition stopCondition)
      throws IOException, InterruptedException {
    return supervise(stopCondition, Restarts.NONE);
  }

  private BackupReport supervise(StopCondition stopCondition, Restarts restarts)
      throws IOException, InterruptedException {
    BackupProgress progress =
        new BackupProgress(setup.listener(), lineage -> term.orElseThrow().baseTaken(lineage));
    try {
      supervisor.run(
          restarts, () -> attempt(stopCondition, restarts, progress), BackupAgent::logRestart);
      return progress.report();
    } finally {
      requests.end();
    }
  }

  private void attempt(StopCondition stopCondition, Restarts restarts, BackupProgress progress)
      throws IOException, InterruptedException {
    long durableBefore = progress.durable();
    resumeBacklog();
    try (RepositoryWriter writer = openWriter(stopCondition);
        WriterTerm next =
            new WriterTerm(setup, requests, supervisor, stopCondition, progress, writer)) {
      term = Optional.of(next);
      next.run(restarts);
    } catch (FencedException e) {
      setup.duties().backlog().ifPresent(e.isByRecovery() ? Backlog::close : Backlog::discard);
      throw e;
    } finally {
      if (progress.durable() > durableBefore) {
        supervisor.progressed();
      }
    }
  }

  private void resumeBacklog() throws IOException, InterruptedException {
    if (setup.duties().backlog().isPresent()) {
      Backlog backlog = setup.duties().backlog().get();
      EtcdConnection cluster = setup.source().connection();
      AgentSetup.Target target = setup.target();
      backlog.resume(cluster.options(), lineage -> setup.source().ignoredLease());
      backlog.uploadIfClusterIsGone(
          cluster, target.repository(), target.holder(), target.writing(), supervisor::isStopped);
    }
  }

  private RepositoryWriter openWriter(StopCondition stopCondition)
      throws IOException, InterruptedException {
    EtcdConnection connection = setup.source().connection();
    Optional<ByteString> prefix = setup.source().prefix();
    AgentSetup.Target target = setup.target();
    if (stopCondition == StopCondition.CATCH_UP) {
      // A cluster that denies access must fail before its lineage is claimed.
      long unused = new BaseReasons(connection, target.repository(), prefix).head();
    }
    WriterOpener opener =
        new WriterOpener(
            target.repository(),
            connection.clusterId(),
            prefix,
            target.holder(),
            target.writing(),
            target.silence());
    // The id of a kine server is computed from its data, and it does not answer the probe's reads.
    boolean confirmed = setup.owner().confirmed() || connection.isKine();
    return new WriterAdmission(opener, setup.ownership(), confirmed)
        .open(target.takeover(), stopCondition);
  }

  private static void logRestart(Exception failure, Duration pause) {
    if (failure instanceof BackupDamagedException damage) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(damage))
          .addKeyValue("hint", damage.hint())
          .log("restarting");
    } else if (DiskReserveException.isCauseOf(failure)) {
      LOG.atWarn().addKeyValue("reason", FailureText.reason(failure)).log("waiting for free space");
    } else {
      LOG.atWarn()
          .setCause(failure)
          .addKeyValue("nextTryInSeconds", Math.round(pause.toMillis() / 1000.0))
          .log(
              RetrySupervisor.isOverload(failure)
                  ? "the repository is overloaded, or limits requests"
                  : "the repository cannot be reached");
    }
  }

  /** Makes {@link #run} end soon, from any thread. */
  public void stop() {
    supervisor.stop();
  }

  /**
   * Requests a new base from an agent that runs with {@link StopCondition#FOLLOW}, from any thread.
   * The future completes when the base is durable, and fails if the run ends first.
   */
  public CompletableFuture<Boolean> requestBase() {
    return requests.requestSnapshot(Reason.REQUESTED);
  }

  /**
   * Like {@link #requestBase}, but the new base is made from the previous one and the backup log
   * after it. The future completes when the base is durable: with false if there was nothing new to
   * include, exceptionally if the run ends first.
   *
   * @param spoolDirectory holds rows that do not fit into memory
   */
  public CompletableFuture<Boolean> requestSynthesis(Path spoolDirectory) {
    return requests.requestSynthesis(spoolDirectory);
  }

  /**
   * Makes the agent renew the verdict soon, for example after a check. May be called from any
   * thread.
   */
  public void requestAudit() {
    term.ifPresent(WriterTerm::requestAudit);
  }

  /**
   * Queues a snapshot, since only that has the new users and roles. May be called from any thread.
   */
  void authChanged() {
    CompletableFuture<Boolean> unused = requests.requestSnapshot(Reason.AUTH_CHANGED);
  }

  void requestMemberComparison() {
    term.ifPresent(WriterTerm::requestMemberComparison);
  }

  /**
   * Makes the agent check soon whether another agent has taken over the backup log. May be called
   * from any thread.
   */
  public void doubt() {
    requests.writerCheck().set(true);
  }
}
