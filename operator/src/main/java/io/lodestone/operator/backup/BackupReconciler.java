package io.lodestone.operator.backup;

import com.google.common.base.CaseFormat;
import io.fabric8.kubernetes.api.model.Condition;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.daemon.BackupSupervisor;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.backup.metrics.ClusterState;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.access.References;
import io.lodestone.operator.control.BackgroundCalls;
import io.lodestone.operator.control.OperatorContext;
import io.lodestone.operator.control.ResourceReconciler;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdBackupSpec;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.crd.EtcdClusterSpec;
import io.lodestone.operator.crd.ResourceStatus;
import io.lodestone.operator.repair.RemovedRepair;
import io.lodestone.operator.repair.RepairUpdater;
import io.lodestone.operator.restore.RestoreForecast;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps one backup running for each {@code EtcdBackup}. Only the deletion of the resource stops a
 * backup: if its spec, its Secrets or its cluster become unusable, it goes on as before.
 *
 * <p>Every operator runs every backup. They take turns as agents do, by a lease in the cluster that
 * is backed up, and the one that writes reports the status.
 */
public final class BackupReconciler extends ResourceReconciler<BackupResource> {
  private static final String ACCEPTED = "Accepted";

  private static final String JOBS = "JobsCanStart";

  /** After this, the status of a silent writer is outdated. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final int MOST_WARNINGS = 20;
  private static final Duration HISTORY_AGE = Duration.ofMinutes(10);

  /** How often a backup that stores nothing is checked for a rollback, and its keys are tried. */
  private static final Duration STALLED_VERDICT_AGE = Duration.ofMinutes(1);

  private final BackupSupervisor supervisor;
  private final BackupRequests requests;
  private final Map<String, RunningBackup> running = new ConcurrentHashMap<>();
  private final BackgroundCalls<StoredHistory> histories = backgroundCalls(Assessment.RETRYING);
  private final BackgroundCalls<StoredVerdict> verdicts = backgroundCalls(Assessment.RETRYING);
  private final RestoreForecast forecast =
      new RestoreForecast(
          operator, backgroundCalls(Assessment.RETRYING), backgroundCalls(Assessment.RETRYING));

  private record RunningBackup(
      BackupSection section, ClusterSettings settings, ClusterMetrics state) {}

  public BackupReconciler(OperatorContext operator, BackupSupervisor supervisor) {
    super(operator);
    this.supervisor = supervisor;
    this.requests = new BackupRequests(supervisor, backgroundCalls(Assessment.RETRYING));
  }

  @Override
  protected Duration step(BackupResource resource) throws IOException, InterruptedException {
    Assessment accepted = configure(resource);
    resource.setCondition(ACCEPTED, accepted);
    resource.setCondition(JOBS, operator.pods().secrets().checkIn(operator.references(resource)));
    reconcileStatefulSet(resource);
    RunningBackup backup = running.get(resource.key());
    if (backup != null && backup.state().state() == ClusterState.WRITING) {
      return showWriting(resource, backup) && accepted.holds() ? STEADY : SOON;
    }
    if (isReportedByAnother(resource.getStatus())) {
      return STEADY.dividedBy(3);
    }
    resource.getStatus().secondsBehind = Optional.empty();
    if (backup != null) {
      showNotWriting(resource, backup);
    }
    resource.setReady(backup == null ? accepted : notWriting(backup.state()));
    return SOON;
  }

  /** Forecasts a restore, and updates the repair container, if the cluster is a StatefulSet. */
  private void reconcileStatefulSet(BackupResource resource) throws IOException {
    References references = operator.references(resource);
    Optional<ClusterResource> cluster =
        references.find(ClusterResource.class, resource.getSpec().cluster());
    Optional<MemberPods> pods;
    try {
      pods = cluster.flatMap(references::memberPods);
    } catch (LodestoneException e) {
      resource.setCondition(RestoreForecast.CONDITION, Assessment.failure("InvalidSpec", e));
      return;
    }
    if (pods.isEmpty()) {
      resource.removeCondition(RestoreForecast.CONDITION);
      resource.removeCondition(RepairUpdater.CONDITION);
      return;
    }
    forecast
        .assess(resource, references, cluster.orElseThrow(), pods.get())
        .ifPresent(found -> resource.setCondition(RestoreForecast.CONDITION, found));
    new RepairUpdater(operator.client(), cluster.orElseThrow(), pods.get())
        .update(resource)
        .or(() -> RemovedRepair.find(resource, pods.get().set()))
        .ifPresentOrElse(
            found -> resource.setCondition(RepairUpdater.CONDITION, found),
            () -> resource.removeCondition(RepairUpdater.CONDITION));
  }

  private Assessment configure(BackupResource resource) throws IOException, InterruptedException {
    try {
      BackupSection section = BackupSection.of(resource.getSpec(), operator.references(resource));
      RunningBackup before = running.get(resource.key());
      if (before == null || !before.section().equals(section)) {
        ClusterSettings settings = section.settings().read(resource.key());
        requests.forget(resource.key());
        running.put(resource.key(), new RunningBackup(section, settings, supervisor.put(settings)));
      }
      return Assessment.yes("InEffect", "the spec is in effect");
    } catch (LodestoneException e) {
      return Assessment.failure("InvalidSpec", e);
    }
  }

  private boolean isReportedByAnother(EtcdBackupStatus status) {
    return !status.writer.equals(Optional.of(operator.identity()))
        && isObservedWithin(status, PATIENCE);
  }

  private static boolean isObservedWithin(EtcdBackupStatus status, Duration age) {
    return status
        .observedTime
        .filter(time -> Instant.parse(time).plus(age).isAfter(Instant.now()))
        .isPresent();
  }

  private static Assessment notWriting(ClusterMetrics state) {
    return switch (state.state()) {
      case STARTING, WRITING ->
          Assessment.no("Starting", "connecting to the cluster and the repository");
      case STANDBY ->
          Assessment.no("Standby", "waiting for another writer to stop: " + state.reason());
      case FAILING -> Assessment.no("Failing", state.reason());
    };
  }

  /** Returns whether the backup has stored something since it began to write. */
  private boolean showWriting(BackupResource resource, RunningBackup backup) {
    EtcdBackupStatus status = resource.getStatus();
    ClusterMetrics state = backup.state();
    Optional<Instant> durableAt = state.durableAt();
    long revision = state.durableRevision();
    BackupHints hints = hints(resource);
    Optional<BackupVerdict.Finding> delay =
        durableAt.flatMap(
            at -> ClusterValues.limits(backup.settings()).judgeDelay(at, Instant.now()));
    Optional<BackupVerdict> verdict = verdict(resource, backup, delay.isPresent());
    Assessment ready =
        durableAt.isEmpty()
            ? Assessment.no("Starting", "storing its first changes, or a base")
            : problem(hints, state, verdict)
                .or(() -> delay.map(found -> late(resource, found, durableAt.get())))
                .orElse(Assessment.yes("Writing", "storing every change"));
    boolean due =
        status.durableRevision.isEmpty()
            || !isObservedWithin(status, STEADY.dividedBy(2))
            || isReportedByAnother(status)
            || resource
                .condition(ResourceStatus.READY)
                .filter(old -> old.getReason().equals(ready.reason()))
                .isEmpty();
    resource.setReady(ready);
    resource.setCondition(EtcdBackupStatus.TASKS, tasks(state));
    verdict.ifPresent(
        known -> resource.setCondition(EtcdBackupStatus.RESTORABLE, restorable(hints, known)));
    if (due) {
      status.writer = Optional.of(operator.identity());
      status.observedTime = Optional.of(ResourceStatus.time(Instant.now()));
      status.secondsBehind =
          state.recoveryPoint().map(age -> Math.round(age.toMillis() / 100.0) / 10.0);
    }
    if (durableAt.isEmpty() || revision == 0) {
      return false;
    }
    Lineage lineage = state.lineage().orElseThrow();
    if (due) {
      status.lineage = Optional.of(lineage.toString());
      status.durableRevision = Optional.of(revision);
      status.durableTime = durableAt.map(ResourceStatus::time);
      status.restorableTo = durableAt.map(time -> EtcdBackupStatus.Point.of(revision, time));
    }
    // If the repository fails, the backup says so itself.
    histories
        .latest(
            resource,
            List.of(
                backup.section(),
                lineage,
                state.tasksDone(),
                state.basesStored(),
                status.lastRequest),
            history -> HISTORY_AGE,
            () -> StoredHistory.read(backup.settings().repository(), lineage))
        .value()
        .ifPresent(
            history -> {
              history.showIn(status);
              status.warnings =
                  Stream.concat(
                          verdict.or(state::verdict).stream()
                              .flatMap(known -> warnings(hints, known)),
                          history.incidents().stream()
                              .map(
                                  one ->
                                      one.text()
                                          + "; "
                                          + hints.complete(
                                              one.hint(), one.remedies(), lineage.toString())))
                      .limit(MOST_WARNINGS)
                      .toList();
              if (history.proof().isEmpty()) {
                requests.drillOnce(backup.settings(), lineage);
              }
            });
    Optional<EtcdBackupSpec.Request> served = status.lastRequest;
    requests.serve(resource, backup.settings().repository());
    if (!status.lastRequest.equals(served)
        && status.lastRequest.filter(BackupRequests::accepts).isPresent()) {
      state.forgetLastStored();
    }
    return true;
  }

  /** Empty until the repository has been read, unless the agent itself knows of a problem. */
  private Optional<BackupVerdict> verdict(
      BackupResource resource, RunningBackup backup, boolean stalled) {
    ClusterMetrics state = backup.state();
    EtcdBackupStatus status = resource.getStatus();
    // A lineage that the agent is only beginning has nothing to judge yet.
    Optional<Lineage> lineage =
        state
            .verdict()
            .map(BackupVerdict::lineage)
            .or(() -> status.lineage.filter(any -> stalled).flatMap(Lineage::parse));
    return lineage
        .flatMap(
            judged ->
                verdicts
                    .latest(
                        resource,
                        List.of(backup.section(), judged, stalled, status.lastRequest),
                        any -> stalled ? STALLED_VERDICT_AGE : HISTORY_AGE,
                        () -> StoredVerdict.read(backup.settings(), judged, state.lastStored()))
                    .value())
        .map(stored -> stored.judged(state.verdict(), state.durableAt(), Instant.now()))
        .or(() -> state.verdict().filter(known -> known.problem().isPresent()));
  }

  private BackupHints hints(BackupResource resource) {
    return new BackupHints(
        resource,
        operator
            .references(resource)
            .find(ClusterResource.class, resource.getSpec().cluster())
            .flatMap(cluster -> cluster.getSpec().statefulSet())
            .map(EtcdClusterSpec.StatefulSetMembers::name));
  }

  /** While an agent fails, the status must not promise what was lost or cannot be read. */
  private void showNotWriting(BackupResource resource, RunningBackup backup) {
    if (backup.state().state() == ClusterState.STANDBY) {
      return;
    }
    verdict(resource, backup, backup.state().state() == ClusterState.FAILING)
        .ifPresent(
            verdict -> {
              resource.setCondition(
                  EtcdBackupStatus.RESTORABLE, restorable(hints(resource), verdict));
              if (verdict.problem().filter(found -> !found.kind().isAboutAge()).isPresent()) {
                resource.getStatus().restorableTo =
                    verdict
                        .restorable()
                        .map(point -> EtcdBackupStatus.Point.of(point.revision(), point.at()));
              }
            });
  }

  /** A delay is left to the condition Ready. */
  private static Stream<String> warnings(BackupHints hints, BackupVerdict verdict) {
    return verdict.findings().stream()
        .filter(found -> !found.kind().isProblem() && found.kind() != BackupVerdict.Kind.DELAYED)
        .map(found -> describe(hints, found, verdict));
  }

  private static String describe(
      BackupHints hints, BackupVerdict.Finding found, BackupVerdict verdict) {
    return found.text()
        + "; "
        + hints.complete(found.hint(), found.remedies(), verdict.lineage().toString());
  }

  private static Optional<Assessment> problem(
      BackupHints hints, ClusterMetrics state, Optional<BackupVerdict> verdict) {
    return verdict
        .map(known -> restorable(hints, known))
        .filter(restorable -> !restorable.holds())
        .or(() -> state.problem().map(text -> Assessment.no("NotChecked", text)));
  }

  /** Ignores ages, since a backup that has stopped can still be restored. */
  private static Assessment restorable(BackupHints hints, BackupVerdict verdict) {
    return verdict.findings().stream()
        .filter(found -> !found.kind().isAboutAge())
        .findFirst()
        .map(
            found -> {
              String reason =
                  CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, found.kind().name());
              String message = describe(hints, found, verdict);
              return found.kind().isProblem()
                  ? Assessment.no(reason, message)
                  : Assessment.yes(reason, message);
            })
        .orElse(Assessment.yes("Intact", "no object is known to be damaged or missing"));
  }

  private Assessment late(BackupResource resource, BackupVerdict.Finding delay, Instant durableAt) {
    String cause =
        operator
            .references(resource)
            .find(ClusterResource.class, resource.getSpec().cluster())
            .flatMap(cluster -> cluster.condition(ResourceStatus.READY))
            .filter(ready -> !ready.getStatus().equals("True"))
            .map(Condition::getMessage)
            .orElse("a base is in progress, or the repository is slow or not responding");
    return Assessment.no(
        delay.kind().isProblem() ? "Stopped" : EtcdBackupStatus.BEHIND,
        "nothing has been stored since " + ResourceStatus.time(durableAt) + ": " + cause);
  }

  private static Assessment tasks(ClusterMetrics state) {
    String failures =
        state.failedTasks().entrySet().stream()
            .map(task -> task.getKey().label() + ": " + task.getValue())
            .collect(Collectors.joining("; "));
    return failures.isEmpty()
        ? Assessment.yes("NoTaskFailed", "no scheduled task has failed")
        : Assessment.no("TaskFailed", failures);
  }

  @Override
  protected void forget(BackupResource resource) throws InterruptedException {
    running.remove(resource.key());
    requests.forget(resource.key());
    supervisor.remove(resource.key());
  }
}
