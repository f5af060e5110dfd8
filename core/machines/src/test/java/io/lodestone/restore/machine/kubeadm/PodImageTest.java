package io.lodestone.restore.machine.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script stands in for crictl, and files in {@code /run} for the runtime and the registry. */
final class PodImageTest {
  private final FolderMachine host;

  PodImageTest(@TempDir Path root) throws IOException {
    host = new FolderMachine(root);
    host.write("/run/runtime", "");
    host.write(
        StaticPod.manifestOf("etcd"),
        """
        spec:
          containers:
          - name: etcd
            image: etcd:3.5
            command: [etcd, --data-dir=/data]
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, hostPath: {path: /data}}]
        """);
    host.program(
        "/usr/bin/crictl",
        """
        cd "${0%/usr/*}/run" && [ -e runtime ] || exit
        case $1 in
          inspecti) [ -e "$2" ] ;;
          pull) [ -e registry ] && : >"$2" || { echo no such host; exit 1; } ;;
        esac
        """);
  }

  @Test
  void refusesRecoveryUntilImageCanBePulled() throws Exception {
    assertThatThrownBy(this::fetch).hasMessageContainingAll("etcd:3.5", "no such host");

    host.write("/run/registry", "");
    fetch();
    assertThat(host.machine.resolve("/run/etcd:3.5")).exists();

    Files.delete(host.machine.resolve("/run/registry"));
    fetch();
  }

  @Test
  void leavesPullToKubeletThatHasOwnLogin() throws Exception {
    host.write("/var/lib/kubelet/config.json", "{}");

    fetch();

    assertThat(host.machine.resolve("/run/etcd:3.5")).doesNotExist();
  }

  private void fetch() throws Exception {
    Installation member = new InstallationFinder(host.machine).find(Optional.empty());
    Platforms.of(member).fetchImage(host.machine, member);
  }
}
