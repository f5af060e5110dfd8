package io.lodestone.restore.machine.kubeadm;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.NamedPaths;
import io.lodestone.restore.machine.os.SmallFolders;
import io.lodestone.restore.machine.os.YamlNode;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.machine.units.UnitNeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** etcd in kubeadm's static pod, on a control plane or under a kubelet of its own. */
public final class StaticPodPlatform implements Platform {
  private static final String ETCD = "etcd";
  private static final String MANIFEST = StaticPod.manifestOf(ETCD);
  private static final String RETIRED_MANIFEST = "/etc/kubernetes/lodestone-retired/etcd.yaml";

  @Override
  public List<String> names(MachineScan scan) {
    return scan.machine().find(MANIFEST).isPresent()
        ? List.of(Installation.Kind.KUBEADM.toString())
        : List.of();
  }

  @Override
  public MemberDescription describe(MachineScan scan, String name)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();
    YamlNode pod = YamlNode.read(machine.find(MANIFEST).orElse(machine.resolve(MANIFEST)));
    YamlNode container =
        pod.get("spec").get("containers").items().stream()
            .filter(one -> one.get("name").text().equals(ETCD))
            .findFirst()
            .orElseThrow(
                () ->
                    new LodestoneException(
                        MANIFEST + " has no container named etcd",
                        "regenerate it: kubeadm init phase etcd local"));
    List<String> command =
        Stream.of("command", "args")
            .flatMap(field -> container.get(field).items().stream())
            .map(YamlNode::text)
            .toList();
    Map<String, String> environment = new HashMap<>();
    container
        .get("env")
        .items()
        .forEach(one -> environment.put(one.get("name").text(), one.get("value").text()));

    List<String> arguments =
        command.stream().filter(word -> word.startsWith("--data-dir=")).toList();
    MemberDescription member =
        MemberDescription.of(
            machine,
            Installation.Kind.KUBEADM,
            name,
            new EtcdLaunch(command, environment, Optional.empty(), "/"),
            path -> hostPath(pod, container, path),
            StaticPod.found(machine, ETCD, arguments));
    List<String> files = new ArrayList<>(List.of(MANIFEST));
    if (member.installation().dependents().isEmpty()) {
      files.addAll(kubeletFiles(machine));
    }
    return member.startedBy(files);
  }

  /** A kubelet without an API server is set up by hand, so its files may be anywhere. */
  private static List<String> kubeletFiles(Machine machine) throws IOException {
    Optional<UnitFile> kubelet = UnitFile.read(machine, "kubelet.service");
    return kubelet.isEmpty()
        ? List.of()
        : Stream.concat(
                StartFiles.of(machine, kubelet.get()).stream(),
                EtcdSettings.flags(kubelet.get().command()).get("config").stream())
            .toList();
  }

  /** Where the machine has a path of the container. */
  private static String hostPath(YamlNode pod, YamlNode container, String path) {
    return mountedPath(pod, container, path)
        .orElseThrow(
            () ->
                new LodestoneException(
                    path + " in " + MANIFEST + " is not on a hostPath volume",
                    "regenerate the manifest: kubeadm init phase etcd local"));
  }

  static Optional<String> mountedPath(YamlNode pod, YamlNode container, String path) {
    Path inside = Path.of("/").resolve(path);
    Map<String, String> volumes = new HashMap<>();
    for (YamlNode volume : pod.get("spec").get("volumes").items()) {
      volumes.put(volume.get("name").text(), volume.get("hostPath").get("path").text());
    }
    return container.get("volumeMounts").items().stream()
        .filter(mount -> inside.startsWith(mount.get("mountPath").text()))
        .max(Comparator.comparing(mount -> mount.get("mountPath").text().length()))
        .map(
            mount ->
                Path.of(volumes.getOrDefault(mount.get("name").text(), ""))
                    .resolve(Path.of(mount.get("mountPath").text()).relativize(inside)))
        .filter(Path::isAbsolute)
        .map(Path::toString);
  }

  @Override
  public List<String> knownFiles(Machine machine) {
    return List.of(
        "/etc/kubernetes/manifests",
        "/etc/kubernetes/pki",
        "/etc/kubernetes/{kubelet.env,kubelet-config.yaml}",
        "/var/lib/kubelet/{config.yaml,instance-config.yaml,kubeadm-flags.env,pki}",
        "/etc/systemd/system/kubelet*",
        "/etc/{default,sysconfig}/kubelet");
  }

  /** The kubelet's flags may come from a package's unit, which is not kept. */
  @Override
  public List<SmallFolders.Folder> usedFolders(Machine machine) throws IOException {
    List<PodVolumes> pods = PodVolumes.on(machine);
    List<SmallFolders.Folder> folders = new ArrayList<>();
    Optional<UnitFile> kubelet =
        pods.isEmpty() ? Optional.empty() : UnitFile.read(machine, StaticPod.KUBELET);
    if (kubelet.isPresent()) {
      NamedPaths.inText(String.join(" ", kubelet.get().command()))
          .forEach(named -> folders.add(SmallFolders.Folder.of(named.path())));
      UnitNeeds.files(machine, StaticPod.KUBELET)
          .forEach(path -> folders.add(SmallFolders.Folder.of(path)));
    }
    pods.stream()
        .sorted(Comparator.comparing(pod -> !pod.isControlPlane()))
        .forEach(pod -> folders.addAll(pod.folders()));
    return folders;
  }

  @Override
  public List<String> requiredDirectories(Machine machine) throws IOException {
    return PodVolumes.on(machine).stream()
        .flatMap(pod -> pod.requiredDirectories().stream())
        .toList();
  }

  @Override
  public Optional<String> stepsByHand(Operation operation) {
    return switch (operation) {
      case RECOVER_FROM_OWN_DATA, MAP_HOSTS, REJOIN, MIGRATE -> Optional.empty();
      case AUTO_REPAIR ->
          Optional.of("set up the backup without it, and rejoin this member by hand if it fails");
      case INSTALL ->
          Optional.of(
              "use a machine without a member, or start the new members with a start command");
    };
  }

  /** The kubelet ends the pod when its manifest is gone. */
  @Override
  public void retire(Machine machine, Installation installation) throws IOException {
    StaticPod.move(machine.resolve(MANIFEST), machine.resolve(RETIRED_MANIFEST));
  }

  @Override
  public boolean hasNodeRole() {
    return true;
  }

  @Override
  public List<String> programs(MemberDescription member) {
    return List.of("kubelet");
  }

  @Override
  public void fetchImage(Machine preview, Installation installation)
      throws IOException, InterruptedException {
    PodImage.fetch(preview);
  }

  @Override
  public boolean hasRetiredMember(Machine machine) {
    return machine.find(RETIRED_MANIFEST).isPresent() && machine.find(MANIFEST).isEmpty();
  }
}
