package io.lodestone.operator.access;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.restore.machine.MemberDescription;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where the pods of a StatefulSet keep their data, as read from its template.
 *
 * @param mount the mount of a claim that holds the data directory
 * @param given the data directory, if it is not the pods'; may have variables, such as {@code
 *     $(POD_NAME)}
 */
public record DataVolume(MemberPods pods, VolumeMount mount, Optional<String> given) {
  /**
   * Fails with a hint unless the data directory is in a volume claim.
   *
   * @param given the data directory, if it is not to be taken from the flags
   */
  public static DataVolume of(MemberPods pods, Optional<String> given) {
    Optional<VolumeMount> mount =
        dataDir(pods, given, 0)
            .flatMap(pods.etcd().files()::mountOf)
            .filter(one -> template(pods, one).isPresent());
    if (mount.isPresent()) {
      return new DataVolume(pods, mount.get(), given);
    }
    pods.etcd().requireReadable();
    throw new ConditionException(
        "NoDataVolume",
        "no container of the StatefulSet "
            + pods.spec().name()
            + " has "
            + given.orElse("a --data-dir or ETCD_DATA_DIR")
            + " in one of its volumeClaimTemplates",
        "keep the data in a volume claim, and specify its directory");
  }

  private static Optional<PersistentVolumeClaim> template(MemberPods pods, VolumeMount mount) {
    return pods.set().getSpec().getVolumeClaimTemplates().stream()
        .filter(claim -> claim.getMetadata().getName().equals(mount.getName()))
        .findFirst();
  }

  private static Optional<String> dataDir(MemberPods pods, Optional<String> given, int ordinal) {
    PodEnvironment environment = pods.etcd().environment(pods.name(ordinal));
    MemberDescription member = pods.etcd().describe(pods.name(ordinal));
    return given
        .map(path -> InlineScript.expand(environment.expand(path), environment.variables()))
        .or(() -> member.settings().get("data-dir").map(member.paths()));
  }

  public Container container() {
    return pods.etcd().container();
  }

  /** The value of one of etcd's flags in the first pod, if it is known. */
  public Optional<String> flag(String name) {
    return pods.etcd().setting(pods.name(0), name);
  }

  /** A member's data directory, relative to the mount. Empty for the mount itself. */
  public Path relativeDataDir(int ordinal) {
    String path = dataDir(pods, given, ordinal).orElseThrow();
    if (!EtcdContainer.isKnown(path) || mount.getSubPathExpr() != null) {
      throw new ConditionException(
          "NoDataVolume",
          "the data directory " + path + " or its mount uses a variable whose value is unknown",
          "set the directory in volumes.dataDir, and mount it without subPathExpr");
    }
    return Path.of(mount.getMountPath()).relativize(Path.of(path).normalize());
  }

  public String claimName(int ordinal) {
    return mount.getName() + "-" + pods.name(ordinal);
  }

  /** A member's claim, as the StatefulSet's controller would make it. */
  public PersistentVolumeClaim claim(int ordinal) {
    return new PersistentVolumeClaimBuilder(template(pods, mount).orElseThrow())
        .editMetadata()
        .withName(claimName(ordinal))
        .withNamespace(pods.set().getMetadata().getNamespace())
        .addToLabels(pods.set().getSpec().getSelector().getMatchLabels())
        .endMetadata()
        .build();
  }
}
