package io.lodestone.operator.restore;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.DataVolume;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.control.OperatorContext;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreSpec.DataFormat;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.operator.job.WorkerJob;
import io.lodestone.restore.RevisionBump;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Starts one Job for each volume of a StatefulSet that is restored. Confined to one reconciliation.
 */
record VolumeJobs(OperatorContext operator, RestoreResource resource, VolumeChecks checks) {

  static VolumeJobs of(
      OperatorContext operator, RestoreResource resource, ClusterResource cluster) {
    EtcdRestoreSpec.IntoVolumes spec = resource.getSpec().volumes().orElseThrow();
    MemberPods pods =
        operator
            .references(resource)
            .memberPods(cluster)
            .orElseThrow(
                () ->
                    new InvalidConfigException(
                        "the EtcdCluster " + cluster.name() + " has no statefulSet",
                        "only a StatefulSet's volumes can be restored"));
    DataVolume volume = DataVolume.of(pods, spec.dataDir());
    return new VolumeJobs(
        operator, resource, new VolumeChecks(operator.references(resource), cluster, spec, volume));
  }

  EtcdRestoreSpec.IntoVolumes spec() {
    return checks.spec();
  }

  DataVolume volume() {
    return checks.volume();
  }

  static String suffix(int ordinal) {
    return "restore-" + ordinal;
  }

  /** Whether this is the chart's store, whose other members the operator adds. */
  boolean growsByItself() {
    return checks.growsByItself();
  }

  int members() {
    return checks.members();
  }

  private DataFormat format() {
    return checks.format();
  }

  /** Whether the restore stops the members, and puts their data aside. */
  boolean replaces() {
    return spec().replace().isPresent();
  }

  String replacementName() {
    return MemberVolumes.replacementName(resource);
  }

  /**
   * Returns where the workers will put the old data if they may, relative to the data directory.
   */
  Path oldData() {
    boolean beside =
        format() == DataFormat.ETCD && !volume().relativeDataDir(0).equals(Path.of(""));
    return Path.of(beside ? ".." : "").resolve(DataReplacement.oldData(replacementName()));
  }

  /** Fails on all that is known to keep the restore from its end, before a member is stopped. */
  void requirePossible(AccessSettings repository) throws IOException {
    resource.setCondition("StartScriptIsSafe", checks.assessStartScript());
    if (format() == DataFormat.ETCD) {
      resource.setCondition("SurvivesLostVolume", checks.assessLostVolume());
    }
    if (replaces()) {
      checks.requireReplaceable();
    } else {
      checks.requireStartable();
    }
    RestoreTask unused = task(repository, rootPassword(), 0); // fails if two members share a URL
    volume().pods().requireAdmitted(operator.client());
    for (int ordinal : ordinals()) {
      WorkerJob job = WorkerJob.of(operator, resource, suffix(ordinal));
      MemberVolumes.requireAdmitted(job, pod(job, repository, rootPassword(), ordinal));
    }
  }

  LoginCheck logins() throws IOException {
    return LoginCheck.of(checks.references(), checks.cluster(), volume().pods());
  }

  private Optional<SecretEntry> rootPassword() throws IOException {
    return spec().resetRootPassword() ? Optional.of(logins().root().entry()) : Optional.empty();
  }

  /** Looks up the Job of each volume, by its ordinal. They need not exist. */
  SortedMap<Integer, WorkerJob> find() {
    SortedMap<Integer, WorkerJob> jobs = new TreeMap<>();
    ordinals().forEach(ordinal -> jobs.put(ordinal, jobOfPresentClaim(ordinal)));
    reportQuota(jobs.values());
    return jobs;
  }

  private void reportQuota(Collection<WorkerJob> jobs) {
    jobs.stream()
        .filter(WorkerJob::exists)
        .flatMap(job -> job.report(RestoreProgress.class).stream())
        .flatMap(progress -> progress.databaseBytes.stream())
        .findFirst()
        .ifPresent(bytes -> resource.setCondition("FitsQuota", checks.assessQuota(bytes)));
  }

  /**
   * Creates or updates the Jobs. Fails while members run on the volumes, or if the members could
   * not start on what the Jobs write.
   */
  void ensure(SortedMap<Integer, WorkerJob> jobs, AccessSettings repository, MemberStop stop)
      throws IOException {
    Optional<SecretEntry> password = rootPassword();
    List<PolicyRule> rules =
        replaces()
            ? List.of(WorkerJob.rule(StatefulSet.class, volume().pods().spec().name(), "get"))
            : List.of();
    jobs.forEach(
        (ordinal, job) -> {
          if (job.exists()) {
            stop.require();
            job.update(task(repository, password, ordinal), rules);
            return;
          }
          // First what the user has to know before stopping the members and deleting their claims.
          checks.requireStartable();
          PodTemplateSpec pod = pod(job, repository, password, ordinal);
          stop.require();
          checks.requireNoOldClaim();
          checks.claims().forEach(volume -> ensureClaim(volume, ordinal));
          job.ensure(task(repository, password, ordinal), pod, rules);
        });
  }

  /** The volumes that are restored, then those that are emptied for members that join later. */
  private List<Integer> ordinals() {
    return IntStream.range(0, emptiesOthers() ? MemberPods.MAX_MEMBERS : members())
        .filter(ordinal -> ordinal < members() || claim(volume(), ordinal).isPresent())
        .boxed()
        .toList();
  }

  private boolean emptiesOthers() {
    return replaces() && growsByItself();
  }

  /**
   * Looks up a member's Job, and makes it let go of a claim that it cannot use: a pod keeps its
   * claim from being deleted. A Job that has refused the volume is suspended, and keeps its report.
   * Once the claim is deleted, so is the Job, and another one writes the next claim.
   */
  private WorkerJob jobOfPresentClaim(int ordinal) {
    WorkerJob job = WorkerJob.of(operator, resource, suffix(ordinal));
    if (!job.exists()) {
      return job;
    }
    if (checks.claims().stream()
        .map(volume -> claim(volume, ordinal))
        .anyMatch(
            found ->
                found
                    .filter(claim -> !claim.isMarkedForDeletion() && !job.isOlderThan(claim))
                    .isEmpty())) {
      job.delete();
      return WorkerJob.of(operator, resource, suffix(ordinal));
    }
    if (job.report(RestoreProgress.class).filter(RestoreProgress::refusesVolume).isPresent()) {
      job.suspend();
    }
    return job;
  }

  /** The claim belongs to the StatefulSet, and outlasts the restore. */
  private void ensureClaim(DataVolume volume, int ordinal) {
    Optional<PersistentVolumeClaim> claim = claim(volume, ordinal);
    if (claim.isEmpty()) {
      operator.client().resource(volume.claim(ordinal)).create();
    } else if (claim.get().isMarkedForDeletion()) {
      throw new ConditionException(
          "OldClaim",
          "the claim " + volume.claimName(ordinal) + " is being deleted",
          "that completes once no pod uses it");
    }
  }

  private Optional<PersistentVolumeClaim> claim(DataVolume volume, int ordinal) {
    return operator
        .references(resource)
        .find(PersistentVolumeClaim.class, volume.claimName(ordinal));
  }

  private RestoreTask task(AccessSettings repository, Optional<SecretEntry> password, int ordinal) {
    MemberPods pods = volume().pods();
    EtcdRestoreStatus.RestorePoint point = resource.getStatus().point.orElseThrow();
    MemberVolumes volumes = new MemberVolumes(checks);
    RestoreTask.MemberVolume target =
        new RestoreTask.MemberVolume(
            volumes.dataDir(ordinal),
            volumes.walDir(ordinal).map(wal -> new RestoreTask.SeparateWal(wal, replacementName())),
            format(),
            pods.memberName(ordinal),
            ofThisRestore(volumes.cluster()),
            spec().bumpRevision() ? bumpOf(point) : 0,
            spec().dropLeasedKeys(),
            spec().replace().map(any -> replacement(ordinal)),
            pods.etcd().scripts().isPresent(),
            password.map(
                entry -> new RestoreTask.RootPassword(entry, resource.getMetadata().getUid())));
    return new RestoreTask(
        repository,
        point,
        Optional.empty(),
        Optional.empty(),
        Optional.of(target),
        Optional.empty(),
        List.of());
  }

  /** No member of an earlier restore of the same point can join this one. */
  private ClusterSpec ofThisRestore(ClusterSpec pods) {
    return new ClusterSpec(pods.token() + "-" + resource.getMetadata().getUid(), pods.members());
  }

  private RestoreTask.Replacement replacement(int ordinal) {
    String set = volume().pods().spec().name();
    return new RestoreTask.Replacement(
        replacementName(),
        ordinal >= members(),
        resource.getStatus().swapGeneration.map(at -> new SwapPermit(set, at)));
  }

  /** A point that an older operator chose has no bump, and its Jobs must agree with ours. */
  private static long bumpOf(EtcdRestoreStatus.RestorePoint point) {
    return point
        .bumpRevisions()
        .orElseGet(() -> RevisionBump.AUTO.revisions(point.leftOutRevisions()));
  }

  private PodTemplateSpec pod(
      WorkerJob job, AccessSettings repository, Optional<SecretEntry> password, int ordinal) {
    AccessSettings login =
        new AccessSettings(
            Map.of(),
            password.map(entry -> Map.of(AccessSettings.PASSWORD, entry)).orElse(Map.of()));
    PodTemplateSpec pod = job.pod(RestoreWorker.KIND, List.of(repository, login));
    new MemberVolumes(checks).attach(pod, ordinal);
    return pod;
  }
}
