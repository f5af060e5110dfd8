package io.lodestone.backup.metrics;

import com.google.common.collect.Comparators;
import io.lodestone.backup.AgentListener;
import io.lodestone.backup.config.Schedule;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.status.MachineFinding;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.TaskRecord;
import io.lodestone.repository.verdict.BackupVerdict;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Collects the metrics of one cluster. The cluster's worker thread reports the progress of the
 * backup. Tasks and stored objects are counted from any thread. Thread-safe.
 */
public final class ClusterMetrics implements AgentListener {
  /** A healthy stream reports its position every second. */
  private static final Duration STALL = Duration.ofSeconds(15);

  private final Clock clock;
  private final Supplier<List<MachineFinding>> machineFindings;
  private final Map<ScheduledTask, TaskFacts> tasks = new ConcurrentHashMap<>();
  private final Map<ScheduledTask, String> failedTasks = new ConcurrentHashMap<>();
  private final Map<Notice, Instant> notices = new ConcurrentHashMap<>();
  private final LongAdder tasksDone = new LongAdder();
  private final LongAdder basesStored = new LongAdder();
  private final LongAdder takeovers = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder losses = new LongAdder();
  private final LongAdder objects = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private volatile OptionalDouble restoreSeconds = OptionalDouble.empty();
  private volatile OptionalLong provedRevision = OptionalLong.empty();
  private volatile Optional<InspectionRun> inspection = Optional.empty();
  private volatile Optional<InspectionRun> earlierInspection = Optional.empty();
  private volatile Optional<Instant> tasksSince = Optional.empty();
  private volatile Map<ScheduledTask, Schedule> schedules = Map.of();
  private volatile Optional<Instant> inspectionDue = Optional.empty();
  private volatile Role role = new Role(ClusterState.STARTING, "");
  private volatile Optional<Lineage> lineage = Optional.empty();
  private volatile Log log = Log.NONE;
  private volatile Optional<Stored> lastStored = Optional.empty();
  private volatile Optional<BackupVerdict> verdict = Optional.empty();

  private volatile long progressNanos = System.nanoTime();
  private volatile boolean storing;
  private volatile boolean inlineBase;
  private volatile Optional<String> storeFailure = Optional.empty();
  private volatile Optional<String> lowDisk = Optional.empty();

  private record Role(ClusterState state, String reason) {}

  /** The progress of the backup log that this agent writes. */
  private record Log(long captured, long durable, Optional<Instant> at, long waitingBytes) {
    static final Log NONE = new Log(0, 0, Optional.empty(), 0);
  }

  /**
   * When a task last succeeded, in seconds since 1970 (0 for never), how many seconds it took, and
   * how often it failed.
   */
  record TaskFacts(double lastSuccess, double lastSeconds, long failures) {
    static final TaskFacts NONE = new TaskFacts(0, 0, 0);
  }

  ClusterMetrics(Clock clock, Supplier<List<MachineFinding>> machineFindings) {
    this.clock = clock;
    this.machineFindings = machineFindings;
  }

  @Override
  public void writing(Lineage lineage, long revision) {
    this.lineage = Optional.of(lineage);
    log = new Log(revision, revision, Optional.empty(), 0);
    role = new Role(ClusterState.WRITING, "");
    madeProgress();
  }

  @Override
  public void diverged(Lineage next) {
    log = Log.NONE;
    lineage = Optional.of(next);
  }

  @Override
  public void complete(long revision) {
    progressNanos = System.nanoTime();
    Log before = log;
    log = new Log(revision, before.durable, before.at, before.waitingBytes);
  }

  @Override
  public void durable(long revision, Instant at, long waitingBytes) {
    log = new Log(Math.max(revision, log.captured), revision, Optional.of(at), waitingBytes);
    lastStored = lineage.map(written -> new Stored(written, revision, at));
    madeProgress();
  }

  /** The state after an entry that this agent has stored. */
  public record Stored(Lineage lineage, long revision, Instant at) {}

  /** The last entry that this agent has stored, which stays while the agent fails. */
  public Optional<Stored> lastStored() {
    return lastStored;
  }

  /** Forgets {@link #lastStored}, since a person accepts its loss. */
  public void forgetLastStored() {
    lastStored = Optional.empty();
  }

  private void madeProgress() {
    progressNanos = System.nanoTime();
    storing = false;
    inlineBase = false;
    storeFailure = Optional.empty();
  }

  @Override
  public void storing() {
    storing = true;
  }

  @Override
  public void storeFailed(String reason) {
    failures.increment();
    storeFailure = Optional.of(reason);
  }

  @Override
  public void base(long revision) {
    basesStored.increment();
    failedTasks.remove(ScheduledTask.BASE);
  }

  @Override
  public void baseFailed(String reason) {
    failedTasks.put(ScheduledTask.BASE, reason);
  }

  /** An agent that holds the log counts as failing while its writes fail. */
  private Role currentRole() {
    Role held = role;
    return held.state == ClusterState.WRITING
        ? storeFailure.map(why -> new Role(ClusterState.FAILING, why)).orElse(held)
        : held;
  }

  /** What the agent is waiting for, if its backup is behind. */
  public String causeOfDelay() {
    Role now = currentRole();
    if (now.state != ClusterState.WRITING) {
      return now.reason.isEmpty()
          ? "the agent is still connecting to the cluster and the repository"
          : now.reason;
    }
    if (inlineBase) {
      return "the log cannot continue before a base is stored";
    }
    return storing || log.waitingBytes > 0
        ? stall().orElse("the repository takes changes too slowly")
        : "nothing arrives from the cluster";
  }

  /** Why an agent that writes makes no progress, although nothing has failed yet. */
  Optional<String> stall() {
    Duration silence = Duration.ofNanos(System.nanoTime() - progressNanos);
    if (state() != ClusterState.WRITING || inlineBase || silence.compareTo(STALL) < 0) {
      return Optional.empty();
    }
    return Optional.of(
        (storing
                ? "a write to the repository has had no answer"
                : "nothing has been read from the cluster")
            + " for more than "
            + STALL.toSeconds()
            + " s");
  }

  @Override
  public void awaitingBase() {
    inlineBase = true;
  }

  @Override
  public void unchanged(Instant at) {
    Log before = log;
    log = new Log(before.captured, before.durable, Optional.of(at), before.waitingBytes);
  }

  @Override
  public void audited(BackupVerdict newest) {
    if (newest.has(BackupVerdict.Kind.NEWEST_DAMAGED)
        && verdict.filter(last -> last.has(BackupVerdict.Kind.NEWEST_DAMAGED)).isEmpty()) {
      losses.increment();
    }
    verdict = Optional.of(newest);
  }

  /**
   * The verdict of this agent's last audit, which stays while the agent fails. Empty before the
   * first, and while another agent writes.
   */
  public Optional<BackupVerdict> verdict() {
    return verdict;
  }

  /** Why the backup cannot be relied on, by a verdict that has a problem or was not renewed. */
  public Optional<String> problem() {
    return verdict.flatMap(
        last ->
            last.problem()
                .map(BackupVerdict.Finding::text)
                .or(
                    () ->
                        last.checkedAt()
                            .filter(at -> last.isStale(clock.instant()))
                            .map(at -> "the backup has not been checked since " + at)));
  }

  long losses() {
    return losses.sum();
  }

  /** Records that another agent writes the backup log. */
  public void standby(String why) {
    verdict = Optional.empty();
    become(ClusterState.STANDBY, why);
  }

  /** Records that the agent has failed for this cluster. */
  public void failed(String reason) {
    failures.increment();
    become(ClusterState.FAILING, reason);
  }

  private void become(ClusterState state, String reason) {
    role = new Role(state, reason);
    log = Log.NONE;
  }

  public void recordLowDisk(Optional<String> description) {
    lowDisk = description;
  }

  /** Describes a disk of this backup that is at its reserve; empty if all have room. */
  public Optional<String> lowDisk() {
    return lowDisk;
  }

  /** The problems of the agent's machine that concern this cluster. */
  public List<MachineFinding> machineFindings() {
    return machineFindings.get();
  }

  /** Records that this agent has taken over from another one. */
  public void tookOver() {
    takeovers.increment();
  }

  public void taskDone(ScheduledTask task, Duration elapsed) {
    failedTasks.remove(task);
    tasksDone.increment();
    double now = clock.millis() / 1000.0;
    double seconds = elapsed.toMillis() / 1000.0;
    tasks.merge(
        task,
        new TaskFacts(now, seconds, 0),
        (before, done) -> new TaskFacts(now, seconds, before.failures()));
  }

  /** Records a success that this agent has not seen, unless a later one is known. */
  public void succeededEarlier(ScheduledTask task, Instant at, double seconds) {
    TaskFacts earlier = new TaskFacts(at.toEpochMilli() / 1000.0, seconds, 0);
    tasks.merge(
        task,
        earlier,
        (known, any) ->
            known.lastSuccess() >= earlier.lastSuccess()
                ? known
                : new TaskFacts(earlier.lastSuccess(), seconds, known.failures()));
  }

  /** Adds what agents have recorded. Call it from one thread only. */
  public void mergeTasks(TaskRecord recorded) {
    tasksSince = Optional.of(tasksSince.filter(recorded.since()::isAfter).orElse(recorded.since()));
    for (TaskRecord.Success success : recorded.successes()) {
      Stream.of(ScheduledTask.values())
          .filter(task -> task.label().equals(success.task()))
          .forEach(task -> succeededEarlier(task, success.at(), success.seconds()));
    }
  }

  /** The last successes, to be stored. Empty before {@link #mergeTasks}. */
  public Optional<TaskRecord> taskRecord() {
    List<TaskRecord.Success> successes = new ArrayList<>();
    for (ScheduledTask task : ScheduledTask.values()) {
      lastSuccess(task)
          .ifPresent(
              at ->
                  successes.add(
                      new TaskRecord.Success(task.label(), at, task(task).lastSeconds())));
    }
    return tasksSince.map(since -> new TaskRecord(since, successes));
  }

  private Optional<Instant> lastSuccess(ScheduledTask task) {
    long millis = Math.round(task(task).lastSuccess() * 1000);
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  public void scheduled(Map<ScheduledTask, Schedule> all) {
    schedules = Map.copyOf(all);
  }

  /** Empty while another agent writes, since this one does not learn of its tasks. */
  Optional<Instant> tasksSince() {
    return tasksSince.filter(any -> state() != ClusterState.STANDBY);
  }

  /** The first scheduled time after a task's last success, or at all if it has had none. */
  Optional<Instant> taskDue(ScheduledTask task) {
    Schedule schedule = schedules.get(task);
    // A reclaim usually has nothing to do, and inspections have a time of their own.
    if (schedule == null || task == ScheduledTask.RECLAIM || task == ScheduledTask.INSPECT) {
      return Optional.empty();
    }
    return tasksSince()
        .flatMap(since -> schedule.next(lastSuccess(task).orElse(since), 1).stream().findFirst())
        .map(OffsetDateTime::toInstant);
  }

  /** Records when the last event of a kind has happened. */
  public void noticed(Notice kind, Instant at) {
    notices.merge(kind, at, Comparators::max);
  }

  /** Records that the cause of a notice is gone. */
  public void clearNotice(Notice kind) {
    notices.remove(kind);
  }

  public Optional<Instant> lastNotice(Notice kind) {
    return Optional.ofNullable(notices.get(kind));
  }

  public void taskFailed(ScheduledTask task, String reason) {
    failedTasks.put(task, reason);
    tasks.merge(
        task,
        new TaskFacts(0, 0, 1),
        (before, failed) ->
            new TaskFacts(before.lastSuccess(), before.lastSeconds(), before.failures() + 1));
  }

  /** Records how many seconds a restore of the newest point may take. */
  public void predicted(double seconds) {
    restoreSeconds = OptionalDouble.of(seconds);
  }

  /** Records the newest revision that a drill has restored. */
  public void proved(long revision) {
    provedRevision = OptionalLong.of(revision);
  }

  /** Records the findings of the newest inspection, in place of the earlier ones. */
  public void inspected(InspectionRun run) {
    inspection = Optional.of(run);
  }

  /** Records the last inspection before this agent began to write. Only metrics show it. */
  public void inspectedEarlier(InspectionRun run) {
    earlierInspection = Optional.of(run);
    succeededEarlier(ScheduledTask.INSPECT, run.at(), 0);
  }

  Optional<InspectionRun> lastKnownInspection() {
    return inspection.or(() -> earlierInspection);
  }

  /** Records when the next inspection is due; empty if the schedule has ended. */
  public void inspectionDue(Optional<Instant> next) {
    inspectionDue = next;
  }

  /** The findings of the newest inspection. */
  public Optional<InspectionRun> inspection() {
    return inspection;
  }

  Optional<Instant> inspectionDue() {
    return inspectionDue;
  }

  OptionalDouble restoreSeconds() {
    return restoreSeconds;
  }

  OptionalLong provedRevision() {
    return verdict
        .flatMap(BackupVerdict::proved)
        .map(proof -> OptionalLong.of(proof.revision()))
        .orElse(provedRevision);
  }

  void stored(long sizeBytes) {
    objects.increment();
    bytes.add(sizeBytes);
  }

  public ClusterState state() {
    return currentRole().state;
  }

  /** Why the agent fails, or which agent it waits for; may be empty. */
  public String reason() {
    return currentRole().reason;
  }

  /**
   * How much would be lost if the cluster vanished now: the time since the cluster last had no
   * revision that is not durable. Empty if this agent does not write, or has made nothing durable
   * yet.
   */
  public Optional<Duration> recoveryPoint() {
    return log.at.map(
        at -> {
          Duration age = Duration.between(at, clock.instant());
          return age.isNegative() ? Duration.ZERO : age;
        });
  }

  long capturedRevision() {
    return log.captured;
  }

  /** The lineage that this agent has last begun to write. */
  public Optional<Lineage> lineage() {
    return lineage;
  }

  /** When the durable revision was last known to be the cluster's newest. */
  public Optional<Instant> durableAt() {
    return log.at;
  }

  /** The tasks that failed when they last ran, each with the reason. */
  public Map<ScheduledTask, String> failedTasks() {
    return new TreeMap<>(failedTasks);
  }

  /** Counts the tasks that have succeeded. */
  public long tasksDone() {
    return tasksDone.sum();
  }

  /** Counts the bases, also those that no task has asked for. */
  public long basesStored() {
    return basesStored.sum();
  }

  public long durableRevision() {
    return log.durable;
  }

  long waitingBytes() {
    return log.waitingBytes;
  }

  long takeovers() {
    return takeovers.sum();
  }

  long failures() {
    return failures.sum();
  }

  long objects() {
    return objects.sum();
  }

  long bytes() {
    return bytes.sum();
  }

  TaskFacts task(ScheduledTask task) {
    return tasks.getOrDefault(task, TaskFacts.NONE);
  }
}
