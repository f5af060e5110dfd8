package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.relocation.host.ClusterRef;
import io.lodestone.relocation.host.Host;
import io.lodestone.relocation.host.OldMachine;
import io.lodestone.relocation.host.ThisMachine;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the real host on two folders, where a script keeps the state of the units. The old one is
 * laid out as by kubespray.
 */
@NullMarked
@Isolated
final class RealHostTest extends HostContract {
  private static final String LAUNCHER = "lodestone.launcher";
  private static final String UNITS = "/etc/systemd/system/";
  private static final String PKI = "old/pki/";
  private static final String SYSTEMCTL =
      """
      #!/bin/sh
      cd "${0%/usr/*}/run" || exit
      for unit; do :; done
      case $1 in
        enable) : >"$unit" ;;
        disable) rm -f "$unit" ;;
        is-enabled) [ -e "$unit" ] ;;
      esac
      """;

  @TempDir Path folder;
  private final String main = "https://127.0.0.1:" + FreePorts.take();
  private final String events = "https://127.0.0.1:" + FreePorts.take();

  @Override
  void check(Case test) throws Exception {
    Host old = machine("old");
    Host added = machine("new");
    write("new" + UNITS + "etcd.service", "[Service]\nExecStart=/usr/bin/etcd\n");
    Files.createSymbolicLink(folder.resolve("new/usr/bin/etcd"), EtcdRelease.of("3.5").etcd());
    installMember("etcd", "old1", main);
    installMember("etcd-events", "events1", events);
    installApiServer(main);
    installBackup();
    Optional<String> launcher =
        Optional.ofNullable(
            System.setProperty(LAUNCHER, Files.createFile(folder.resolve("lodestone")).toString()));
    try {
      test.run(
          new Subject(old, added, cluster(main), List.of("https://127.0.0.1:" + FreePorts.take())));
    } finally {
      launcher.ifPresentOrElse(
          before -> System.setProperty(LAUNCHER, before), () -> System.clearProperty(LAUNCHER));
    }
  }

  @Test
  void keepsOtherClusterOfMachineApart() throws Exception {
    check(
        s -> {
          OldMachine other = s.old().oldMachine(cluster(events));
          assertThat(other.member().orElseThrow().name()).isEqualTo("events1");
          assertThat(other.member().orElseThrow().repairsItself()).isFalse();
          assertThat(other.apiServer()).isFalse();
          s.old().retire(s.cluster(), List.of());
          assertThat(folder.resolve("old/run/etcd.service")).doesNotExist();
          assertThat(folder.resolve("old/run/etcd-events.service")).exists();
        });
  }

  @Test
  void describesControlPlaneWithoutMember() throws Exception {
    Host host = machine("old");
    installApiServer("https://192.0.2.7:2379");
    assertThat(host.oldMachine(cluster("https://192.0.2.7:2379")))
        .isEqualTo(new OldMachine(Optional.empty(), true, true));
  }

  @Test
  void retiresStaticPodWithoutApiServerOnce() throws Exception {
    Host host = machine("old");
    installMember("etcd-events", "events1", events);
    write(
        "old/etc/kubernetes/manifests/etcd.yaml",
        """
        spec:
          containers:
          - name: etcd
            command: [etcd, --data-dir=/data, '--advertise-client-urls=%s']
            volumeMounts: [{mountPath: /data, name: data}]
          volumes: [{name: data, hostPath: {path: /data}}]
        """
            .formatted(main));
    assertThat(host.oldMachine(cluster(main)).apiServer()).isFalse();

    host.retire(cluster(main), List.of());
    host.retire(cluster(main), List.of());

    assertThat(folder.resolve("old/etc/kubernetes/manifests")).isEmptyDirectory();
    assertThat(folder.resolve("old/run/etcd-events.service")).exists();
  }

  @Test
  void extendsCertificateThatKubeadmStopsRenewing() throws Exception {
    Host host = machine("old");
    installMember("etcd", "old1", main);
    installApiServer("https://192.0.2.7:2379");
    Path file =
        Files.copy(
            folder.resolve(PKI + "node.crt"), folder.resolve(PKI + "healthcheck-client.crt"));
    X509Certificate before = PemFiles.certificates(file).get(0);

    host.retire(cluster(main, "https://192.0.2.7:2379"), List.of());

    X509Certificate after = PemFiles.certificates(file).get(0);
    X509Certificate ca = PemFiles.certificates(folder.resolve(PKI + "ca.crt")).get(0);
    after.verify(ca.getPublicKey());
    assertThat(after).isNotEqualTo(before);
    assertThat(after.getPublicKey()).isEqualTo(before.getPublicKey());
    assertThat(after.getNotAfter()).isEqualTo(ca.getNotAfter());
  }

  private static ClusterRef cluster(String... urls) {
    return new ClusterRef(List.of(urls), Optional.empty());
  }

  private Host machine(String name) throws IOException {
    RootFiles.write(folder.resolve(name + "/usr/bin/systemctl"), SYSTEMCTL, "rwx------");
    Files.createDirectories(folder.resolve(name + "/run/systemd/system"));
    return new ThisMachine(new Machine(folder.resolve(name), name + "1", Optional.empty()));
  }

  private void installMember(String unit, String name, String url) throws IOException {
    write(
        "old" + UNITS + unit + ".service",
        "[Service]\nExecStart=/usr/bin/etcd --name %1$s --initial-advertise-peer-urls http://%1$s:2380 --listen-client-urls %2$s --advertise-client-urls %2$s\n"
            .formatted(name, url));
    write("old/run/" + unit + ".service", "");
  }

  private void installApiServer(String servers) throws Exception {
    CertificateAuthority ca = CertificateAuthority.named("etcd", folder);
    CertificateAuthority.Identity node = ca.issuePkcs8("node");
    write(PKI + "ca.crt", Files.readString(ca.caFile()));
    write(PKI + "ca.key", Files.readString(ca.writeKey()));
    write(PKI + "node.crt", Files.readString(node.certificate()));
    write(PKI + "node.key", Files.readString(node.key()));
    write("old/etc/kubernetes/admin.conf", "");
    write(
        "old/etc/kubernetes/manifests/kube-apiserver.yaml",
        """
        spec:
          containers:
          - name: kube-apiserver
            command:
            - kube-apiserver
            - --etcd-servers=%s
            - --etcd-servers-overrides=/events#%s
            - --etcd-cafile=/pki/ca.crt
            - --etcd-certfile=/pki/node.crt
            - --etcd-keyfile=/pki/node.key
        """
            .formatted(servers, events));
  }

  private void installBackup() throws IOException {
    write(
        "old" + AgentUnit.SETTINGS,
        "clusters: {shop: {source: {endpoints: ['%s'], command-timeout: 200ms}, repository: %s}}\n"
            .formatted(main, folder));
    write("old" + AgentUnit.PATH, "[Service]\nExecStart=/usr/bin/lodestone backup agent\n");
    write("old/run/" + AgentUnit.UNIT, "");
    write("old" + UNITS + "etcd.service.d/lodestone-repair.conf", "");
  }

  private void write(String path, String text) throws IOException {
    RootFiles.write(folder.resolve(path), text, RootFiles.PUBLIC);
  }
}
