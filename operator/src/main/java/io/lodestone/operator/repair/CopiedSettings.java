package io.lodestone.operator.repair;

import com.google.common.collect.Sets;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.lodestone.operator.access.EtcdContainer;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares the repair container's copy of etcd's settings with a new one. Renewing it restarts all
 * members, so only a difference counts that would change a repair.
 *
 * @param pod the name of some pod
 */
record CopiedSettings(EtcdContainer etcd, String pod, Container present, Container wanted) {
  /** The settings of etcd and its start script that a repair reads. */
  private static final Pattern USED =
      Pattern.compile(
          "name|initial-cluster.*|(data|wal)-dir|.*advertise-.*urls|listen-client-urls|config-file"
              + "|.*(cert|key|ca)-file|.*cert-auth|.*auto-tls|force-new-cluster"
              + "|root-password(-file)?|on-k8s|start-from-snapshot");

  private static final String MEMBERS = "initial-cluster";
  private static final String STATE = "initial-cluster-state";

  /** So many members include one that serves, even while this one and another are down. */
  private static final int ENOUGH_CONTACTS = 3;

  /** Names the differences. It shows no values, since they may be secret. */
  List<String> differences() {
    EtcdSettings now = etcd.settingsOf(wanted);
    EtcdSettings copy = etcd.settingsOf(present);
    List<String> found = new ArrayList<>();
    Sets.union(now.values().keySet(), copy.values().keySet()).stream()
        .filter(USED.asMatchPredicate())
        .filter(name -> !Objects.equals(now.values().get(name), copy.values().get(name)))
        .filter(name -> !(name.equals(STATE) && hasLeftBootstrap(now)))
        .filter(name -> !(name.equals(MEMBERS) && stillFindsCluster(copy, now)))
        .sorted()
        .forEach(found::add);
    if (!present.getVolumeMounts().containsAll(usedMounts(now))) {
      found.add("volumeMounts");
    }
    if (!wanted.getSecurityContext().equals(present.getSecurityContext())) {
      found.add("securityContext");
    }
    return found;
  }

  /**
   * Charts change the state to {@code existing} at their first upgrade. A repair that still reads
   * {@code new} lets a new pod join by itself, instead of leaving that to etcd. That needs a
   * quorum, which a lone member loses when a second one is added before its pod starts.
   */
  private boolean hasLeftBootstrap(EtcdSettings now) {
    return now.list(STATE).contains("existing")
        && (now.list(MEMBERS).size() > 1 || etcd.scripts().isPresent());
  }

  /**
   * A repair asks any listed member for the others. Only Bitnami's script, in the state {@code
   * new}, also needs the exact list, to tell a founder.
   */
  private boolean stillFindsCluster(EtcdSettings copy, EtcdSettings now) {
    int common =
        Sets.intersection(Set.copyOf(copy.list(MEMBERS)), Set.copyOf(now.list(MEMBERS))).size();
    return common >= ENOUGH_CONTACTS
        && !(etcd.scripts().isPresent() && now.list(STATE).contains("new"));
  }

  /** Returns the mounts at, above or below a path in the settings or the configuration file. */
  private List<VolumeMount> usedMounts(EtcdSettings variables) {
    MemberDescription member = etcd.describe(pod);
    List<Path> paths =
        Stream.of(variables, member.settings())
            .flatMap(settings -> settings.values().entrySet().stream())
            .filter(one -> USED.matcher(one.getKey()).matches())
            .filter(one -> one.getKey().matches(".*-(dir|file)") && !one.getValue().isEmpty())
            .map(one -> Path.of(member.paths().apply(one.getValue())).normalize())
            .toList();
    return wanted.getVolumeMounts().stream()
        .filter(
            mount -> paths.stream().anyMatch(path -> overlap(path, Path.of(mount.getMountPath()))))
        .toList();
  }

  private static boolean overlap(Path one, Path other) {
    return one.startsWith(other) || other.startsWith(one);
  }
}
