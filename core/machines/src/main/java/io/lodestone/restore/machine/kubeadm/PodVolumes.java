package io.lodestone.restore.machine.kubeadm;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.NamedPaths;
import io.lodestone.restore.machine.os.SmallFolders;
import io.lodestone.restore.machine.os.YamlNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The paths of its machine that a static pod mounts. Immutable. */
@NullMarked
public record PodVolumes(String manifest, YamlNode pod) {
  private static final Pattern CONTROL_PLANE =
      Pattern.compile("(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)\\.yaml");

  public static PodVolumes of(String manifest, String text) {
    return new PodVolumes(manifest, YamlNode.parse(manifest, text));
  }

  static List<PodVolumes> on(Machine machine) throws IOException {
    List<PodVolumes> pods = new ArrayList<>();
    for (String name : machine.list(StaticPod.MANIFESTS)) {
      String path = StaticPod.MANIFESTS + name;
      machine.text(path).ifPresent(text -> pods.add(of(path, text)));
    }
    return pods;
  }

  public boolean isControlPlane() {
    return CONTROL_PLANE.matcher(Machine.baseName(manifest)).matches();
  }

  /** Returns where the machine has a path of the pod; the path itself if it is on no volume. */
  public String onHost(String path) {
    return Path.of(
            containers()
                .flatMap(container -> StaticPodPlatform.mountedPath(pod, container, path).stream())
                .findFirst()
                .orElse(path))
        .normalize()
        .toString();
  }

  public boolean mounts(String path) {
    return volumes().map(PodVolumes::hostPath).anyMatch(Path.of(path)::startsWith);
  }

  /**
   * Returns what may hold the pod's settings. Outside the control plane, a folder that the pod can
   * write to more likely holds its data.
   */
  List<SmallFolders.Folder> folders() {
    List<String> data = flagsOnHost("data-dir", "wal-dir").toList();
    // A rotated log has a time before its extension.
    List<String> logs =
        flagsOnHost("audit-log-path", "log-file")
            .flatMap(log -> Stream.of(log, log.replaceFirst("\\.\\w+$", "") + "-2"))
            .toList();
    return volumes()
        .filter(volume -> isControlPlane() || isReadOnly(volume) || hasType(volume, "File"))
        .map(PodVolumes::hostPath)
        .filter(path -> data.stream().noneMatch(folder -> Path.of(folder).startsWith(path)))
        .map(path -> new SmallFolders.Folder(path, logs, isControlPlane()))
        .toList();
  }

  /**
   * Returns the folders without which the kubelet does not start the pod, even if they are empty.
   */
  List<String> requiredDirectories() {
    return volumes()
        .filter(volume -> isControlPlane() && hasType(volume, "Directory"))
        .map(PodVolumes::hostPath)
        .filter(path -> flagsOnHost("data-dir", "wal-dir").noneMatch(path::equals))
        .filter(path -> !SmallFolders.isOfSystem(path))
        .toList();
  }

  private Stream<YamlNode> containers() {
    return pod.get("spec").get("containers").items().stream();
  }

  private Stream<YamlNode> volumes() {
    return pod.get("spec").get("volumes").items().stream()
        .filter(volume -> NamedPaths.isPath(volume.get("hostPath").get("path").text()));
  }

  private static String hostPath(YamlNode volume) {
    return Path.of(volume.get("hostPath").get("path").text()).normalize().toString();
  }

  private static boolean hasType(YamlNode volume, String type) {
    return volume.get("hostPath").get("type").text().equals(type);
  }

  private boolean isReadOnly(YamlNode volume) {
    return containers()
        .flatMap(container -> container.get("volumeMounts").items().stream())
        .filter(mount -> mount.get("name").text().equals(volume.get("name").text()))
        .allMatch(mount -> mount.get("readOnly").text().equals("true"));
  }

  private Stream<String> flagsOnHost(String... names) {
    EtcdSettings flags =
        EtcdSettings.flags(
            containers()
                .flatMap(container -> Stream.of("command", "args").map(container::get))
                .flatMap(words -> words.items().stream())
                .map(YamlNode::text)
                .toList());
    return Stream.of(names)
        .flatMap(name -> flags.get(name).stream())
        .filter(NamedPaths::isPath)
        .map(this::onHost);
  }
}
