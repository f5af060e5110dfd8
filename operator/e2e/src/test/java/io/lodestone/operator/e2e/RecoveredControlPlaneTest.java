package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.cli.Lodestone;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code lodestone recover} on the node, with kubeadm's own manifest and certificates. Runs with
 * {@code -Dlodestone.recover.kills=N}, and kills so many recoveries.
 */
@OnNode
@Isolated
@Tag("slow")
@EnabledIfSystemProperty(named = "lodestone.recover.kills", matches = ".*")
final class RecoveredControlPlaneTest {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveredControlPlaneTest.class);
  private static final String PKI = "/etc/kubernetes/pki/etcd/";
  private static final String TLS =
      " --cacert=%sca.crt --cert=%1$shealthcheck-client.crt --key=%1$shealthcheck-client.key"
          .formatted(PKI);
  private static final List<String> STEPS =
      List.of("restoring", "stopping", "swapping", "starting", "waiting", "verifying");

  @TempDir Path folder;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void oneCommandBringsTheEarlierStateBackWheneverItIsKilled(KubernetesNode node) throws Exception {
    Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
    node.kubectl("create", "configmap", "precious", "--from-literal=answer=42");
    KubernetesNode.run(
        lodestone(
            node,
            "backup snapshot --keep-files=auto --endpoints=https://127.0.0.1:2379 --cacert=%sca.crt --cert=%1$shealthcheck-client.crt --key=%1$shealthcheck-client.key"
                .formatted(PKI)));
    node.kubectl("delete", "configmap/precious");
    node.kubectl("create", "configmap", "later");

    long seed = Long.getLong("lodestone.recover.seed", System.nanoTime());
    Random random = new Random(seed);
    List<String> recover =
        lodestone(node, "recover --yes --replace-running --installation=kubeadm --output=json");
    for (int round = 0; round < Integer.getInteger("lodestone.recover.kills"); round++) {
      String step = killAtRandom(recover, folder.resolve(round + ".log"), random);
      LOG.warn("seed {}, round {}: killed after '{}'", seed, round, step);
      if (round % 2 == 0) {
        assertThat(KubernetesNode.run(recover)).contains("\"proved\" : true");
        awaitConfigMap(node, "precious");
      }
      KubernetesNode.run(lodestone(node, "recover --undo --yes"));
      awaitConfigMap(node, "later");
    }

    DurableFiles.deleteTree(node.folder().resolve("lib/etcd"));
    DurableFiles.deleteTree(node.folder().resolve("kubernetes/pki"));
    String said =
        KubernetesNode.run(lodestone(node, "recover --yes --installation=kubeadm --output=json"));
    LOG.warn(said);
    assertThat(said).contains("\"proved\" : true");
    TestNamespace.eventually("the earlier state")
        .ignoreException(UncheckedIOException.class)
        .untilAsserted(
            () ->
                assertThat(node.kubectl("get", "configmaps"))
                    .contains("precious")
                    .doesNotContain("later"));
  }

  /** The node has no systemd, so a script restarts its kubelet in place of systemctl. */
  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void stopsAndStartsPodUnderKubeletWithoutApiServer(KubernetesNode node) throws Exception {
    Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
    node.kubectl("create", "configmap", "before-power-cut");
    KubernetesNode.run(
        lodestone(
            node, "backup snapshot --keep-files=auto --endpoints=https://127.0.0.1:2379" + TLS));
    Path systemctl = Files.createDirectory(folder.resolve("sbin")).resolve("systemctl");
    Files.writeString(
        systemctl,
        "#!/bin/sh\n[ $1 = restart ] && cd %s && touch kubelet.off $0.called && sleep 3 && rm kubelet.off\n"
            .formatted(node.folder()));
    assertThat(systemctl.toFile().setExecutable(true)).isTrue();
    shell(
        node,
        "mount --bind "
            + systemctl.getParent()
            + " /usr/local/sbin; mkdir -p /run/systemd/system; echo ExecStart=/usr/bin/kubelet >/run/systemd/system/kubelet.service");
    node.switchOff("kube-apiserver");
    try {
      shell(node, systemctl + " restart; rm " + systemctl + ".called");
      TestNamespace.eventually("the kubelet")
          .ignoreException(UncheckedIOException.class)
          .until(() -> shell(node, "bash -c ': </dev/tcp/127.0.0.1/10248' && sleep 5").isEmpty());
      String recover =
          "recover --yes --replace-running --installation=kubeadm --output=json --quorum-timeout=1m";
      assertThat(KubernetesNode.run(lodestone(node, recover))).contains("\"proved\" : true");

      // Kills the process that has locked the database, and damages the file.
      shell(
          node,
          "cd /var/lib/etcd/member/snap && kill -9 $(grep \":$(stat -c %i db) \" /proc/locks | awk '{print $5}')"
              + " && dd if=/dev/zero of=db bs=8k count=1 conv=notrunc");
      shell(node, "rm -f /var/lib/lodestone-recover/journal.json " + systemctl + ".called");

      TestNamespace.eventually("a long back-off")
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () ->
                  TestNamespace.read(node.folder().resolve("kubelet.log"))
                      .contains("back-off 40s restarting failed container=etcd"));
      assertThat(KubernetesNode.run(lodestone(node, recover))).contains("\"proved\" : true");
      assertThat(Path.of(systemctl + ".called")).exists();
    } finally {
      shell(node, "umount /usr/local/sbin; rm -r /run/systemd /var/lib/lodestone-recover");
      node.switchOn("kube-apiserver");
    }
    assertThat(node.kubectl("get", "configmaps")).contains("before-power-cut");
    assertThat(KubernetesNode.run(lodestone(node, "recover --rehearse")))
        .containsPattern("files of node +passed")
        .containsPattern("certificates of node +passed");
  }

  @Test
  void rejoinsFoundingStaticPod(KubernetesNode node) throws Exception {
    node.kubectl("create", "configmap", "before-rejoin");
    List<ChildProcess> others = new ArrayList<>();
    try {
      for (int port : List.of(3379, 4379)) {
        others.add(addVoter(node, port));
      }
      TestNamespace.eventually("the last voter")
          .ignoreException(UncheckedIOException.class)
          .until(
              () -> shell(node, etcdctl("--endpoints=https://127.0.0.1:4379 get none")).isEmpty());
      DurableFiles.deleteTree(node.folder().resolve("lib/etcd/member"));

      List<String> rejoin =
          JavaProgram.command(
              Lodestone.class,
              List.of(),
              "recover",
              "--rejoin",
              "--yes",
              "--installation=kubeadm",
              "--quorum-timeout=2m",
              "--via=https://127.0.0.1:3379");
      try (ChildProcess run =
          ChildProcess.start(node.within(rejoin), Map.of(), folder.resolve("rejoin.log"))) {
        assertThat(run.waitFor(300)).as(run.output()).isZero();
      }

      List<String> members = shell(node, etcdctl("member list")).lines().toList();
      assertThat(members).hasSize(3).allMatch(line -> line.endsWith("false"));
      for (String member : members.stream().filter(line -> line.contains("other")).toList()) {
        String id = member.split(",", -1)[0];
        TestNamespace.eventually("the removal")
            .ignoreException(UncheckedIOException.class)
            .until(
                () ->
                    !shell(
                            node,
                            etcdctl("member remove " + id + " >/dev/null 2>&1; ")
                                + etcdctl("member list"))
                        .contains(id));
      }
      awaitConfigMap(node, "before-rejoin");
    } finally {
      others.forEach(ChildProcess::close);
    }
  }

  private ChildProcess addVoter(KubernetesNode node, int port) throws IOException {
    String peer = "https://127.0.0.1:" + (port + 1);
    String added =
        TestNamespace.eventually("a new member")
            .ignoreException(UncheckedIOException.class)
            .until(
                () -> shell(node, etcdctl("member add other" + port + " --peer-urls=" + peer)),
                text -> text.contains("ETCD_NAME"));
    String variables =
        added.lines().filter(line -> line.startsWith("ETCD_")).collect(Collectors.joining(" "));
    String tls =
        " --cert-file=%speer.crt --key-file=%1$speer.key --trusted-ca-file=%1$sca.crt"
            .formatted(PKI);
    String line =
        "exec env %s %s --data-dir=%s --listen-peer-urls=%s --listen-client-urls=https://127.0.0.1:%s --advertise-client-urls=https://127.0.0.1:%5$s"
            .formatted(
                variables, EtcdRelease.of("3.5").etcd(), folder.resolve("data" + port), peer, port);
    return ChildProcess.start(
        node.within(List.of("sh", "-c", line + tls + tls.replace(" --", " --peer-"))),
        Map.of(),
        folder.resolve(port + ".log"));
  }

  private static String etcdctl(String line) {
    return EtcdRelease.of("3.5").etcdctl() + TLS + " " + line;
  }

  @CanIgnoreReturnValue
  private static String shell(KubernetesNode node, String line) {
    return KubernetesNode.run(node.within(List.of("sh", "-c", line)));
  }

  private List<String> lodestone(KubernetesNode node, String line) {
    String[] words =
        (line
                + " --repository="
                + folder.resolve("backup")
                + " --keyset="
                + folder.resolve("keyset.json"))
            .split(" ", -1);
    return node.within(JavaProgram.command(Lodestone.class, List.of(), words));
  }

  private static String killAtRandom(List<String> command, Path log, Random random)
      throws Exception {
    String step = "node: " + STEPS.get(random.nextInt(STEPS.size()));
    try (ChildProcess killed = ChildProcess.start(command, Map.of(), log)) {
      TestNamespace.eventually(step)
          .pollInterval(Duration.ofMillis(5))
          .until(() -> killed.output().contains(step) || !killed.isAlive());
      boolean unused = killed.endsWithin(Duration.ofMillis(random.nextInt(200)));
      // nsenter's child is the program.
      List<ProcessHandle> programs =
          ProcessHandle.of(killed.pid()).stream().flatMap(ProcessHandle::children).toList();
      programs.forEach(ProcessHandle::destroyForcibly);
      int unusedToo = killed.waitFor(60);
      assertThat(killed.output()).contains(step);
    }
    return step;
  }

  /**
   * Asks etcd, since an undo turns the revision back, which an API server that runs on cannot
   * follow.
   */
  private static void awaitConfigMap(KubernetesNode node, String name) {
    List<String> get =
        List.of(
            EtcdRelease.of("3.5").etcdctl().toString(),
            "--cacert=" + PKI + "ca.crt",
            "--cert=" + PKI + "healthcheck-client.crt",
            "--key=" + PKI + "healthcheck-client.key",
            "get",
            "--keys-only",
            "/registry/configmaps/default/" + name);
    TestNamespace.eventually("the ConfigMap " + name)
        .ignoreException(UncheckedIOException.class)
        .until(() -> KubernetesNode.run(node.within(get)).contains(name));
  }
}
