package io.lodestone.backup.files;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.restore.machine.DistributionSettings;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists what each distribution needs besides etcd's data, to run again on a bare machine. */
final class KnownFiles {
  private static final List<String> KUBEADM =
      List.of(
          "/etc/kubernetes/pki",
          "/etc/kubernetes/manifests",
          "/etc/kubernetes/*.conf",
          "/var/lib/kubelet/{config,instance-config}.yaml",
          "/var/lib/kubelet/kubeadm-flags.env",
          "/var/lib/kubelet/pki");

  private static final List<String> KUBESPRAY =
      List.of("/etc/kubernetes/{ssl,kubelet.env,kubelet-config.yaml}");

  /** What k3s, RKE2 and k0s have below a data directory that is not the default one. */
  private static final List<String> IN_DATA_DIRECTORY =
      List.of(
          "server/token",
          "server/tls",
          "server/cred",
          "server/db/etcd/name",
          "server/db/etcd/config",
          "pki");

  private static final List<String> SYSTEMD =
      List.of(
          "/etc/systemd/system/{etcd,k3s,rke2-server,k0scontroller,lodestone-store,kubelet,kube-}*",
          "/etc/{default,sysconfig}/{etcd,k3s,rke2-server,kubelet}",
          "/etc/etcd",
          "/etc/etcd.env",
          "/etc/ssl/etcd");

  private static final List<String> K3S_AND_RKE2 =
      List.of(
          "/etc/rancher/{k3s,rke2}/config.yaml*",
          "/etc/rancher/node/password",
          "/var/lib/rancher/{k3s,rke2}/server/{token,tls,cred}",
          "/var/lib/rancher/{k3s,rke2}/server/db/etcd/{name,config}");

  private static final List<String> K0S = List.of("/etc/k0s", "/var/lib/k0s/pki");

  private KnownFiles() {}

  /** The known files and directories that exist below {@code root}, by their absolute paths. */
  static List<Path> present(Path root) throws IOException {
    List<Path> found = new ArrayList<>();
    for (String pattern : Iterables.concat(KUBEADM, KUBESPRAY, SYSTEMD, K3S_AND_RKE2, K0S)) {
      List<Path> matches = List.of(Path.of("/"));
      for (String name : Splitter.on('/').omitEmptyStrings().split(pattern)) {
        matches = children(root, matches, name);
      }
      found.addAll(matches);
    }
    for (String directory :
        DistributionSettings.dataDirectories(
            new Machine(root, ThisHost.name(), Optional.empty()))) {
      IN_DATA_DIRECTORY.forEach(name -> found.add(Path.of("/", directory, name).normalize()));
    }
    return found;
  }

  private static List<Path> children(Path root, List<Path> parents, String glob)
      throws IOException {
    List<Path> children = new ArrayList<>();
    for (Path parent : parents) {
      if (Files.isDirectory(MachineFiles.below(root, parent))) {
        try (DirectoryStream<Path> entries =
            Files.newDirectoryStream(MachineFiles.below(root, parent), glob)) {
          entries.forEach(entry -> children.add(parent.resolve(entry.getFileName().toString())));
        }
      }
    }
    return children;
  }
}
