package io.lodestone.backup.files;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.lodestone.repository.files.KeptFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Lists what each distribution needs besides etcd's data, to run again on a bare machine. */
final class KnownFiles {
  private static final List<String> KUBEADM =
      List.of(
          "/etc/kubernetes/pki",
          "/etc/kubernetes/manifests",
          "/etc/kubernetes/*.conf",
          "/var/lib/kubelet/config.yaml",
          "/var/lib/kubelet/kubeadm-flags.env",
          "/var/lib/kubelet/pki");

  private static final List<String> SYSTEMD =
      List.of(
          "/etc/systemd/system/{etcd,k3s,rke2-server,k0scontroller,lodestone-store}*",
          "/etc/{default,sysconfig}/{etcd,k3s,rke2-server}",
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

  /** Settings that may name further files. */
  private static final Pattern SETTINGS =
      Pattern.compile(".*(\\.(ya?ml|env|conf|service)|/(default|sysconfig)/[^/]+)");

  /** As in {@code --cert-file=/a}, {@code ETCD_KEY_FILE="/a"} and {@code EnvironmentFile=-/a}. */
  private static final Pattern NAMED_FILE =
      Pattern.compile(
          "(?i)(?<!log[-_]|pid[-_])(?:file|provider-config)[\"']?[ =:]+[\"']?-?(/[^\\s\"',]+)");

  private KnownFiles() {}

  /** The known files and directories that exist below {@code root}, by their absolute paths. */
  static List<Path> present(Path root) throws IOException {
    List<Path> found = new ArrayList<>();
    for (String pattern : Iterables.concat(KUBEADM, SYSTEMD, K3S_AND_RKE2, K0S)) {
      List<Path> matches = List.of(Path.of("/"));
      for (String name : Splitter.on('/').omitEmptyStrings().split(pattern)) {
        matches = children(root, matches, name);
      }
      found.addAll(matches);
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

  /** The files that a settings file names, such as the configuration of encryption at rest. */
  static List<Path> namedIn(KeptFile file) {
    return file.content().filter(any -> SETTINGS.matcher(file.path()).matches()).stream()
        .flatMap(content -> NAMED_FILE.matcher(content.toStringUtf8()).results())
        .map(named -> named.group(1))
        .filter(path -> path.indexOf(0) < 0 && !path.matches("/(dev|proc|sys|run|var/log)/.*"))
        .map(path -> Path.of(path).normalize())
        .toList();
  }
}
