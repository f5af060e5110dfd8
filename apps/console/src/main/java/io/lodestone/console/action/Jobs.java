package io.lodestone.console.action;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.KeyText;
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

  /** By the fingerprint of its submission. */
  private final Cache<HashCode, Started> started =
      CacheBuilder.newBuilder().maximumSize(MOST_KEPT).build();

  private record Started(String id, CountDownLatch ended) {}

  /** Makes the action of a submission. */
  public interface ActionFactory {
    Action create() throws IOException;
  }

  /** Who asks for an action, and from where. */
  public record Caller(String user, String address) {}

  public Jobs(AuditLog audit, Clock clock) {
    this.audit = audit;
    this.clock = clock;
  }

  /**
   * Starts an action if its conditions hold, and returns its job once it has ended, or after {@code
   * wait}. A submission that is repeated, as by a double click, gets the job of the first.
   */
  public Job start(Submission submission, ActionFactory factory, Duration wait)
      throws IOException, InterruptedException {
    Optional<Started> earlier = earlier(submission);
    Started job = earlier.isPresent() ? earlier.get() : startIfAllowed(submission, factory);
    boolean unused = job.ended.await(wait.toMillis(), TimeUnit.MILLISECONDS);
    return find(job.id);
  }

  private Started startIfAllowed(Submission submission, ActionFactory factory) throws IOException {
    try {
      Submission.requireSameCluster(submission.cluster(), submission.parameters());
      Action action = factory.create();
      Condition.requireAll(action.conditions());
      return launch(submission, action);
    } catch (LodestoneException e) {
      // The first of two clicks may have changed what the second one has checked.
      return earlier(submission).orElseThrow(() -> e);
    }
  }

  /** Finds the job of an equal submission: while it runs, and for a form also unless it failed. */
  private synchronized Optional<Started> earlier(Submission submission) {
    Optional<Started> equal = Optional.ofNullable(started.getIfPresent(submission.fingerprint()));
    return equal
        .map(known -> jobs.get(known.id))
        .map(Job::state)
        .filter(state -> state == State.RUNNING || (submission.isOfForm() && state != State.FAILED))
        .flatMap(state -> equal);
  }

  private synchronized Started launch(Submission submission, Action action) {
    Optional<Started> earlier = earlier(submission);
    if (earlier.isPresent()) {
      return earlier.get();
    }
    Cluster cluster = submission.cluster();
    Caller caller = submission.caller();
    String name = submission.action();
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
    JobRunner runner =
        new JobRunner(
            submission.shownCluster(),
            submission.consent(),
            text -> update(job.with(State.RUNNING, text, Optional.empty(), List.of(), List.of())));
    admit(job, action);
    Started launched = new Started(job.id(), new CountDownLatch(1));
    started.put(submission.fingerprint(), launched);
    threads.execute(
        () -> {
          update(run(job, action, runner, entry));
          launched.ended.countDown();
          if (action.replacedRevision().isEmpty()) {
            cluster.refresh();
          }
        });
    return launched;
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

  private Job run(Job job, Action action, JobRunner runner, AuditEntry entry) {
    try {
      audit.append(entry);
      String result = action.run(runner);
      List<String> missing = visible(runner.missing());
      boolean done = missing.isEmpty();
      record(entry.ended(clock.instant(), done ? AuditEntry.DONE : AuditEntry.INCOMPLETE, result));
      return job.with(
          done ? State.DONE : State.INCOMPLETE,
          result,
          Optional.empty(),
          missing,
          visible(runner.next()));
    } catch (IOException | InterruptedException | RuntimeException e) {
      Failure failure = Failure.of(e);
      record(entry.ended(clock.instant(), AuditEntry.FAILED, failure.message()));
      return job.with(
          State.FAILED,
          "",
          Optional.of(failure),
          visible(runner.missing()),
          visible(runner.next()));
    }
  }

  private static List<String> visible(List<String> texts) {
    return texts.stream().map(KeyText::visible).toList();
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
