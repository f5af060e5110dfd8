package io.lodestone.operator.restore;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.lodestone.api.Quantities;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.operator.access.DataVolume;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.access.MemberStorage;
import io.lodestone.operator.access.PodUrls;
import io.lodestone.operator.access.References;
import io.lodestone.operator.access.StartOrder;
import io.lodestone.operator.access.StartScript;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdClusterStatus;
import io.lodestone.operator.crd.EtcdRestoreSpec.DataFormat;
import io.lodestone.operator.crd.EtcdRestoreSpec.IntoVolumes;
import io.lodestone.operator.crd.EtcdRestoreSpec.ReplacePolicy;
import io.lodestone.operator.repair.RepairContainer;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The checks that a StatefulSet must pass before its volumes are restored. A backup runs the same
 * ones while the cluster is healthy. They change nothing. Confined to one reconciliation.
 */
@NullMarked
public record VolumeChecks(
    References references, ClusterResource cluster, IntoVolumes spec, DataVolume volume) {
  /** The reason for a database that is too large for the members to take writes. */
  static final String QUOTA_EXCEEDED = "QuotaExceeded";

  /** Returns the checks for replacing the data of so many members, with the pods' own settings. */
  public static VolumeChecks ofPods(
      References references, ClusterResource cluster, MemberPods pods, int members) {
    IntoVolumes usual =
        new IntoVolumes(
            members,
            DataFormat.ETCD,
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.of(ReplacePolicy.ALWAYS));
    return new VolumeChecks(references, cluster, usual, DataVolume.of(pods, Optional.empty()));
  }

  private MemberPods pods() {
    return volume.pods();
  }

  /** Whether this is the chart's store, whose other members the operator adds. */
  boolean growsByItself() {
    return pods().spec().members().isPresent();
  }

  /** Returns the volume of the members' log, if they keep it apart. A store never does. */
  Optional<DataVolume> wal() {
    return format() == DataFormat.ETCD ? volume.wal() : Optional.empty();
  }

  /** Returns one volume for each claim that a member needs. */
  List<DataVolume> claims() {
    return Stream.concat(
            Stream.of(volume),
            wal().filter(log -> !log.mount().getName().equals(volume.mount().getName())).stream())
        .toList();
  }

  int members() {
    return growsByItself() ? 1 : spec.members();
  }

  DataFormat format() {
    return growsByItself() ? DataFormat.STORE : spec.format();
  }

  /** Fails on all that is known to keep a restore from its end, before a member is stopped. */
  public void requireReplaceable() {
    // First, since the later hints advise to scale down.
    pods().requireRetainedClaims();
    requireDataInClaims();
    int running = pods().replicas();
    if (!growsByItself() && running > 0 && running != members()) {
      throw new ConditionException(
          "MemberCountDiffers",
          "the StatefulSet has "
              + Quantities.count(running, "member")
              + ", but the restore would write "
              + members(),
          "create it again with volumes.members: " + running + ", or scale the StatefulSet to 0");
    }
    requireStartable();
    requireNoOldClaim();
    for (EtcdClusterStatus.MemberEntry live : cluster.getStatus().members) {
      urlsOf(live.name())
          .filter(any -> !live.peerUrls().isEmpty())
          .ifPresent(urls -> urls.requireMatch(live.peerUrls(), "the running cluster"));
    }
  }

  /** Fails if stopping a pod would erase its data, since it is older than the claims. */
  void requireDataInClaims() {
    MemberStorage storage =
        new MemberStorage(
            volume.container().getName(),
            claims().stream().map(claim -> claim.mount().getMountPath()).toList());
    references.existingPods(pods()).forEach(storage::requireKeptBy);
  }

  /** Fails if the members could not start on restored volumes, or would not keep their data. */
  void requireStartable() {
    StartScript script = new StartScript(pods());
    script.requireSafeFullRestart(members());
    script.requireMemberCount(members());
    new StartOrder(pods()).requireNoDeadlock(members());
    VolumeOwner unused = VolumeOwner.of(volume, format(), spec.runAsUser());
    Optional<String> token = volume.flag("initial-cluster-token");
    if (token.isPresent() && !spec.initialClusterToken().orElse(token.get()).equals(token.get())) {
      throw contradiction("initialClusterToken", "another token");
    }
    for (int ordinal = 0; ordinal < members(); ordinal++) {
      new PodUrls(pods(), ordinal).requireSpecMatchesPod();
      requireDataDirOfPod(ordinal);
      Optional<String> unusedWal = new MemberVolumes(this).walDir(ordinal);
    }
  }

  private void requireDataDirOfPod(int ordinal) {
    Path written = Path.of(volume.mount().getMountPath()).resolve(volume.relativeDataDir(ordinal));
    Optional<Path> stated =
        pods()
            .etcd()
            .setting(pods().name(ordinal), "data-dir")
            .map(Path::of)
            .filter(Path::isAbsolute);
    if (stated.isPresent() && !stated.get().normalize().equals(written)) {
      throw contradiction("dataDir", stated.get().toString());
    }
  }

  static ConditionException contradiction(String field, String ofPods) {
    return new ConditionException(
        "SpecContradictsPods",
        "volumes." + field + " contradicts the pods, which have " + ofPods,
        "create this restore again without that field");
  }

  /** Fails if the backup has these pods at other peer URLs. That of another cluster passes. */
  void requireMatch(List<MemberList.Entry> backup) {
    for (MemberList.Entry member : backup) {
      urlsOf(member.name())
          .filter(urls -> urls.namesThisPod(member.peerUrls()))
          .ifPresent(urls -> urls.requireMatch(member.peerUrls(), "the backup"));
    }
  }

  /** A store's data directory is restored without members. */
  private Optional<PodUrls> urlsOf(String member) {
    for (int ordinal = 0; format() == DataFormat.ETCD && ordinal < members(); ordinal++) {
      if (pods().memberName(ordinal).equals(member)) {
        return Optional.of(new PodUrls(pods(), ordinal));
      }
    }
    return Optional.empty();
  }

  /** Old members that start beside restored ones would outvote them, or serve other data. */
  void requireNoOldClaim() {
    if (growsByItself() && spec.replace().isPresent()) {
      return; // Their volumes are emptied.
    }
    for (int ordinal = members(); ordinal < MemberPods.MAX_MEMBERS; ordinal++) {
      for (DataVolume old : claims()) {
        if (references.find(PersistentVolumeClaim.class, old.claimName(ordinal)).isPresent()) {
          throw new ConditionException(
              "OldClaim",
              "the claim " + old.claimName(ordinal) + " may hold a member of the old cluster",
              "delete it if that member was removed, or just before a restore. If the member is only"
                  + " stopped, it still needs the claim");
        }
      }
    }
  }

  /** Sums up the warnings about the pods' scripts. */
  Assessment assessStartScript() {
    List<Assessment> warnings = new StartScript(pods()).warnings();
    return warnings.isEmpty()
        ? Assessment.yes("KnownStart", "the pods start etcd in a known way")
        : Assessment.no(
            warnings.get(0).reason(),
            warnings.stream().map(Assessment::message).collect(Collectors.joining(". Also, ")));
  }

  /** Says whether a member that later loses its volume would come back by itself. */
  Assessment assessLostVolume() {
    boolean byScript =
        members() > 1
            && pods().etcd().scripts().filter(BitnamiScripts::replacesLostMember).isPresent();
    return byScript || RepairContainer.findIn(pods().set()).isPresent()
        ? Assessment.yes("RepairsItself", "a member that loses its volume is replaced")
        : Assessment.no(
            "NoRepair",
            "a member that later loses its volume will not get its data back by itself; after the restore, run 'lodestone init --auto-repair --statefulset "
                + cluster.namespace()
                + "/"
                + pods().spec().name()
                + "'");
  }

  Assessment assessQuota(long databaseBytes) {
    BackendQuota quota = BackendQuota.of(volume.flag(BackendQuota.SETTING));
    String reason = quota.isExceededBy(databaseBytes) ? QUOTA_EXCEEDED : "QuotaTooSmall";
    return quota
        .shortage("each member", databaseBytes)
        .map(shortage -> Assessment.no(reason, shortage.textWithHint()))
        .orElseGet(
            () -> Assessment.yes("RoomForWrites", "the data leave room in the members' quota"));
  }
}
