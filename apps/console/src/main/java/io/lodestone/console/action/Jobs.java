package io.lodestone.console.action;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Threads;
import io.lodestone.console.action.Job.State;
import io.lodestone.console.audit.AuditEntry;
import io.lodestone.console.audit.AuditLog;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Failure;
import io.lodestone.console.request.RequestException;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs actions, each on a thread of its own, and remembers the last ones. An action starts only
 * once its entry in the audit log is on the disk. Thread-safe.
 */
public final class Jobs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);
  private static final int MOST_RUNNING_A_CLUSTER = 4;
  private static final int MOST_KEPT = 200;
  private static final Set<String> PAUSE_A_MEMBER = Set.of("defragment", "free-space");

  private final AuditLog audit;
  private final Clock clock;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Threads.numberedDaemons("console-job"));

  /** By id, the oldest first. */
  @GuardedBy("this")
  private final Map<String, Job> jobs = new LinkedHashMap<>();

  /** Who asks for an action, and from where. */
  public record Caller(String user, String address) {}

  public Jobs(AuditLog audit, Clock clock) {
    this.audit = audit;
    this.clock = clock;
  }

  /**
   * Starts an action if its conditions hold, and returns its job once it has ended, or after {@code
   * wait}.
   */
  public Job start(String name, Action action, Cluster cluster, Caller caller, Duration wait)
      throws IOException, InterruptedException {
    Condition.requireAll(action.conditions());
    Job job =
        new Job(
            UUID.randomUUID().toString(),
            cluster.name(),
            name,
            action.title(),
            action.subject(),
            caller.user(),
            clock.instant(),
            State.RUNNING,
            "",
            Optional.empty(),
            List.of(),
            List.of());
    long revision = action.replacedRevision().orElse(cluster.health().revision());
    AuditEntry entry =
        new AuditEntry(
            job.startedAt(),
            caller.user(),
            caller.address(),
            cluster.name(),
            name,
            job.subject(),
            revision,
            AuditEntry.STARTED,
            job.title());
    admit(job, action);
    CountDownLatch ended = new CountDownLatch(1);
    threads.execute(
        () -> {
          update(run(job, action, entry));
          ended.countDown();
          if (action.replacedRevision().isEmpty()) {
            cluster.refresh();
          }
        });
    boolean unused = ended.await(wait.toMillis(), TimeUnit.MILLISECONDS);
    return find(job.id());
  }

  /**
   * Writes of single keys may overlap, since each compares its revision. No other action may
   * overlap with itself.
   */
  private synchronized void admit(Job job, Action action) {
    List<Job> running =
        running().stream().filter(other -> other.cluster().equals(job.cluster())).toList();
    boolean twice =
        action.replacedRevision().isEmpty()
            && running.stream().anyMatch(other -> isSameWork(other.action(), job.action()));
    if (twice || running.size() >= MOST_RUNNING_A_CLUSTER) {
      throw RequestException.conflict(
          twice
              ? "the same action is already running for " + job.cluster()
              : running.size() + " actions are already running for " + job.cluster(),
          "wait for it to finish; see Activity");
    }
    jobs.put(job.id(), job);
    if (jobs.size() > MOST_KEPT) {
      jobs.values().stream()
          .filter(old -> old.state() != State.RUNNING)
          .findFirst()
          .ifPresent(old -> jobs.remove(old.id()));
    }
  }

  /** Two actions that each pause a member could take the quorum away together. */
  private static boolean isSameWork(String one, String other) {
    return one.equals(other) || PAUSE_A_MEMBER.containsAll(List.of(one, other));
  }

  private Job run(Job job, Action action, AuditEntry entry) {
    try {
      audit.append(entry);
      String result =
          action.run(
              progress ->
                  update(job.with(State.RUNNING, progress, Optional.empty(), Remainder.NONE)));
      Remainder left = action.remainder();
      String missing = left.missing().isEmpty() ? "" : " Not everything is back.";
      record(entry.ended(clock.instant(), AuditEntry.DONE, result + missing));
      return job.with(State.DONE, result, Optional.empty(), left);
    } catch (IOException | InterruptedException | RuntimeException e) {
      Failure failure = Failure.of(e);
      record(entry.ended(clock.instant(), AuditEntry.FAILED, failure.message()));
      return job.with(State.FAILED, "", Optional.of(failure), action.remainder());
    }
  }

  /** The action has ended as it has, even if the log cannot say so. */
  private void record(AuditEntry end) {
    try {
      audit.append(end);
    } catch (LodestoneException e) {
      LOG.atError()
          .setCause(e)
          .addKeyValue("action", end.action())
          .addKeyValue("result", end.result())
          .log("cannot write an action's result to the audit log");
    }
  }

  private synchronized void update(Job job) {
    jobs.put(job.id(), job);
  }

  public synchronized Job find(String id) {
    return Optional.ofNullable(jobs.get(id))
        .orElseThrow(
            () ->
                RequestException.notFound(
                    "the console no longer has this job", "see Activity for its result"));
  }

  public synchronized List<Job> running() {
    return jobs.values().stream().filter(job -> job.state() == State.RUNNING).toList();
  }

  /** Breaks off the actions that still run. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
