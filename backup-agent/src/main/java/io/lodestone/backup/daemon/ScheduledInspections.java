package io.lodestone.backup.daemon;

import io.lodestone.api.KeyRange;
import io.lodestone.backup.SourceHashPolicy;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.Schedule;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.backup.metrics.ClusterState;
import io.lodestone.client.ClientOptions;
import io.lodestone.inspect.ClusterInspections;
import io.lodestone.inspect.InspectionFinding;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionHistory;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Clock;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects one cluster on its schedule, if it has one.
 *
 * <p>Inspections matter most while the cluster is down, and then no agent may be writing. So unlike
 * other tasks, they run in every state of the agent. They also have a thread of their own, since a
 * base waits for as long as the cluster is down. Only the agent that writes compares the members,
 * because HashKV halts them. Thread-safe.
 */
final class ScheduledInspections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledInspections.class);

  private final ClusterSettings plan;
  private final Supplier<ClientOptions> source;
  private final RepositoryOpener door;
  private final ClusterMetrics metrics;
  private final Schedules schedules;
  private final Clock clock;
  private final TaskExecutor executor;
  private final Runnable compareMembers;

  /** Whether the last inspection found members that differ. */
  private volatile boolean membersDiffered;

  ScheduledInspections(
      ClusterSettings plan,
      Supplier<ClientOptions> source,
      RepositoryOpener door,
      ClusterMetrics metrics,
      Schedules schedules,
      Clock clock,
      Runnable compareMembers) {
    this.compareMembers = compareMembers;
    this.plan = plan;
    this.source = source;
    this.door = door;
    this.metrics = metrics;
    this.schedules = schedules;
    this.clock = clock;
    this.executor = new TaskExecutor(plan.name(), "inspections", metrics, () -> {});
  }

  void start() {
    if (!plan.schedules().containsKey(ScheduledTask.INSPECT)) {
      return;
    }
    recordNextTime();
    schedules.add(
        scheduleGroup(),
        ScheduledTask.INSPECT,
        schedule(),
        clock.instant(),
        () -> executor.submit(ScheduledTask.INSPECT, this::inspect));
  }

  /** Differs from the cluster's name, whose schedules are removed when the agent stops writing. */
  private String scheduleGroup() {
    return plan.name() + " inspections";
  }

  private Schedule schedule() {
    return plan.schedules().get(ScheduledTask.INSPECT);
  }

  private void recordNextTime() {
    metrics.inspectionDue(
        schedule().next(clock.instant(), 1).stream().findFirst().map(OffsetDateTime::toInstant));
  }

  /** Updates the metrics first, so that they are current even if the repository fails. */
  private boolean inspect() throws IOException, InterruptedException {
    InspectionRun own = inspections().run(source.get(), clock);
    InspectionRun run = own.differingMembers().isPresent() ? own : withExcludedMembers(own);
    metrics.inspected(run);
    recordNextTime();
    logProblems(run);
    boolean differ =
        own.entries().stream()
            .anyMatch(entry -> entry.finding().kind() == InspectionFinding.Kind.MEMBERS_DIFFER);
    if (differ || membersDiffered) {
      compareMembers.run();
    }
    membersDiffered = differ;
    Optional<Lineage> lineage = metrics.lineage();
    if (lineage.isPresent() && metrics.state() != ClusterState.STANDBY) {
      store(lineage.get(), run);
    }
    return true;
  }

  /** Adds what the backup's own comparison has found, which works at any size. */
  private InspectionRun withExcludedMembers(InspectionRun run) {
    return metrics.verdict().stream()
        .flatMap(verdict -> verdict.findings().stream())
        .filter(finding -> finding.kind() == BackupVerdict.Kind.MEMBER_EXCLUDED)
        .findFirst()
        .map(finding -> run.withDifferingMember(finding.text(), finding.hint()))
        .orElse(run);
  }

  private ClusterInspections inspections() {
    if (plan.prefix().isPresent()) {
      return ClusterInspections.restrictedTo(
          KeyRange.prefix(plan.prefix().get()), plan.quotaBytes());
    }
    SourceHashPolicy hashes = plan.flush().hashes();
    return hashes.interval().isPresent() && metrics.state() == ClusterState.WRITING
        ? ClusterInspections.withConsistency(plan.quotaBytes(), hashes.maxBytes())
        : ClusterInspections.healthAndAlarms(plan.quotaBytes());
  }

  /** Logs the kinds only, since the findings' texts may name keys. */
  private void logProblems(InspectionRun run) {
    List<String> kinds =
        run.entries().stream()
            .map(InspectionRun.Entry::finding)
            .filter(finding -> finding.verdict() == Verdict.PROBLEM)
            .map(finding -> finding.kind().label())
            .distinct()
            .toList();
    if (!kinds.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("kinds", String.join(",", kinds))
          .addKeyValue(
              "hint",
              "see the findings in the repository's inspection history, or inspect the cluster"
                  + " again")
          .log("an inspection found problems");
    }
  }

  private void store(Lineage lineage, InspectionRun run) throws IOException {
    try (ObjectStore store = door.open()) {
      Repository repository = Repository.open(store, plan.repository().cipher());
      // A record must not bring back a lineage that somebody has deleted.
      if (repository.lineages().contains(lineage)) {
        new InspectionHistory(repository).add(lineage, run);
      }
    }
  }

  /** Interrupts a running inspection, which may be waiting for a cluster that is down. */
  @Override
  public void close() {
    try (executor) {
      if (plan.schedules().containsKey(ScheduledTask.INSPECT)) {
        schedules.remove(scheduleGroup());
      }
      executor.interrupt();
    }
  }
}
