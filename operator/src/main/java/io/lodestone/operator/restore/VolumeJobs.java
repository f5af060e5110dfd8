package io.lodestone.operator.restore;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.DataVolume;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.control.OperatorContext;
import io.lodestone.operator.control.PodTemplates;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreSpec.DataFormat;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.operator.job.WorkerJob;
import io.lodestone.settings.InvalidConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Starts one Job for each volume of a StatefulSet that is restored. Confined to one reconciliation.
 */
record VolumeJobs(
    OperatorContext operator,
    RestoreResource resource,
    EtcdRestoreSpec.IntoVolumes spec,
    DataVolume volume) {
  /** More revisions than a cluster makes in the seconds that a backup lags behind. */
  private static final long BUMP_MARGIN = 1_000_000;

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
                        "the EtcdCluster " + cluster.name() + " names no statefulSet",
                        "only a StatefulSet's volumes can be restored"));
    DataVolume volume = DataVolume.of(pods, spec.dataDir());
    if (volume.flag("wal-dir").isPresent()) {
      throw new InvalidConfigException(
          "the members keep their logs apart, by --wal-dir",
          "take that flag out, or restore into the running cluster");
    }
    return new VolumeJobs(operator, resource, spec, volume);
  }

  static String suffix(int ordinal) {
    return "restore-" + ordinal;
  }

  /** Whether this is the chart's store, whose other members the operator adds. */
  boolean growsByItself() {
    return volume.pods().spec().members().isPresent();
  }

  int members() {
    return growsByItself() ? 1 : spec.members();
  }

  /** Returns the Jobs as they were before. Fails while members run on the volumes. */
  List<WorkerJob> ensure(AccessSettings repository) {
    List<WorkerJob> jobs = new ArrayList<>();
    for (int ordinal = 0; ordinal < members(); ordinal++) {
      WorkerJob job = WorkerJob.of(operator, resource, suffix(ordinal));
      if (!job.exists()) {
        requireStopped();
        ensureClaim(ordinal);
      }
      job.ensure(task(repository, ordinal), pod(job, repository, ordinal), List.of());
      jobs.add(job);
    }
    return jobs;
  }

  private void requireStopped() {
    MemberPods pods = volume.pods();
    if (pods.replicas() > 0 || pods.set().getStatus().getReplicas() > 0) {
      throw new ConditionException(
          "MembersRunning",
          "the StatefulSet " + pods.spec().name() + " has pods",
          growsByItself()
              ? "set its members to 0"
              : "kubectl scale statefulset " + pods.spec().name() + " --replicas 0");
    }
    // Old members that start beside restored ones would outvote them, or serve other data.
    for (int ordinal = members(); ordinal < MemberPods.MAX_MEMBERS; ordinal++) {
      if (claim(ordinal).isPresent()) {
        throw new ConditionException(
            "OldClaim",
            "the claim " + volume.claimName(ordinal) + " may hold a member of the old cluster",
            "delete it");
      }
    }
  }

  /** The claim belongs to the StatefulSet, and outlasts the restore. */
  private void ensureClaim(int ordinal) {
    Optional<PersistentVolumeClaim> claim = claim(ordinal);
    if (claim.isEmpty()) {
      operator.client().resource(volume.claim(ordinal)).create();
    } else if (claim.get().isMarkedForDeletion()) {
      throw new ConditionException(
          "OldClaim",
          "the claim " + volume.claimName(ordinal) + " is being deleted",
          "that ends once no pod uses it");
    }
  }

  private Optional<PersistentVolumeClaim> claim(int ordinal) {
    return operator
        .references(resource)
        .find(PersistentVolumeClaim.class, volume.claimName(ordinal));
  }

  private RestoreTask task(AccessSettings repository, int ordinal) {
    MemberPods pods = volume.pods();
    EtcdRestoreStatus.RestorePoint point = resource.getStatus().point.orElseThrow();
    ClusterSpec cluster =
        new ClusterSpec(
            spec.initialClusterToken()
                .or(() -> volume.flag("initial-cluster-token"))
                .orElse("etcd-cluster"),
            IntStream.range(0, members())
                .mapToObj(one -> new MemberSpec(pods.name(one), List.of(pods.peerUrl(one))))
                .toList());
    RestoreTask.MemberVolume target =
        new RestoreTask.MemberVolume(
            PodTemplates.DATA.resolve(volume.relativeDataDir(ordinal)).toString(),
            growsByItself() ? DataFormat.STORE : spec.format(),
            pods.name(ordinal),
            cluster,
            spec.bumpRevision() ? point.leftOutRevisions() + BUMP_MARGIN : 0);
    return new RestoreTask(
        repository, point, Optional.empty(), Optional.empty(), Optional.of(target));
  }

  private PodTemplateSpec pod(WorkerJob job, AccessSettings repository, int ordinal) {
    PodTemplateSpec pod = job.pod(RestoreWorker.KIND, List.of(repository));
    PodTemplates.mountClaim(pod, volume.claimName(ordinal)).setSubPath(volume.mount().getSubPath());
    PodSpec members = volume.pods().set().getSpec().getTemplate().getSpec();
    runAs(members, pod.getSpec());
    placeLike(members, pod);
    return pod;
  }

  /** The files are their owner's alone, so the members' user writes them. Root reads anybody's. */
  private void runAs(PodSpec members, PodSpec worker) {
    Optional<PodSecurityContext> theirs = Optional.ofNullable(members.getSecurityContext());
    PodSecurityContext ours =
        Optional.ofNullable(worker.getSecurityContext()).orElseGet(PodSecurityContext::new);
    Optional.ofNullable(volume.container().getSecurityContext())
        .map(SecurityContext::getRunAsUser)
        .or(() -> theirs.map(PodSecurityContext::getRunAsUser))
        .filter(user -> user != 0)
        .ifPresent(ours::setRunAsUser);
    theirs.map(PodSecurityContext::getFsGroup).ifPresent(ours::setFsGroup);
    worker.setSecurityContext(ours);
  }

  /**
   * A volume may be bound to the node of its first pod, so the Jobs run where members may, and
   * apart.
   */
  private static void placeLike(PodSpec members, PodTemplateSpec worker) {
    worker.getSpec().setNodeSelector(members.getNodeSelector());
    worker.getSpec().setTolerations(members.getTolerations());
    LabelSelector siblings = new LabelSelector(List.of(), worker.getMetadata().getLabels());
    List<WeightedPodAffinityTerm> apart =
        Stream.of("kubernetes.io/hostname", "topology.kubernetes.io/zone")
            .map(
                key ->
                    new WeightedPodAffinityTerm(
                        new PodAffinityTermBuilder()
                            .withTopologyKey(key)
                            .withLabelSelector(siblings)
                            .build(),
                        100))
            .toList();
    worker
        .getSpec()
        .setAffinity(
            new AffinityBuilder()
                .withNodeAffinity(
                    Optional.ofNullable(members.getAffinity())
                        .map(Affinity::getNodeAffinity)
                        .orElse(null))
                .withPodAntiAffinity(new PodAntiAffinity(apart, List.of()))
                .build());
  }
}
