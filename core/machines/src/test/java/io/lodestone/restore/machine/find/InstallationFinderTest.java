package io.lodestone.restore.machine.find;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Installation.Kind;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The layouts of k3s, RKE2 and k0s are imitated from their sources. */
final class InstallationFinderTest {
  private static final String MANIFEST =
      """
      spec:
        containers:
        - name: etcd
          command:
          - etcd
          - --name=cp1
          - --data-dir=/var/lib/etcd
          - --advertise-client-urls=https://10.0.0.1:2379
          - --initial-advertise-peer-urls=https://10.0.0.1:2380
          - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
          volumeMounts:
          - {mountPath: /var/lib/etcd, name: etcd-data}
          - {mountPath: /etc/kubernetes/pki/etcd, name: etcd-certs}
        volumes:
        - {name: etcd-certs, hostPath: {path: /etc/kubernetes/pki/etcd}}
        - {name: etcd-data, hostPath: {path: /var/lib/etcd-from-backup}}
      """;

  @TempDir Path root;

  private Machine machine() {
    return new Machine(root, "cp1.example", Optional.empty());
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(machine().resolve(path).getParent());
    Files.writeString(machine().resolve(path), text);
  }

  private void unit(String name, String service) throws IOException {
    write("/usr/lib/systemd/system/" + name + ".service", "[Service]\n" + service);
  }

  private Installation find() throws Exception {
    return new InstallationFinder(machine()).find(Optional.empty());
  }

  @Test
  void aStaticPodHasItsDataWhereItsVolumeIs() throws Exception {
    write("/etc/kubernetes/manifests/etcd.yaml", MANIFEST);
    write("/etc/kubernetes/manifests/kube-scheduler.yaml", "{}");
    write("/etc/kubernetes/manifests/kube-apiserver.yaml", "{}");

    Installation found = find();
    assertThat(found.name()).contains("cp1");
    assertThat(found.dataDirectory()).isEqualTo("/var/lib/etcd-from-backup");
    assertThat(found.access().caFile()).contains("/etc/kubernetes/pki/etcd/ca.crt");
    assertThat(found.services().stream().map(Service::describe))
        .containsExactly(
            "static pod etcd", "static pod kube-apiserver", "static pod kube-scheduler");
  }

  @Test
  void flagsBeatTheEnvironmentFileWhichBeatsTheUnit() throws Exception {
    unit(
        "etcd",
        """
        Environment=ETCD_NAME=%l "ETCD_DATA_DIR=/var/lib/etcd/default" ETCD_WAL_DIR=/a
        EnvironmentFile=-/etc/default/%p
        User=etcd
        ExecStart=/usr/bin/etcd --wal-dir /unused
        """);
    write(
        "/etc/systemd/system/etcd.service.d/10-own.conf",
        """
        [Service]
        ExecStart=
        ExecStart=/usr/bin/etcd $ARGS \\
        # a comment within a command
          --wal-dir ${DISK}/wal
        """);
    // systemd takes a byte order mark for a part of the first name, and drops that variable.
    write(
        "/etc/default/etcd",
        "\uFEFFETCD_NAME=ignored\r\nETCD_DATA_DIR = '/srv/my etcd'\r\n#ETCD_NAME=old\r\nDISK=/fast\r\nARGS=\"-initial-advertise-peer-urls=http://a:1,http://b:1\"\r\n");
    Files.createSymbolicLink(
        root.resolve("etc/systemd/system/etcd2.service"),
        root.resolve("usr/lib/systemd/system/etcd.service"));

    Installation found = find();
    assertThat(found.name()).contains("cp1");
    assertThat(found.dataDirectory()).isEqualTo("/srv/my etcd");
    assertThat(found.walDirectory()).contains("/fast/wal");
    assertThat(found.peerUrls()).containsExactly("http://a:1", "http://b:1");
    assertThat(found.user()).contains("etcd");
  }

  @Test
  void aStoreIsAnInstanceOfItsTemplateAndItsFileReplacesTheEnvironment() throws Exception {
    unit(
        "lodestone-store@",
        "Environment=ETCD_NAME=unused\nExecStart=/opt/lodestone/lodestone store --config-file /etc/lodestone/%i.yml");
    write("/etc/systemd/system/multi-user.target.wants/lodestone-store@m2.service", "");
    write(
        "/etc/lodestone/m2.yml",
        "name: m2\ndata-dir: /var/lib/lodestone/m2\nclient-transport-security: {trusted-ca-file: /ca.pem}\n");

    Installation found = find();
    assertThat(found.kind()).isEqualTo(Kind.STORE);
    assertThat(found.name()).contains("m2");
    assertThat(found.access().caFile()).contains("/ca.pem");
    assertThat(found.member().describe()).isEqualTo("lodestone-store@m2.service");
  }

  @Test
  void k3sHasItsNameBesideItsData() throws Exception {
    unit(
        "k3s",
        "ExecStart=/usr/local/bin/k3s \\\n    server \\\n\t'--cluster-init' \\\n\t'--data-dir' \\\n\t'/data' \\\n\n");
    write("/data/server/db/etcd/name", "cp1-0a1b2c3d");
    write("/data/server/db/etcd/config", "initial-advertise-peer-urls: https://10.0.0.1:2380\n");

    Installation found = find();
    assertThat(found.name()).contains("cp1-0a1b2c3d");
    assertThat(found.peerUrls()).containsExactly("https://10.0.0.1:2380");
    assertThat(found.access().keyFile()).contains("/data/server/tls/etcd/client.key");
  }

  @Test
  void k3sOnSqliteIsRefused() throws Exception {
    unit("k3s", "ExecStart=/usr/local/bin/k3s server");
    write("/var/lib/rancher/k3s/server/db/state.db", "");
    assertThatThrownBy(this::find).hasMessageContaining("SQLite");
  }

  @Test
  void rke2LeavesPodsThatMustBeEndedAndItsAgentIsNoMember() throws Exception {
    unit("rke2-server", "ExecStart=/usr/local/bin/rke2 server");
    unit("rke2-agent", "ExecStart=/usr/local/bin/rke2 agent");

    assertThat(find().dataDirectory()).isEqualTo("/var/lib/rancher/rke2/server/db/etcd");
    assertThat(find().name()).isEmpty();
    assertThat(find().member().describe()).contains("rke2-killall.sh");
  }

  @Test
  void k0sNamesItsMemberAfterTheMachine() throws Exception {
    unit("k0scontroller", "ExecStart=/usr/local/bin/k0s controller --enable-worker=true");
    assertThat(find().name()).contains("cp1.example");
    assertThat(find().dataDirectory()).isEqualTo("/var/lib/k0s/etcd");
  }

  @Test
  void ofSeveralMembersOneMustBeNamed() throws Exception {
    assertThatThrownBy(this::find).hasMessage("no etcd is set up on cp1.example");
    write("/etc/kubernetes/manifests/etcd.yaml", MANIFEST);
    unit("etcd-events", "ExecStart=/usr/bin/etcd --name events");

    assertThatThrownBy(this::find).hasMessageEndingWith("kubeadm, etcd-events.service");
    assertThat(new InstallationFinder(machine()).find(Optional.of("etcd-events")).dataDirectory())
        .isEqualTo("/events.etcd");
    assertThat(new InstallationFinder(machine()).find(Optional.of("kubeadm")).kind())
        .isEqualTo(Kind.KUBEADM);
  }

  @Test
  void noUnitFileBreaksTheReader() throws Exception {
    List<String> pieces =
        List.of(
            "\n",
            "\\",
            "\"",
            "'",
            "%",
            "%i",
            "$",
            "${A}",
            "$A",
            "=",
            " ",
            "-",
            "A",
            "\nExecStart=",
            "\nEnvironment=");
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      unit(
          "odd",
          "ExecStart=x\n"
              + random
                  .ints(30, 0, pieces.size())
                  .mapToObj(pieces::get)
                  .collect(Collectors.joining()));
      assertThatThrownBy(this::find).hasMessage("no etcd is set up on cp1.example");
    }
  }

  @Test
  void ignoresK0sWithoutEmbeddedEtcd() throws Exception {
    unit("k0scontroller", "ExecStart=/usr/bin/k0s controller --single=true");
    assertThatThrownBy(this::find).hasMessageContaining("no etcd is set up");
    write("/etc/k0s/k0s.yaml", "spec: {storage: {type: etcd}}");
    assertThat(find().dataDirectory()).isEqualTo("/var/lib/k0s/etcd");

    unit("k0scontroller", "ExecStart=/usr/bin/k0s controller -c /etc/own.yaml");
    for (String storage :
        List.of("type: kine", "etcd: {externalCluster: {endpoints: [etcd.example]}}")) {
      write("/etc/own.yaml", "spec: {storage: {" + storage + "}}");
      assertThatThrownBy(this::find).hasMessageContaining("no etcd is set up");
    }
  }
}
