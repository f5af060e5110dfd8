package io.lodestone.operator.restore;

import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.client.ClientOptions;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.access.References;
import io.lodestone.operator.control.BackgroundCalls;
import io.lodestone.operator.control.OperatorContext;
import io.lodestone.operator.control.ResourceReconciler;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePhase;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.operator.job.WorkerJob;
import io.lodestone.restore.keys.KeySelection;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Leads each {@code EtcdRestore} through its phases. A phase is stored in the status before its
 * first step is taken. So all Jobs restore the same point, and a complete restore is never
 * repeated.
 */
public final class RestoreReconciler extends ResourceReconciler<RestoreResource> {
  private final BackgroundCalls<RestorePoint> points = backgroundCalls("PlanningFailed");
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
      case PENDING -> plan(resource);
      case RESTORING -> restore(resource);
      case STARTING -> start(resource);
      case COMPLETED -> release(resource);
    };
  }

  private Duration plan(RestoreResource resource) throws IOException {
    RestorePoints wanted = RestorePoints.of(resource);
    Optional<KeySelection> unused =
        resource.getSpec().keys().map(RestoreAttempt::selection); // fails on a mistyped key
    AccessSettings access = repository(resource);
    RepositorySettings repository =
        access.toRepository(operator.references(resource).secrets().root());
    var reply = points.latest(resource, access, point -> ENDED, () -> wanted.find(repository));
    resource.setReady(
        reply
            .failure()
            .orElseGet(() -> Assessment.no("Planning", "looks for the point in the repository")));
    if (reply.value().isEmpty()) {
      return STEADY.dividedBy(2);
    }
    resource.getStatus().point = reply.value();
    resource.getStatus().phase = RestorePhase.RESTORING;
    return AT_ONCE;
  }

  private Duration restore(RestoreResource resource) throws IOException {
    EtcdRestoreStatus status = resource.getStatus();
    List<WorkerJob> jobs =
        resource.getSpec().volumes().isPresent()
            ? VolumeJobs.of(operator, resource, cluster(resource)).ensure(repository(resource))
            : List.of(ensureJob(resource));
    List<RestoreProgress> reports =
        jobs.stream()
            .map(job -> job.report(RestoreProgress.class).orElseGet(RestoreProgress::new))
            .toList();
    RestoreProgress slowest =
        Collections.min(reports, Comparator.comparingInt(report -> report.percent));
    status.percent = slowest.percent;
    status.reachedRevision = slowest.revision;
    if (reports.stream().allMatch(report -> report.complete)) {
      written(resource, slowest);
      return AT_ONCE;
    }
    resource.setReady(
        jobs.stream()
            .flatMap(job -> job.problem().stream())
            .findFirst()
            .or(() -> reports.stream().flatMap(report -> report.failure.stream()).findFirst())
            .orElseGet(
                () ->
                    Assessment.no(
                        "Restoring",
                        "the Job " + jobs.get(0).name() + " restores " + describe(resource))));
    return SOON;
  }

  private WorkerJob ensureJob(RestoreResource resource) throws IOException {
    AccessSettings repository = repository(resource);
    AccessSettings target = operator.references(resource).cluster(cluster(resource));
    WorkerJob job = WorkerJob.of(operator, resource, RestoreWorker.KIND);
    job.ensure(
        new RestoreTask(
            repository,
            resource.getStatus().point.orElseThrow(),
            Optional.of(target),
            resource.getSpec().keys(),
            Optional.empty()),
        job.pod(RestoreWorker.KIND, List.of(repository, target)),
        List.of());
    return job;
  }

  private static void written(RestoreResource resource, RestoreProgress report) {
    EtcdRestoreStatus status = resource.getStatus();
    status.hashKv = report.hash;
    status.keys = report.keys;
    if (report.hash.isPresent()) {
      status.phase = RestorePhase.STARTING;
    } else if (report.keys.isPresent()) {
      complete(
          resource,
          resource.getSpec().keys().orElseThrow().dryRun()
              ? "a dry run has compared the keys with "
              : "has put back the keys of ");
    } else {
      proved(resource); // such a worker succeeds only once it has compared every member
    }
  }

  private Duration start(RestoreResource resource) throws IOException {
    ClusterResource cluster = cluster(resource);
    VolumeJobs volumes = VolumeJobs.of(operator, resource, cluster);
    MemberPods pods = volumes.volume().pods();
    if (pods.replicas() == 0) {
      if (volumes.growsByItself()) {
        resource.setReady(
            Assessment.no(
                "AwaitingMembers",
                "the first volume is restored; set the store's members above 0"));
      } else {
        pods.scale(operator.client(), volumes.members());
        resource.setReady(Assessment.no("Starting", "the volumes are restored; the members start"));
      }
      return SOON;
    }
    ClientOptions options = operator.references(resource).connection(cluster);
    EtcdRestoreStatus.ExpectedHash expected = resource.getStatus().hashKv.orElseThrow();
    var reply =
        checks.latest(resource, options, check -> ENDED, () -> HashCheck.of(options, expected));
    reply.failure().ifPresent(resource::setReady);
    reply.value().ifPresent(check -> checked(resource, check));
    return SOON;
  }

  private static void checked(RestoreResource resource, HashCheck check) {
    switch (check) {
      case EQUAL -> proved(resource);
      case TOO_LATE ->
          complete(resource, "the members compacted before they could be compared with ");
      case DIFFERENT -> {
        resource.getStatus().phase = RestorePhase.COMPLETED;
        resource.getStatus().hashKvEqual = Optional.of(false);
        resource.setReady(
            Assessment.no(
                "HashDiffers",
                "the members do not hold "
                    + describe(resource)
                    + "; check volumes.dataDir and volumes.format, and restore again into new"
                    + " volumes"));
      }
    }
  }

  private static void proved(RestoreResource resource) {
    resource.getStatus().hashKvEqual = Optional.of(true);
    complete(resource, "every member has the HashKV of ");
  }

  private static void complete(RestoreResource resource, String beforePoint) {
    resource.getStatus().phase = RestorePhase.COMPLETED;
    resource.setReady(Assessment.yes("Completed", beforePoint + describe(resource)));
  }

  private Duration release(RestoreResource resource) {
    resource
        .getSpec()
        .volumes()
        .map(volumes -> IntStream.range(0, volumes.members()).mapToObj(VolumeJobs::suffix))
        .orElseGet(() -> Stream.of(RestoreWorker.KIND))
        .forEach(suffix -> WorkerJob.of(operator, resource, suffix).release());
    return ENDED;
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
