package io.lodestone.operator.access;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where the pods of a StatefulSet keep their data, or their {@linkplain #wal log}, as read from its
 * template.
 *
 * @param mount the mount of a claim that holds the directory
 * @param setting the flag of etcd that names the directory
 * @param given the directory, if it is not the pods'; may have variables, such as {@code
 *     $(POD_NAME)}
 */
public record DataVolume(
    MemberPods pods, VolumeMount mount, String setting, Optional<String> given) {
  private static final String DATA = "data-dir";
  private static final String WAL = "wal-dir";

  /** The backup shows these hints for a healthy cluster, too. */
  private static final String ONLY_BEFORE_RESTORE =
      "a member that restarts with that change no longer finds its data, so make it only for a"
          + " restore, after you have scaled the StatefulSet to 0";

  /**
   * Fails with a hint unless the data directory is in a volume claim.
   *
   * @param given the data directory, if it is not to be taken from the flags
   */
  public static DataVolume of(MemberPods pods, Optional<String> given) {
    Optional<DataVolume> found = inClaim(pods, DATA, given);
    if (found.isPresent()) {
      return found.get();
    }
    pods.etcd().requireReadable();
    throw new ConditionException(
        "NoDataVolume",
        "no container of the StatefulSet "
            + pods.spec().name()
            + " has "
            + given.orElse("a --data-dir or ETCD_DATA_DIR")
            + " in one of its volumeClaimTemplates",
        "if the data are in such a claim, specify their directory. Otherwise they have to move into"
            + " one, but "
            + ONLY_BEFORE_RESTORE);
  }

  private static Optional<DataVolume> inClaim(
      MemberPods pods, String setting, Optional<String> given) {
    return directory(pods, setting, given, 0)
        .flatMap(pods.etcd().files()::mountOf)
        .filter(mount -> template(pods, mount).isPresent())
        .map(mount -> new DataVolume(pods, mount, setting, given));
  }

  /**
   * Returns where the members keep their log, if they have a {@code --wal-dir}. Fails with a hint
   * unless it is in a volume claim, and can be replaced apart from the other data.
   */
  public Optional<DataVolume> wal() {
    Optional<Path> wal =
        directory(pods, WAL, Optional.empty(), 0).map(Path::of).map(Path::normalize);
    Path data = Path.of(directory(pods, setting, given, 0).orElseThrow()).normalize();
    if (wal.isEmpty() || wal.get().equals(data.resolve("member/wal"))) {
      return Optional.empty();
    }
    if (data.startsWith(wal.get()) || wal.get().startsWith(data.resolve("member"))) {
      throw noWalVolume(wal.get() + " overlaps the member's other data");
    }
    return Optional.of(
        inClaim(pods, WAL, Optional.empty())
            .orElseThrow(() -> noWalVolume(wal.get() + " is in none of the volumeClaimTemplates")));
  }

  private static ConditionException noWalVolume(String finding) {
    return new ConditionException(
        "NoWalVolume",
        "the members' --wal-dir " + finding,
        "that flag has to be removed, but " + ONLY_BEFORE_RESTORE);
  }

  private static Optional<PersistentVolumeClaim> template(MemberPods pods, VolumeMount mount) {
    return pods.set().getSpec().getVolumeClaimTemplates().stream()
        .filter(claim -> claim.getMetadata().getName().equals(mount.getName()))
        .findFirst();
  }

  private static Optional<String> directory(
      MemberPods pods, String setting, Optional<String> given, int ordinal) {
    PodEnvironment environment = pods.etcd().environment(pods.name(ordinal));
    MemberDescription member = pods.etcd().describe(pods.name(ordinal));
    return given
        .map(path -> InlineScript.expand(environment.expand(path), environment.variables()))
        .or(() -> member.settings().get(setting).map(member.paths()));
  }

  public Container container() {
    return pods.etcd().container();
  }

  /** The value of one of etcd's flags in the first pod, if it is known. */
  public Optional<String> flag(String name) {
    return pods.etcd().setting(pods.name(0), name);
  }

  /** A member's directory, relative to the mount. Empty for the mount itself. */
  public Path relativeDataDir(int ordinal) {
    String path = directory(pods, setting, given, ordinal).orElseThrow();
    if (!EtcdContainer.isKnown(path) || mount.getSubPathExpr() != null) {
      throw new ConditionException(
          "NoDataVolume",
          "the --" + setting + " " + path + " or its mount uses a variable whose value is unknown",
          (mount.getSubPathExpr() == null && setting.equals(DATA)
                  ? "set the directory in volumes.dataDir. Otherwise "
                  : "")
              + "it needs a known path and a mount without subPathExpr, but "
              + ONLY_BEFORE_RESTORE);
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
