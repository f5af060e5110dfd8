package io.lodestone.operator.restore;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Pod;
import io.lodestone.api.Harm;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.client.ClientOptions;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.access.PodProblems;
import io.lodestone.operator.access.References;
import io.lodestone.operator.access.StartScript;
import io.lodestone.operator.control.BackgroundCalls;
import io.lodestone.operator.control.OperatorContext;
import io.lodestone.operator.control.ResourceReconciler;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreSpec.ReplacePolicy;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePhase;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.operator.job.WorkerJob;
import io.lodestone.operator.repair.RepairUpdater;
import io.lodestone.restore.keys.KeySelection;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Leads each {@code EtcdRestore} through its phases. The point is stored in the status before a Job
 * is started, and the result before the Jobs are let go. So all Jobs restore the same point, and a
 * complete restore is never repeated.
 */
public final class RestoreReconciler extends ResourceReconciler<RestoreResource> {
  /** A dry run has a Job of its own, so that its report is never taken for the real run's. */
  private static final String DRY_RUN = "dry-run";

  /** The reason of the condition in which the Jobs' shortfalls outlast the Jobs. */
  private static final String DATA_LEFT_OUT = "DataLeftOut";

  private final BackgroundCalls<RestorePoints.Found> points = backgroundCalls(Assessment.RETRYING);
  private final BackgroundCalls<BackupComparison> backups = backgroundCalls(Assessment.RETRYING);
  private final BackgroundCalls<QuorumCheck> quorums = backgroundCalls("MembersUnreachable");
  private final BackgroundCalls<HashCheck> checks = backgroundCalls("Starting");

  public RestoreReconciler(OperatorContext operator) {
    super(operator);
  }

  @Override
  protected Duration step(RestoreResource resource) throws IOException {
    if (resource.isMarkedForDeletion()) {
      return ENDED;
    }
    return switch (resource.getStatus().phase) {
      case PENDING -> pending(resource);
      case RESTORING -> restore(resource);
      case STARTING -> start(resource);
      case COMPLETED -> isDryRunToBeApplied(resource) ? applyDryRun(resource) : release(resource);
      case FAILED -> cancel(resource);
    };
  }

  private Duration pending(RestoreResource resource) throws IOException {
    EtcdRestoreStatus status = resource.getStatus();
    boolean justConfirmed = status.dryRun.orElse(false) && !resource.getSpec().planOnly();
    if (status.point.isEmpty() || justConfirmed) {
      return plan(resource);
    }
    if (resource.getSpec().volumes().isPresent() && status.stopsMembers.isEmpty()) {
      VolumeJobs volumes = VolumeJobs.of(operator, resource, cluster(resource));
      new MemberStop(volumes).warnOfManager();
      volumes.requirePossible(repository(resource));
      if (!compareWithBackup(resource, volumes)) {
        return SOON;
      }
      if (volumes.replaces()) {
        return takeOver(resource, volumes);
      }
    }
    return restore(resource);
  }

  /**
   * Returns whether the backup's members and users suit the pods. If not yet, the status says why.
   */
  private boolean compareWithBackup(RestoreResource resource, VolumeJobs volumes)
      throws IOException {
    AccessSettings access = repository(resource);
    RepositorySettings repository =
        access.toRepository(operator.references(resource).secrets().root());
    RestorePoint point = resource.getStatus().point.orElseThrow();
    LoginCheck logins = volumes.logins();
    var reply =
        backups.latest(
            resource,
            List.of(access, point, logins),
            found -> ENDED,
            () ->
                BackupComparison.read(
                    repository, point, logins, volumes.spec().resetRootPassword()));
    if (reply.value().isEmpty()) {
      resource.setReady(
          reply
              .failure()
              .orElse(Assessment.no("Planning", "reading the backup's members and users")));
      return false;
    }
    BackupComparison backup = reply.value().get();
    volumes.checks().requireMatch(backup.members());
    resource.setCondition(LoginCheck.CONDITION, backup.lockout().orElse(backup.login()));
    for (Harm harm : backup.harms()) {
      if (!volumes.spec().accept().contains(harm.kind().label())) {
        resource.getStatus().phase = RestorePhase.FAILED;
        resource.setReady(
            Assessment.no(
                EtcdRestoreStatus.AUTHENTICATION_IS_LOST,
                harm.description()
                    + "; "
                    + harm.alternative()
                    + ", or create the restore again with volumes.accept: ["
                    + harm.kind().label()
                    + "]"));
        return false;
      }
    }
    backup.lockout().ifPresent(resource::setReady);
    return backup.lockout().isEmpty();
  }

  /**
   * Decides once whether the members may be stopped. A restore that went on waiting for a loss
   * would some day answer a short outage with an old point.
   */
  private Duration takeOver(RestoreResource resource, VolumeJobs volumes) throws IOException {
    EtcdRestoreStatus status = resource.getStatus();
    ClusterResource cluster = volumes.checks().cluster();
    MemberPods pods = volumes.volume().pods();
    if (volumes.spec().replace().orElseThrow() == ReplacePolicy.IF_LOST && pods.replicas() > 0) {
      ClientOptions options = operator.references(resource).connection(cluster);
      // An answer from before the user has corrected the StatefulSet may be very old.
      List<Object> input =
          List.of(options, pods.set().getMetadata().getGeneration(), resource.getSpec());
      var reply = quorums.latest(resource, input, check -> SOON, () -> QuorumCheck.of(options));
      if (reply.value().isEmpty()) {
        resource.setReady(
            reply
                .failure()
                .orElse(Assessment.no("Planning", "checking whether the members have a quorum")));
        return SOON;
      }
      QuorumCheck check = reply.value().get();
      if (check.serves(status.point.orElseThrow().revision())) {
        status.phase = RestorePhase.FAILED;
        resource.setReady(
            Assessment.no(
                "ClusterHasQuorum",
                "the cluster has a quorum, at revision "
                    + check.revision().orElseThrow()
                    + "; nothing was changed. To roll it back to "
                    + describe(resource)
                    + ", create a restore with volumes.replace: always"));
        return AT_ONCE;
      }
      if (resource.getSpec().repository().isPresent()) {
        resource.setCondition(EtcdRestoreStatus.MEMBERS_ARE_EMPTY, check.assessEmptiness());
      }
      check.requireConclusive(pods, pods.pods(operator.client()));
      Optional<MemberAhead> ahead = MemberAhead.among(check.revisions(), volumes);
      if (ahead.isPresent()) {
        ahead.get().refuse(resource);
        return AT_ONCE;
      }
    }
    if (resource.getSpec().planOnly()) {
      resource.setReady(
          Assessment.no(
              EtcdRestoreStatus.PLANNED,
              "nothing was changed; set planOnly to false to restore " + describe(resource)));
      return STEADY;
    }
    status.stopsMembers = Optional.of(true);
    status.oldData = Optional.of(volumes.oldData().toString());
    resource.setReady(Assessment.no("Stopping", "stopping the members for " + describe(resource)));
    return AT_ONCE;
  }

  private Duration plan(RestoreResource resource) throws IOException {
    RestorePoints wanted = RestorePoints.of(resource);
    Optional<KeySelection> unused =
        resource.getSpec().keys().map(RestoreAttempt::selection); // fails on a mistyped key
    AccessSettings access = repository(resource);
    RepositorySettings repository =
        access.toRepository(operator.references(resource).secrets().root());
    boolean mayBeCopy = mayBeCopy(resource);
    var reply =
        points.latest(
            resource,
            List.of(access, wanted),
            point -> ENDED,
            () -> mayBeCopy ? wanted.findAndWatch(repository) : wanted.find(repository));
    resource.setReady(
        reply
            .failure()
            .orElseGet(() -> Assessment.no("Planning", "looking for the point in the repository")));
    if (reply.value().isEmpty()) {
      return STEADY.dividedBy(2);
    }
    RestorePoints.Found found = reply.value().get();
    if (resource.getStatus().point.isEmpty() || !found.warnings().isEmpty()) {
      resource.setCondition("PointIsPlain", found.certainty());
    }
    resource.getStatus().point = Optional.of(found.point());
    resource.getStatus().dryRun = Optional.of(true).filter(any -> resource.getSpec().planOnly());
    found.holders().ifPresent(holders -> holders.showIn(resource));
    found
        .original()
        .ifPresent(original -> resource.setCondition(EtcdRestoreStatus.ORIGINAL_IS_GONE, original));
    return AT_ONCE;
  }

  /** Whether volumes are restored for a cluster that has no backup of its own yet. */
  private boolean mayBeCopy(RestoreResource resource) {
    EtcdRestoreSpec spec = resource.getSpec();
    return spec.volumes().isPresent()
        && spec.repository().isPresent()
        && operator
            .client()
            .resources(BackupResource.class)
            .inNamespace(resource.namespace())
            .list()
            .getItems()
            .stream()
            .noneMatch(backup -> backup.getSpec().cluster().equals(spec.cluster()));
  }

  private static boolean isDryRun(RestoreResource resource) {
    return resource.getSpec().keys().filter(EtcdRestoreSpec.IntoKeys::dryRun).isPresent();
  }

  private static boolean isDryRunToBeApplied(RestoreResource resource) {
    return resource.getStatus().dryRun.orElse(false) && !isDryRun(resource);
  }

  /** Keeps the point, so that what is restored is what the dry run has shown. */
  private static Duration applyDryRun(RestoreResource resource) {
    EtcdRestoreStatus status = resource.getStatus();
    status.phase = RestorePhase.PENDING;
    status.percent = 0;
    status.dryRun = Optional.empty();
    status.keys = Optional.empty();
    status.keyNames = Optional.empty();
    resource.setReady(Assessment.no("Restoring", "restoring the keys of " + describe(resource)));
    return AT_ONCE;
  }

  private Duration restore(RestoreResource resource) throws IOException {
    return resource.getSpec().volumes().isPresent()
        ? restoreVolumes(resource)
        : follow(resource, List.of(ensureJob(resource)));
  }

  /**
   * Reads the members before the Jobs. So members that another operator has started on complete
   * volumes are never seen beside a Job that is still at work.
   */
  private Duration restoreVolumes(RestoreResource resource) throws IOException {
    VolumeJobs volumes = VolumeJobs.of(operator, resource, cluster(resource));
    MemberStop stop = new MemberStop(volumes);
    stop.warnOfManager();
    SortedMap<Integer, WorkerJob> byOrdinal = volumes.find();
    List<WorkerJob> jobs = List.copyOf(byOrdinal.values());
    List<RestoreProgress> reports = reports(jobs);
    if (jobs.stream().allMatch(WorkerJob::exists)
        && reports.stream().allMatch(report -> report.complete)) {
      return follow(resource, jobs);
    }
    if (stop.isUndone()) {
      stop.giveUp(reports);
      return AT_ONCE;
    }
    Optional<MemberAhead> ahead =
        MemberAhead.among(oldRevisions(byOrdinal.keySet(), reports), volumes);
    if (ahead.isPresent() && resource.getStatus().swapGeneration.isEmpty()) {
      ahead.get().refuse(resource);
      return AT_ONCE;
    }
    volumes.ensure(byOrdinal, repository(resource), stop);
    Duration pause = follow(resource, jobs);
    return stop.permitSwap(reports) ? AT_ONCE : pause;
  }

  private static Map<Integer, Long> oldRevisions(
      Collection<Integer> ordinals, List<RestoreProgress> reports) {
    Map<Integer, Long> revisions = new HashMap<>();
    Iterator<RestoreProgress> each = reports.iterator();
    for (int ordinal : ordinals) {
      each.next().oldRevision.ifPresent(revision -> revisions.put(ordinal, revision));
    }
    return revisions;
  }

  private static List<RestoreProgress> reports(List<WorkerJob> jobs) {
    return jobs.stream()
        .map(job -> job.report(RestoreProgress.class).orElseGet(RestoreProgress::new))
        .toList();
  }

  /** Shows what the Jobs report, and enters the next phase once they have ended. */
  private static Duration follow(RestoreResource resource, List<WorkerJob> jobs) {
    EtcdRestoreStatus status = resource.getStatus();
    List<RestoreProgress> reports = reports(jobs);
    HolderReport.show(resource, reports);
    RestoreProgress slowest =
        Collections.min(reports, Comparator.comparingInt(report -> report.percent));
    status.percent = slowest.percent;
    status.oldData = reports.get(0).oldData.or(() -> status.oldData);
    status.reachedRevision = slowest.revision;
    if (reports.stream().allMatch(report -> report.complete)) {
      written(resource, slowest);
      return AT_ONCE;
    }
    if (slowest.hopeless) {
      status.phase = RestorePhase.FAILED;
      resource.setReady(withSequel(slowest, "correct that in a new restore"));
      return AT_ONCE;
    }
    status.phase =
        reports.stream().anyMatch(report -> waitsForTarget(resource, report))
            ? RestorePhase.PENDING
            : RestorePhase.RESTORING;
    resource.setReady(
        jobs.stream()
            .flatMap(job -> job.problem().stream())
            .findFirst()
            .or(() -> reports.stream().flatMap(report -> failure(report).stream()).findFirst())
            .orElseGet(
                () ->
                    Assessment.no(
                        "Restoring",
                        "the Job " + jobs.get(0).name() + " is restoring " + describe(resource))));
    return SOON;
  }

  private static boolean waitsForTarget(RestoreResource resource, RestoreProgress report) {
    return report.refusesVolume()
        || (report.failure.isPresent()
            && report.claimed.isEmpty()
            && resource.getSpec().keys().isEmpty());
  }

  private static Optional<Assessment> failure(RestoreProgress report) {
    return report.failure.map(
        cause ->
            report.refusesVolume()
                ? cause
                : withSequel(report, "the Job keeps retrying until you delete this restore"));
  }

  private static Assessment withSequel(RestoreProgress report, String sequel) {
    Assessment cause = report.failure.orElseThrow();
    boolean retried = cause.reason().equals(RestoreWorker.FAILED) && !report.hopeless;
    return Assessment.no(
        retried ? Assessment.RETRYING : cause.reason(), cause.message() + "; " + sequel);
  }

  private WorkerJob ensureJob(RestoreResource resource) throws IOException {
    AccessSettings repository = repository(resource);
    AccessSettings target = operator.references(resource).cluster(cluster(resource));
    WorkerJob job =
        WorkerJob.of(operator, resource, isDryRun(resource) ? DRY_RUN : RestoreWorker.KIND);
    job.ensure(
        new RestoreTask(
            repository,
            resource.getStatus().point.orElseThrow(),
            Optional.of(target),
            resource.getSpec().keys(),
            Optional.empty(),
            RestoreTask.Search.of(RestorePoints.asked(resource)),
            resource.getSpec().accept()),
        job.pod(RestoreWorker.KIND, List.of(repository, target)),
        List.of());
    return job;
  }

  private static void written(RestoreResource resource, RestoreProgress report) {
    EtcdRestoreStatus status = resource.getStatus();
    status.hashKv = report.hash;
    status.keys = report.keys;
    status.keyNames = report.keyNames;
    if (report.hash.isPresent()) {
      if (!report.shortfalls.isEmpty()) {
        resource.setCondition(
            "HasAllData", Assessment.no(DATA_LEFT_OUT, String.join(". Also, ", report.shortfalls)));
      }
      status.phase = RestorePhase.STARTING;
      status.stopsMembers = status.stopsMembers.map(any -> false);
    } else if (report.keys.isPresent()) {
      status.dryRun = Optional.of(isDryRun(resource));
      status.point = report.keysPoint.or(() -> status.point);
      complete(
          resource,
          isDryRun(resource) ? "a dry run compared the keys with " : "restored the keys of ");
      if (!report.shortfalls.isEmpty()) {
        resource.setReady(
            Assessment.no(
                EtcdRestoreStatus.INCOMPLETE, String.join(". Also, ", report.shortfalls)));
      }
    } else {
      proved(resource); // such a worker succeeds only once it has compared every member
    }
  }

  private Duration start(RestoreResource resource) throws IOException {
    ClusterResource cluster = cluster(resource);
    VolumeJobs volumes = VolumeJobs.of(operator, resource, cluster);
    MemberPods pods = volumes.volume().pods();
    if (pods.replicas() == 0) {
      if (volumes.growsByItself() && pods.spec().members().orElseThrow() > 0) {
        resource.setReady(
            Assessment.no("Starting", "the first volume is restored; its member is starting"));
      } else if (volumes.growsByItself()) {
        resource.setReady(
            Assessment.no(
                "AwaitingMembers",
                "the first volume is restored; set the store's members above 0"));
      } else if (resource.getStatus().scaledTo.orElse(0) > 0) {
        resource.setReady(
            Assessment.no(
                "MembersStopped",
                "the volumes are restored, but something else has scaled the StatefulSet "
                    + pods.spec().name()
                    + " back to 0; set its replicas to "
                    + volumes.members()
                    + ", also in what manages it"));
      } else {
        new RepairUpdater(operator.client(), cluster, pods).updateWhileStopped();
        MemberPods updated = operator.references(resource).memberPods(cluster).orElseThrow();
        // The release may have been upgraded since the first check.
        new StartScript(updated).requireSafeFullRestart(volumes.members());
        updated.scale(operator.client(), volumes.members());
        resource.getStatus().scaledTo = Optional.of(volumes.members());
        resource.setReady(
            Assessment.no("Starting", "the volumes are restored; the members are starting"));
      }
      return SOON;
    }
    ClientOptions options = operator.references(resource).connection(cluster);
    EtcdRestoreStatus.ExpectedHash expected = resource.getStatus().hashKv.orElseThrow();
    List<String> unready = List.of();
    if (!volumes.growsByItself()) {
      pods.releaseReplicas(operator.client());
      unready = pods.unreadyAmong(pods.pods(operator.client()));
    }
    // The first answer may precede a compaction, but it may also come from a script's trial start.
    var reply =
        checks.latest(
            resource,
            List.of(options, unready.isEmpty()),
            check -> ENDED,
            () -> HashCheck.of(options, expected));
    reply.failure().ifPresent(failure -> resource.setReady(podProblem(pods).orElse(failure)));
    if (reply.value().isPresent()) {
      checked(resource, reply.value().get(), pods, unready);
    }
    return SOON;
  }

  /** Why the members do not answer, if Kubernetes knows it. */
  private Optional<Assessment> podProblem(MemberPods members) {
    List<Pod> pods = members.pods(operator.client());
    return PodProblems.first(pods)
        .map(
            problem ->
                Assessment.no(
                    "MembersNotRunning",
                    problem
                        + "; see kubectl describe and kubectl logs. If the member cannot read its data,"
                        + " restore again with its user in volumes.runAsUser"))
        .or(() -> members.missingAmong(pods).map(text -> Assessment.no("Starting", text)));
  }

  private void checked(
      RestoreResource resource, HashCheck check, MemberPods pods, List<String> unready) {
    EtcdRestoreStatus status = resource.getStatus();
    if (check != HashCheck.TOO_LATE) {
      status.hashKvEqual = Optional.of(check == HashCheck.EQUAL);
    }
    if (check == HashCheck.DIFFERENT) {
      status.phase = RestorePhase.FAILED;
      resource.setReady(
          Assessment.no(
              "HashDiffers",
              "the members do not hold "
                  + describe(resource)
                  + "; see in their logs whether a start script has replaced the data, check"
                  + " volumes.dataDir and volumes.format, and restore again"));
    } else if (!unready.isEmpty()) {
      resource.setReady(
          podProblem(pods)
              .orElse(
                  Assessment.no(
                      "Starting",
                      "the members respond; waiting for the readiness probe of "
                          + String.join(", ", unready))));
    } else {
      completeVolumes(resource);
    }
  }

  /** A restore that has left something undone or unproved ends without becoming ready. */
  private static void completeVolumes(RestoreResource resource) {
    EtcdRestoreStatus status = resource.getStatus();
    Optional<String> shortfall =
        status.conditions.stream()
            .filter(
                one ->
                    List.of(DATA_LEFT_OUT, VolumeChecks.QUOTA_EXCEEDED).contains(one.getReason()))
            .map(Condition::getMessage)
            .findFirst()
            .or(
                () ->
                    Optional.of(
                            "the members compacted before they could be compared with "
                                + describe(resource)
                                + "; compare them with each other")
                        .filter(any -> status.hashKvEqual.isEmpty()));
    if (shortfall.isEmpty()) {
      proved(resource);
      return;
    }
    status.phase = RestorePhase.COMPLETED;
    resource.setReady(Assessment.no(EtcdRestoreStatus.INCOMPLETE, shortfall.get()));
  }

  private static void proved(RestoreResource resource) {
    resource.getStatus().hashKvEqual = Optional.of(true);
    complete(resource, "every member has the HashKV of ");
  }

  private static void complete(RestoreResource resource, String beforePoint) {
    resource.getStatus().phase = RestorePhase.COMPLETED;
    resource.setReady(Assessment.yes("Completed", beforePoint + describe(resource)));
  }

  private Duration cancel(RestoreResource resource) {
    jobs(resource).forEach(WorkerJob::cancel);
    return release(resource);
  }

  private Duration release(RestoreResource resource) {
    jobs(resource).forEach(WorkerJob::release);
    return ENDED;
  }

  /** Looks up every Job that the restore may have. */
  private Stream<WorkerJob> jobs(RestoreResource resource) {
    return resource
        .getSpec()
        .volumes()
        .map(volumes -> IntStream.range(0, MemberPods.MAX_MEMBERS).mapToObj(VolumeJobs::suffix))
        .orElseGet(() -> Stream.of(DRY_RUN, RestoreWorker.KIND))
        .map(suffix -> WorkerJob.of(operator, resource, suffix));
  }

  private ClusterResource cluster(RestoreResource resource) {
    return operator
        .references(resource)
        .require(ClusterResource.class, resource.getSpec().cluster());
  }

  private AccessSettings repository(RestoreResource resource) throws IOException {
    References references = operator.references(resource);
    EtcdRestoreSpec spec = resource.getSpec();
    return references.repository(
        spec.repository()
            .orElseGet(
                () ->
                    references
                        .require(BackupResource.class, spec.backup().orElseThrow())
                        .getSpec()
                        .repository()));
  }

  private static String describe(RestoreResource resource) {
    RestorePoint point = resource.getStatus().point.orElseThrow();
    return "revision " + point.revision() + " of " + point.lineage();
  }
}
