package io.lodestone.backup;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.retention.LockRenewal;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verdict.BackupVerdict.Finding;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Audits the lineage that an agent writes, on a thread of its own, and reports its {@link
 * BackupVerdict}. Every few seconds it looks for the base, unless requests cost money, and asks
 * whether the cluster still takes writes. It runs a whole round less often, after each base, and if
 * that look shows a change. Thread-safe.
 */
final class BackupMonitor implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(BackupMonitor.class);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(5);
  private static final int LOOKS_PER_ROUND = 4;

  /** A round costs three to five of the requests that buckets charge most for. */
  private static final int LOOKS_PER_ROUND_IN_BUCKET = 11;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final Repository repository;
  private final BooleanSupplier isSourceFenced;
  private final String source;
  private final Clock clock;
  private final AgentListener listener;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1, Threads.daemons("agent-audit"), new ThreadPoolExecutor.DiscardPolicy());

  private final Map<Lineage, BackupDamagedException> damaged = new ConcurrentHashMap<>();

  // Confined to the monitor's thread.
  private Optional<Watched> watched = Optional.empty();
  private Set<Finding> reported = Set.of();
  private boolean fenced;
  private boolean failing;
  private boolean locksNeedRenewal;
  private long looks;

  private static final class Watched {
    final Lineage lineage;
    final BackupAudit audit;
    boolean hasOrigin;

    /** Whether the repository's history has this lineage as the one in use. */
    boolean isCurrent;

    int roundsInDoubt;

    Watched(Lineage lineage, BackupAudit audit) {
      this.lineage = lineage;
      this.audit = audit;
    }
  }

  private interface Work {
    void run(Watched lineage) throws IOException;
  }

  /**
   * @param source names the agent's host and the cluster's endpoints
   * @param isSourceFenced asks the cluster; may fail
   */
  BackupMonitor(
      Repository repository,
      BooleanSupplier isSourceFenced,
      String source,
      Clock clock,
      AgentListener listener) {
    this.repository = repository;
    this.isSourceFenced = isSourceFenced;
    this.source = source;
    this.clock = clock;
    this.listener = listener;
  }

  void start() {
    PeriodicTasks.withFixedDelay(thread, LOOK_EVERY, () -> attempt(this::look));
  }

  /** Makes all later rounds audit {@code lineage}, which has a base. Returns at once. */
  void watch(Lineage lineage) {
    thread.execute(
        () -> {
          if (watched.filter(known -> known.lineage.equals(lineage)).isEmpty()) {
            watched =
                Optional.of(new Watched(lineage, new BackupAudit(repository, lineage, clock)));
          }
          // Also at a start, since the last agent may have died directly after its base.
          locksNeedRenewal = true;
        });
  }

  void auditSoon() {
    thread.execute(() -> attempt(this::askAndAudit));
  }

  /** Present once the agent has to leave {@code lineage}. */
  Optional<BackupDamagedException> damage(Lineage lineage) {
    // Asked for each row of a base.
    return damaged.isEmpty() ? Optional.empty() : Optional.ofNullable(damaged.get(lineage));
  }

  /** Waits for the rounds that were requested, and runs a last one. */
  void finish() throws InterruptedException {
    thread.execute(() -> watched.ifPresent(lineage -> lineage.audit.expectLastRound()));
    auditSoon();
    thread.shutdown();
    boolean unused = thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
  }

  private void attempt(Work work) {
    try {
      if (watched.isPresent()) {
        work.run(watched.get());
      }
      failing = false;
    } catch (IOException | RuntimeException e) {
      if (!failing && !Thread.currentThread().isInterrupted()) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot check the backup now");
      }
      failing = true;
    }
  }

  private void look(Watched lineage) throws IOException {
    boolean wasFenced = fenced;
    askSource();
    if (fenced != wasFenced) {
      lineage.isCurrent = false;
      lineage.roundsInDoubt = 0;
    }
    boolean inBucket = ObjectStores.isRemote(repository.location());
    boolean bucketChanged = inBucket && !failing && lineage.audit.pollBucket();
    if (++looks % (inBucket ? LOOKS_PER_ROUND_IN_BUCKET : LOOKS_PER_ROUND) == 0
        || failing
        || bucketChanged
        || fenced != wasFenced
        || (!inBucket && !lineage.audit.isBaseThere())) {
      audit(lineage);
    }
  }

  private void askAndAudit(Watched lineage) throws IOException {
    askSource();
    audit(lineage);
  }

  private void askSource() {
    try {
      fenced = isSourceFenced.getAsBoolean();
    } catch (LodestoneException e) {
      // The agent itself reports a cluster that does not answer.
      LOG.atDebug().setCause(e).log("cannot read the cluster's alarms");
    }
  }

  private void audit(Watched lineage) throws IOException {
    repository.repairRoot();
    recordOrigin(lineage);
    recordSuccession(lineage);
    renewLocks(lineage);
    BackupVerdict verdict = lineage.audit.runAndRecord(source, fenced);
    report(verdict);
    if (verdict.has(BackupVerdict.Kind.NEWEST_DAMAGED)) {
      leave(lineage, verdict.problem().orElseThrow().text());
    } else if (repository.hasNextTimeline(lineage.lineage)) {
      leave(lineage, "another agent has started the next timeline");
    }
    locksNeedRenewal |=
        verdict.has(BackupVerdict.Kind.LOCK_RENEWAL_FAILED)
            || verdict.has(BackupVerdict.Kind.LOCK_RENEWAL_OVERDUE);
  }

  /** A failure must not stop the audit, whose verdict reports it. The next round tries again. */
  private void renewLocks(Watched lineage) {
    if (locksNeedRenewal) {
      OptionalWrites.tryWrite(
          "new object locks",
          LOG::warn,
          () -> {
            new LockRenewal(repository.log(lineage.lineage)).run();
            locksNeedRenewal = false;
          });
    }
  }

  private void leave(Watched lineage, String why) {
    damaged.put(lineage.lineage, new BackupDamagedException(lineage.lineage, why));
  }

  private void recordOrigin(Watched lineage) throws IOException {
    try {
      lineage.hasOrigin =
          lineage.hasOrigin || OriginFinder.record(repository, lineage.lineage, source);
    } catch (LodestoneException e) {
      repository.damage().record(repository.log(lineage.lineage), Damage.orRethrow(e));
    }
  }

  /**
   * Reads the whole history, so it is tried less and less often while another lineage is in use.
   */
  private void recordSuccession(Watched lineage) {
    if (lineage.hasOrigin
        && !lineage.isCurrent
        && !fenced
        && Integer.bitCount(++lineage.roundsInDoubt) == 1) {
      OptionalWrites.tryWrite(
          "the succession",
          LOG::warn,
          () ->
              lineage.isCurrent =
                  new Successions(repository).recordObserved(lineage.lineage, clock.instant()));
    }
  }

  private void report(BackupVerdict verdict) {
    for (Finding finding : verdict.findings()) {
      if (!reported.contains(finding)) {
        LOG.atLevel(finding.kind().isProblem() ? Level.ERROR : Level.WARN)
            .addKeyValue("lineage", verdict.lineage())
            .addKeyValue("finding", finding.text())
            .addKeyValue("hint", finding.hint())
            .log("the backup needs attention");
      }
    }
    reported = Set.copyOf(verdict.findings());
    listener.audited(verdict);
  }

  /** Lets a round end, unless the repository hangs. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      boolean unused = thread.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      thread.shutdownNow();
    }
  }
}
