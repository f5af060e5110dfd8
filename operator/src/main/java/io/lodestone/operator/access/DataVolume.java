package io.lodestone.operator.access;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.lodestone.operator.crd.ConditionException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the pods of a StatefulSet keep their data, as read from its template.
 *
 * @param mount the mount of a claim that holds {@code dataDir}
 * @param dataDir the data directory in the container; may have variables, such as {@code
 *     $(POD_NAME)}
 */
public record DataVolume(MemberPods pods, Container container, VolumeMount mount, String dataDir) {
  /**
   * Fails with a hint unless the data directory is in a volume claim.
   *
   * @param given the data directory, if it is not to be taken from the flags
   */
  public static DataVolume of(MemberPods pods, Optional<String> given) {
    for (Container container : pods.set().getSpec().getTemplate().getSpec().getContainers()) {
      Optional<String> dataDir = given.or(() -> flag(container, "data-dir"));
      Optional<VolumeMount> mount =
          container.getVolumeMounts().stream()
              .filter(
                  one ->
                      dataDir.isPresent()
                          && Path.of(dataDir.get()).normalize().startsWith(one.getMountPath()))
              .max(Comparator.comparingInt(one -> one.getMountPath().length()))
              .filter(one -> template(pods, one).isPresent());
      if (mount.isPresent()) {
        return new DataVolume(pods, container, mount.get(), dataDir.orElseThrow());
      }
    }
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

  /**
   * The value of one of etcd's flags: in the arguments, in a script among them, or in its variable.
   */
  public Optional<String> flag(String name) {
    return flag(container, name);
  }

  private static Optional<String> flag(Container container, String name) {
    String words =
        String.join(" ", container.getCommand()) + " " + String.join(" ", container.getArgs());
    Matcher flag =
        Pattern.compile("(?:^|[\\s\"'])--?" + name + "(?:=|\\s+)[\"']?([^\\s\"';]+)")
            .matcher(words);
    String variable = "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    return flag.find()
        ? Optional.of(flag.group(1))
        : container.getEnv().stream()
            .filter(one -> one.getName().equals(variable))
            .findFirst()
            .map(EnvVar::getValue);
  }

  /** A member's data directory, relative to the mount. Empty for the mount itself. */
  public Path relativeDataDir(int ordinal) {
    String path = dataDir;
    for (EnvVar variable : container.getEnv()) {
      Optional<String> value =
          Optional.ofNullable(variable.getValueFrom())
              .map(EnvVarSource::getFieldRef)
              .filter(field -> field.getFieldPath().equals("metadata.name"))
              .map(field -> pods.name(ordinal))
              .or(() -> Optional.ofNullable(variable.getValue()));
      if (value.isPresent()) {
        path =
            path.replace("$(" + variable.getName() + ")", value.get())
                .replace("${" + variable.getName() + "}", value.get());
      }
    }
    if (path.contains("$") || mount.getSubPathExpr() != null) {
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
