package io.lodestone.restore.machine.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.Shortfall;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.archive.SnapshotImport;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.Kubernetes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Runs kubectl against a real API server. The tests register Nodes as a kubelet does. */
@Tag("slow")
@EnabledIf("io.lodestone.testkit.Kubernetes#isInstalled")
final class ControlPlaneRoleTest {
  private static final String ROLE = "node-role.kubernetes.io/control-plane";
  private static final String NOT_BALANCED =
      "node.kubernetes.io/exclude-from-external-load-balancers";
  private static final String LABELS = "{" + ROLE + ": '', " + NOT_BALANCED + ": ''}";
  private static final String TAINT = "[{key: " + ROLE + ", effect: NoSchedule}]";

  @TempDir static Path folder;
  private static EtcdCluster etcd;
  private static Kubernetes api;

  private final List<String> warnings = new ArrayList<>();
  private final List<Shortfall> shortfalls = new ArrayList<>();
  private Machine machine;

  @BeforeAll
  static void start() throws Exception {
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
    api = Kubernetes.start(folder.resolve("api"), etcd.endpoints().get(0));
  }

  @AfterAll
  static void stop() {
    api.close();
    etcd.close();
  }

  @BeforeEach
  void installMachine(@TempDir Path root) throws Exception {
    api.kubectl("delete", "nodes", "--all");
    machine = new Machine(root, "cp1.example.com", Optional.empty());
    write("/etc/kubernetes/admin.conf", Files.readString(api.kubeconfig()));
    write(
        KubeletLogin.ROTATED,
        Files.readString(
            CertificateAuthority.named("ca", root).issueEc("system:node:cp1").certificate()));
    program(
        "kubectl",
        "exec %s --cache-dir=%s \"$@\""
            .formatted(
                Kubernetes.apiServers().get(0).resolveSibling("kubectl"), folder.resolve("cache")));
  }

  @Test
  void restartsKubeletAndMarksItsNewNodeLikeTheOthers() throws Exception {
    register("cp2", LABELS, TAINT);
    register("worker", "{}", "[]");
    program(
        "systemctl",
        "case \"$*\" in *restart*kubelet*) %s --kubeconfig=%s create -f %s;; *) echo active;; esac"
            .formatted(
                machine.resolve("/usr/bin/kubectl"),
                api.kubeconfig(),
                manifest("cp1", "{}", "[]")));

    restoreRole(Duration.ofMinutes(1));

    assertThat(ofNode(".metadata.labels")).contains(ROLE, NOT_BALANCED);
    assertThat(ofNode(".spec.taints")).contains(ROLE);
    assertThat(warnings).singleElement().asString().contains("cp1 had lost its role");
  }

  @Test
  void addsNoTaintThatAnotherControlPlaneLacks() throws Exception {
    register("cp2", LABELS, TAINT);
    register("cp3", "{" + ROLE + ": ''}", "[]");
    register("cp1", "{}", "[]");

    restoreRole(Duration.ZERO);

    assertThat(ofNode(".metadata.labels")).contains(ROLE).doesNotContain(NOT_BALANCED);
    assertThat(ofNode(".spec.taints")).doesNotContain(ROLE);
  }

  @Test
  void restoresOwnLabelsAndTaintsFromBackup() throws Exception {
    register("cp2", LABELS, TAINT);
    register(
        "cp1",
        "{team: db, disk: hdd, kubernetes.io/arch: arm64}",
        "[{key: dedicated, value: db, effect: NoSchedule}]");
    api.kubectl("delete", "node", "cp1");
    register("cp1", "{disk: ssd}", "[]");
    Path snapshot = folder.resolve("snapshot.db");
    try (EtcdConnection member = EtcdConnection.open(ClientOptions.of(etcd.member(0).endpoint()));
        Repository backup =
            Repository.openOrCreate(ObjectStores.open(folder.resolve("backup").toString()))) {
      member.downloadSnapshot(member.endpoints().get(0), snapshot);
      SnapshotImport.of(List.of(snapshot.toString())).into(backup);
      DeletedNodes deleted =
          DeletedNodes.in(new BackupContents(backup, backup.lineages().get(0), folder));

      new ControlPlaneRole(machine, deleted, this::report).restore(Duration.ZERO);
    }

    assertThat(ofNode(".metadata.labels")).contains(ROLE, "team", "ssd").doesNotContain("arm64");
    assertThat(ofNode(".spec.taints")).contains(ROLE, "dedicated");
  }

  @Test
  void leavesExistingNodeAlone() throws Exception {
    register("cp2", LABELS, TAINT);
    register("cp1", LABELS, "[]");

    restoreRole(Duration.ZERO);

    assertThat(ofNode(".spec.taints")).doesNotContain(ROLE);
    assertThat(warnings).isEmpty();
  }

  @Test
  void leavesTaintOfOnlyControlPlaneToAdministrator() throws Exception {
    register("cp1", "{}", "[]");

    restoreRole(Duration.ZERO);

    assertThat(ofNode(".metadata.labels")).contains(ROLE);
    assertThat(ofNode(".spec.taints")).doesNotContain(ROLE);
    assertThat(warnings).singleElement().asString().contains("kubectl taint node cp1");
  }

  @Test
  void saysWhatToRunIfNodeCannotBeChecked() throws Exception {
    restoreRole(Duration.ZERO);
    Files.delete(machine.resolve("/usr/bin/kubectl"));
    restoreRole(Duration.ofMinutes(1));

    assertThat(shortfalls)
        .hasSize(2)
        .allMatch(one -> one.hint().contains("kubectl label node cp1 "));
    assertThat(shortfalls.get(0).description()).contains("has not registered");
    assertThat(shortfalls.get(1).description()).contains("has no program kubectl");
  }

  @Test
  void copiesRoleAndTaintToRenamedNode() throws Exception {
    register("old", LABELS, TAINT);
    register("cp1", "{}", "[]");

    RenamedNode.find(machine, HostMap.parse(List.of("old=cp1"))).orElseThrow().inheritRole();

    assertThat(ofNode(".metadata.labels")).contains(ROLE);
    assertThat(ofNode(".spec.taints")).contains(ROLE);
  }

  @Test
  void pointsRestoredKubeadmConfigAtExternalEtcdOnce() throws Exception {
    api.kubectl(
        "create",
        "configmap",
        "kubeadm-config",
        "--namespace=kube-system",
        "--from-literal=ClusterConfiguration=dns: {}\netcd:\n  local:\n    dataDir: /var/lib/etcd\nkind: ClusterConfiguration\n");
    write(
        StaticPod.manifestOf("kube-apiserver"),
        "spec: {containers: [{name: kube-apiserver, command: [kube-apiserver, '--etcd-servers=https://etcd1:2379', --etcd-cafile=/ca, --etcd-certfile=/cert, --etcd-keyfile=/key]}]}");
    KubeadmConfigUpdate update =
        new KubeadmConfigUpdate(
            machine, new InstallationFinder(machine).findMemberOrControlPlane(Optional.empty()));

    assertThat(update.run().orElseThrow().text()).contains("it now has etcd.external");

    assertThat(
            api.kubectl(
                "get", "configmap/kubeadm-config", "--namespace=kube-system", "--output=yaml"))
        .contains("external:", "- https://etcd1:2379", "keyFile: /key", "dns: {}")
        .doesNotContain("local:");
    assertThat(update.run()).isEmpty();
  }

  private void report(Remark remark) {
    remark.reportTo(warnings::add, shortfalls::add);
  }

  private void restoreRole(Duration timeout) throws InterruptedException {
    new ControlPlaneRole(machine, DeletedNodes.NONE, this::report).restore(timeout);
  }

  private static String ofNode(String field) throws Exception {
    return api.kubectl("get", "node", "cp1", "--output=jsonpath={" + field + "}");
  }

  private static void register(String name, String labels, String taints) throws Exception {
    api.kubectl("create", "--validate=false", "-f", manifest(name, labels, taints).toString());
  }

  private static Path manifest(String name, String labels, String taints) throws IOException {
    return Files.writeString(
        folder.resolve(name + ".yaml"),
        "apiVersion: v1\nkind: Node\nmetadata: {name: %s, labels: %s}\nspec: {taints: %s}\n"
            .formatted(name, labels, taints));
  }

  private void program(String name, String script) throws IOException {
    assertThat(
            write("/usr/bin/" + name, "#!/bin/sh\n" + script + "\n").toFile().setExecutable(true))
        .isTrue();
  }

  private Path write(String path, String text) throws IOException {
    Files.createDirectories(machine.resolve(path).getParent());
    return Files.writeString(machine.resolve(path), text);
  }
}
