package io.lodestone.backup.files;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.lodestone.client.Endpoint;
import io.lodestone.json.RecordCodec;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.drill.RecoveryReadiness;
import io.lodestone.restore.drill.RecoveryReadiness.State;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.platform.InstallationRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up imitations of each layout. Exactly the files that it needs must be kept, and without any
 * one of them the recovery must not be called ready.
 */
@NullMarked
final class LayoutReadinessTest {
  private static final Keyset KEYSET = Keyset.generate();
  private static final String UNITS = "/etc/systemd/system/";
  private static final String PACKAGED = "/usr/lib/systemd/system/";
  private static final String MANIFESTS = "/etc/kubernetes/manifests/";
  private static final String AGENT = "/etc/lodestone/agent.yaml";
  private static final String ENDPOINT = "http://127.0.0.1:2379";

  @TempDir Path folder;
  private final List<String> needed = new ArrayList<>();
  private FileSelection selection = FileSelection.KNOWN;

  @Test
  void checksHardenedKubeadm() throws Exception {
    installKubeadm();
    need(
        "/srv/admission/plugins.yaml",
        """
        kind: AdmissionConfiguration
        plugins:
        - {name: EventRateLimit, path: limits.yaml}
        - {name: ImagePolicyWebhook, path: /inside/images.yaml}
        """);
    need("/srv/admission/limits.yaml", "limits: []");
    need("/srv/admission/images.yaml", "kubeConfigFile: /inside/webhook");
    need("/srv/admission/webhook", "certificate-authority: ca.pem");
    need("/srv/admission/ca.pem", "");
    need("/srv/admission/old.yaml", "kubeConfigFile: /inside/deleted");
    need(MANIFESTS + "haproxy.yaml", pod("haproxy", "", "/etc/haproxy", "/etc/haproxy", "true"));
    need("/etc/haproxy/haproxy.cfg", "backend");
    write(
        PACKAGED + "kubelet.service",
        "[Service]\nExecStart=/usr/bin/kubelet --config-dir=/etc/kubelet.d\n");
    need("/etc/kubelet.d/10-pods.conf", "maxPods: 200");
    write("/srv/admission/audit", "log");
    write("/srv/admission/audit-2026-01-01T00-00-00.000", "log");
    write("/srv/admission/api.log", "log");
    write("/srv/admission/default.keyset.json", "secret");
    write("/srv/admission/lodestone-retired/etcd.yaml", "retired");
    write("/etc/ssl/certs/public.pem", "of the system");

    assertEachFileIsNeeded();

    // Earlier agents kept neither the plugins' files nor a note.
    List<KeptFile> old =
        without(without(newest(), UsedFilesNote.PATH), "/srv/admission/limits.yaml");
    assertThat(judge(old).gaps()).singleElement().asString().contains("/srv/admission/limits.yaml");
  }

  @Test
  void namesMountedFolderThatIsTooLargeUntilItsFilesAreChosen() throws Exception {
    installKubeadm();
    need("/srv/admission/plugins.yaml", "plugins: []");
    write("/srv/admission/dump", "x".repeat(2 << 20));

    assertThat(judge(keep()).gaps())
        .singleElement()
        .asString()
        .contains("too large", "/srv/admission");

    select("/srv/admission/plugins.yaml");
    assertEachFileIsNeeded();
  }

  @Test
  void keepsEmptyFolderThatPodRequires() throws Exception {
    installKubeadm();
    need("/srv/admission/plugins.yaml", "plugins: []");
    need(
        MANIFESTS + "kube-scheduler.yaml",
        "spec: {volumes: [{name: log, hostPath: {path: /var/log/kube, type: Directory}}]}");
    write("/var/log/kube/scheduler", "log");

    assertEachFileIsNeeded();
    assertThat(judge(without(newest(), "/var/log/kube")).state()).isEqualTo(State.INCOMPLETE);
  }

  private void installKubeadm() throws IOException {
    need(
        MANIFESTS + "etcd.yaml",
        pod(
            "etcd",
            ", --name=cp1, --data-dir=/var/lib/etcd",
            "/disk/etcd",
            "/var/lib/etcd",
            "false"));
    write("/disk/etcd/member/snap/db", "data");
    need(
        MANIFESTS + "kube-apiserver.yaml",
        pod(
            "kube-apiserver",
            ", --admission-control-config-file=/inside/plugins.yaml, --audit-log-path=/inside/audit",
            "/srv/admission",
            "/inside",
            "false"));
    need(
        MANIFESTS + "kube-controller-manager.yaml",
        pod("kube-controller-manager", "", "/etc/ssl/certs", "/etc/ssl/certs", "true"));
    need("/etc/kubernetes/pki/sa.key", "key");
    need("/etc/kubernetes/kubelet.conf", "users: []");
    need("/var/lib/kubelet/config.yaml", "maxPods: 100");
  }

  private static String pod(
      String name, String flags, String host, String inside, String readOnly) {
    return """
        spec:
          containers:
          - name: %1$s
            command: [%1$s%2$s]
            volumeMounts: [{name: own, mountPath: %4$s, readOnly: %5$s}]
          volumes: [{name: own, hostPath: {path: %3$s}}]
        """
        .formatted(name, flags, host, inside, readOnly);
  }

  @Test
  void checksKubespray() throws Exception {
    need(
        UNITS + "etcd.service",
        "[Service]\nEnvironmentFile=-/etc/etcd.env\nExecStart=/usr/local/bin/etcd\n");
    need("/etc/etcd.env", "ETCD_NAME=cp1\nETCD_PEER_KEY_FILE=/etc/ssl/etcd/ssl/member-key.pem\n");
    need("/etc/ssl/etcd/ssl/member-key.pem", "key");
    need("/etc/ssl/etcd/ssl/ca-key.pem", "key");

    assertEachFileIsNeeded();
  }

  @Test
  void checksPackagedUnitWithDropIn() throws Exception {
    need(
        PACKAGED + "etcd.service",
        "[Service]\nUser=etcd\nEnvironmentFile=-/etc/etcd/etcd.conf\nExecStart=/usr/bin/etcd\n");
    need(UNITS + "etcd.service.d/limits.conf", "[Service]\nLimitNOFILE=40000\n");
    need("/etc/etcd/etcd.conf", "ETCD_NAME=cp1\n");

    assertEachFileIsNeeded();
  }

  @Test
  void checksUnitWithOtherCommandsCredentialsAndRequiredService() throws Exception {
    need(
        UNITS + "db.service",
        """
        [Unit]
        Requires=docker.service certificates.service
        [Service]
        LoadCredential=key:/opt/db/peer.key
        ExecStartPre=+/opt/db/prepare
        ExecStartPre=/opt/db/compiled --check
        ExecStart=/opt/db/etcd --name=cp1
        """);
    need("/opt/db/peer.key", "key");
    need("/opt/db/prepare", "#!/bin/sh\n. /opt/db/variables\n");
    need("/opt/db/variables", "A=1");
    need(UNITS + "certificates.service", "[Service]\nExecStart=/opt/db/fetch\n");
    need("/opt/db/fetch", "#!/bin/sh\n");
    write("/opt/db/compiled", "ELF");
    write(UNITS + "docker.service", "[Service]\nExecStart=/usr/bin/dockerd\n");

    assertEachFileIsNeeded();
    assertThat(judge(newest()).programs()).containsExactly("/opt/db/compiled", "/opt/db/etcd");
  }

  @Test
  void checksWrapperScript() throws Exception {
    need(UNITS + "etcd.service", "[Service]\nExecStart=/opt/db/start\n");
    need("/opt/db/start", "#!/bin/sh\n. /opt/db/variables\nexec /opt/db/etcd --name $(hostname)\n");
    need("/opt/db/variables", "export ETCD_DATA_DIR=/data\n");
    List<InstallationRecord.StartFile> digests = new ArrayList<>();
    for (String path : needed) {
      byte[] content = Files.readAllBytes(folder.resolve("root" + path));
      digests.add(
          new InstallationRecord.StartFile(path, Hashing.sha256().hashBytes(content).toString()));
    }
    InstallationRecord record =
        new InstallationRecord(
            "etcd.service",
            Installation.Kind.SYSTEMD,
            "cp1",
            "1f",
            true,
            "/data",
            Optional.empty(),
            List.of("/opt/db/etcd", "--name", "cp1"),
            List.of("ETCD_DATA_DIR=/data"),
            Optional.empty(),
            "/",
            digests,
            Optional.empty());
    String path = InstallationRecord.FOLDER + "/etcd.service.json";
    need(
        path,
        new String(new RecordCodec(Map.of(), Map.of()).write(record), StandardCharsets.UTF_8));

    assertEachFileIsNeeded();
  }

  @Test
  void checksStaticPodWithoutControlPlane() throws Exception {
    need(
        MANIFESTS + "etcd.yaml",
        pod("etcd", ", --name=cp1, --data-dir=/data", "/disk", "/data", "false"));
    need(
        PACKAGED + "kubelet.service.d/20-etcd.conf",
        "[Service]\nExecStart=/usr/bin/kubelet --config=/opt/kubelet.yaml\n");
    need("/opt/kubelet.yaml", "staticPodPath: /etc/kubernetes/manifests\n");

    assertEachFileIsNeeded();
  }

  @Test
  void checksControlPlaneInUnits() throws Exception {
    need(UNITS + "etcd.service", "[Service]\nExecStart=/usr/bin/etcd --name=cp1\n");
    need(
        UNITS + "kube-apiserver.service",
        "[Service]\nExecStart=/usr/bin/kube-apiserver --admission-control-config-file=/opt/k8s/admission.json\n");
    need(
        "/opt/k8s/admission.json",
        "{\"kind\": \"AdmissionConfiguration\", \"plugins\": [{\"path\": \"limits\"}]}");
    need("/opt/k8s/limits", "limits: []");
    need(
        UNITS + "kube-scheduler.service",
        "[Service]\nExecStart=/usr/bin/kube-scheduler --config=/opt/k8s/scheduler.yaml\n");
    need("/opt/k8s/scheduler.yaml", "kubeconfig: /opt/k8s/scheduler.kubeconfig");
    need("/opt/k8s/scheduler.kubeconfig", "client-key: /opt/k8s/scheduler.key");
    need("/opt/k8s/scheduler.key", "key");

    assertEachFileIsNeeded();
  }

  @Test
  void checksK3s() throws Exception {
    installRancher("k3s", "k3s.service", " -c /opt/k3s.yaml");
    need("/opt/k3s.yaml", "private-registry: /opt/registries.yaml\n");
    need("/opt/k3s.yaml.d/kubelet.yaml", "kubelet-arg: [config-dir=/opt/kubelet.d, v=2]\n");
    need("/opt/registries.yaml", "mirrors: {}");
    need("/opt/kubelet.d/10-pods.conf", "maxPods: 200");
    need("/var/lib/rancher/k3s/agent/etc/containerd/config.toml.tmpl", "version = 2");
    need("/var/lib/rancher/k3s/agent/etc/kubelet.conf.d/50-own.conf", "maxPods: 200");
    write("/var/lib/rancher/k3s/agent/etc/kubelet.conf.d/00-k3s-defaults.conf", "generated");

    assertEachFileIsNeeded();
  }

  @Test
  void checksRke2() throws Exception {
    installRancher("rke2", "rke2-server.service", "");
    need("/etc/rancher/rke2/config.yaml", "kube-apiserver-extra-mount: ['/opt/api:/inside:ro']\n");
    need("/opt/api/token.csv", "token");
    need("/var/lib/rancher/rke2/server/manifests/shop.yaml", "kind: Namespace");

    assertEachFileIsNeeded();
  }

  private void installRancher(String program, String unit, String flags) throws IOException {
    need(
        PACKAGED + unit,
        "[Service]\nExecStart=/usr/local/bin/" + program + " server" + flags + "\n");
    String server = "/var/lib/rancher/" + program + "/server/";
    need(server + "db/etcd/name", "cp1");
    for (String file :
        List.of(
            "token",
            "cred/passwd",
            "tls/etcd/server-ca.crt",
            "tls/etcd/client.crt",
            "tls/etcd/client.key")) {
      need(server + file, "x");
    }
  }

  @Test
  void checksK0s() throws Exception {
    need(
        UNITS + "k0scontroller.service",
        "[Service]\nExecStart=/usr/bin/k0s controller -c /opt/k0s.yaml\n");
    need(
        "/opt/k0s.yaml",
        "spec:\n  api:\n    extraArgs:\n      audit-policy-file: /opt/audit.yaml\n");
    need("/opt/audit.yaml", "rules: []");
    for (String file :
        List.of(
            "sa.key", "etcd/ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key")) {
      need("/var/lib/k0s/pki/" + file, "x");
    }

    assertEachFileIsNeeded();
  }

  @Test
  void checksStore() throws Exception {
    need(
        UNITS + "lodestone-store.service",
        "[Service]\nExecStart=/usr/bin/lodestone store --config-file /etc/store.yaml\n");
    need("/etc/store.yaml", "name: cp1\ndata-dir: /store\n");

    assertEachFileIsNeeded();
  }

  @Test
  void isNotReadyUntilInstalledAgentAndRepairAreKept() throws Exception {
    need(UNITS + "db.service", "[Service]\nExecStart=/usr/bin/etcd --name=cp1\n");
    need(UNITS + "db.service.d/lodestone-repair.conf", "[Service]\nRestartSec=5\n");
    write(
        UNITS + "lodestone-repair-db.service",
        "[Service]\nExecStart=/bin/bash guard lodestone recover --config " + AGENT + "\n");
    installAgent(ENDPOINT);
    List<String> own = List.of(AGENT, "/etc/lodestone/agent.env", "/etc/lodestone/password");

    assertThat(judge(keep()).gaps())
        .asString()
        .contains("the backup agent does not come back", "automatic repair does not come back")
        .contains(own);

    own.forEach(this::select);
    needed.addAll(own);
    assertEachFileIsNeeded();
  }

  @Test
  void ignoresAgentOfAnotherCluster() throws Exception {
    need(UNITS + "etcd.service", "[Service]\nExecStart=/usr/bin/etcd --name=cp1\n");
    installAgent("http://127.0.0.1:2383");

    assertEachFileIsNeeded();
  }

  private void installAgent(String endpoint) throws IOException {
    write(
        UNITS + "lodestone-agent.service",
        "[Service]\nEnvironmentFile=-/etc/lodestone/agent.env\nExecStart=/usr/bin/lodestone backup agent\n");
    write(UNITS + "multi-user.target.wants/lodestone-agent.service", "");
    write(
        AGENT,
        """
        clusters:
          default:
            source:
              endpoints: ['%s']
              user: root
              password-file: /etc/lodestone/password
            repository: {address: /backups, keyset: /etc/lodestone/default.keyset.json}
        """
            .formatted(endpoint));
    for (String name : List.of("agent.env", "password", "default.keyset.json")) {
      write("/etc/lodestone/" + name, "secret");
    }
  }

  @Test
  void namesUsedFileThatListWithoutAutoLeavesOut() throws Exception {
    write(UNITS + "etcd.service", "[Service]\nExecStart=/usr/bin/etcd --name=cp1\n");
    write(UNITS + "etcd.service.d/data.conf", "[Service]\nEnvironment=ETCD_DATA_DIR=/disk\n");
    selection = FileSelection.parse(UNITS + "etcd.service");

    assertThat(judge(keep()).gaps()).singleElement().asString().contains("data.conf");
  }

  @Test
  void isNotReadyWithDropInBelowRunEvenIfItIsKept() throws Exception {
    String dropIn = "/run/systemd/system/etcd.service.d/20-boot.conf";
    write(UNITS + "etcd.service", "[Service]\nExecStart=/usr/bin/etcd --name=cp1\n");
    write(dropIn, "[Service]\nEnvironment=ETCD_DATA_DIR=/disk\n");

    assertThat(judge(keep()).gaps()).singleElement().asString().contains(dropIn, "reboot");

    select(dropIn);
    assertThat(judge(keep()).gaps()).singleElement().asString().contains(dropIn, "reboot");
  }

  @Test
  void isNotReadyWithEnvironmentFileBelowRunUnlessUnitWritesIt() throws Exception {
    need(
        UNITS + "etcd.service",
        "[Service]\nEnvironmentFile=-/run/etcd.env\nExecStart=/usr/bin/etcd --name=cp1\n");
    write("/run/etcd.env", "ETCD_DATA_DIR=/disk\n");

    assertThat(judge(keep()).gaps()).singleElement().asString().contains("/run/etcd.env");

    need(UNITS + "etcd.service.d/env.conf", "[Service]\nExecStartPre=/opt/write-env\n");
    need("/opt/write-env", "#!/bin/sh\necho ETCD_DATA_DIR=/disk >/run/etcd.env\n");
    assertEachFileIsNeeded();
  }

  private void assertEachFileIsNeeded() throws Exception {
    List<KeptFile> kept = keep();
    assertThat(FileSetNotes.without(kept))
        .filteredOn(file -> file.contentBase64().isPresent())
        .map(KeptFile::path)
        .containsExactlyInAnyOrderElementsOf(needed);
    RecoveryReadiness whole = judge(kept);
    assertThat(whole.state()).as("%s", whole.gaps()).isEqualTo(State.READY);
    for (String path : needed) {
      RecoveryReadiness rest = judge(without(kept, path));
      assertThat(rest.state()).as("without " + path).isEqualTo(State.INCOMPLETE);
      if (!InstallationRecord.includes(path)) {
        assertThat(rest.gaps()).asString().contains(path);
      }
    }
  }

  private static List<KeptFile> without(List<KeptFile> files, String path) {
    return files.stream().filter(file -> !file.path().equals(path)).toList();
  }

  private void select(String path) {
    selection = selection.and(FileSelection.parse(path));
  }

  private List<KeptFile> keep() throws IOException {
    new FileKeeper(
            folder.resolve("root"),
            selection,
            List.of(Endpoint.parse(ENDPOINT)),
            "cp1",
            Clock.systemUTC())
        .keep(sets("backup"));
    return newest();
  }

  private List<KeptFile> newest() throws IOException {
    return sets("backup").at("cp1", Instant.MAX).orElseThrow().files();
  }

  private RecoveryReadiness judge(List<KeptFile> files) throws Exception {
    FileSets sets = sets("changed");
    sets.add("cp1", new FileSet(Instant.EPOCH, files));
    MemberList.Entry voter =
        new MemberList.Entry("1", "cp1", List.of("http://10.0.0.1:2380"), List.of(), false);
    return RecoveryReadiness.of(sets, new RecordedMembers(List.of(voter), true), Instant.EPOCH);
  }

  private FileSets sets(String name) {
    return new FileSets(ObjectStores.open(folder.resolve(name).toString()), KEYSET);
  }

  private void need(String path, String text) throws IOException {
    write(path, text);
    needed.add(path);
  }

  private void write(String path, String text) throws IOException {
    Path file = folder.resolve("root" + path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
