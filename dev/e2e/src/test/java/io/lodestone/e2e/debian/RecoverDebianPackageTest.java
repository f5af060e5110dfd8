package io.lodestone.e2e.debian;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.ShellWords;
import io.lodestone.e2e.kubeadm.KubeadmAccidents;
import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Isolated;

/** Debian's own package of etcd, set up with TLS, on machines of the {@link KubeadmLab}. */
@Tag("slow")
@Tag("lab")
@Isolated
@EnabledIf("io.lodestone.e2e.lab.KubeadmLab#isPossible")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class RecoverDebianPackageTest {
  private static final String RECOVER = "lodestone recover" + KubeadmAccidents.BACKUP;
  private static final String INSTALL_ETCD =
      "dpkg --install /opt/etcd-server.deb >/dev/null; systemctl is-active etcd";

  private final String keyset = Keyset.generate().toJson();
  private KubeadmLab lab;

  @BeforeEach
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void backUp(TestInfo test) throws Exception {
    lab = new KubeadmLab(EtcdRelease.of("3.5"), test.getTestMethod().orElseThrow().getName());
    lab.startHub();
    LabMachine cp1 = freshMachine("cp1");
    cp1.run(
        """
        systemctl stop etcd; rm -r /var/lib/etcd/default
        for name in ca server; do
          /usr/lib/lab/kubernetes/kubeadm init phase certs etcd-$name --cert-dir /etc --kubernetes-version $(/usr/lib/lab/kubernetes/kubeadm version -o short)
        done
        chown -R etcd /etc/etcd
        printf 'ETCD_%s\\n' {LISTEN,ADVERTISE}_CLIENT_URLS=https://192.0.2.11:2379 {LISTEN,INITIAL_ADVERTISE}_PEER_URLS=http://192.0.2.11:2380 \\
          INITIAL_CLUSTER=cp1=http://192.0.2.11:2380 CLIENT_CERT_AUTH=true TRUSTED_CA_FILE=/etc/etcd/ca.crt \\
          CERT_FILE=/etc/etcd/server.crt KEY_FILE=/etc/etcd/server.key >>/etc/default/etcd
        systemctl start etcd""");
    cp1.run(etcdctl("cp1") + "put precious 42");
    cp1.run("lodestone init s3://backups/prod --keyset keyset.json --service; rm keyset.json");
    cp1.awaitSuccess("lodestone backup files >kept; grep agent.yaml kept");
    assertThat(cp1.query("cat kept")).doesNotContain("keyset");
  }

  @AfterEach
  void closeLab() throws IOException {
    lab.close();
  }

  private LabMachine freshMachine(String name) throws Exception {
    LabMachine machine = lab.replace(name);
    lab.installLodestone(machine);
    machine.run(INSTALL_ETCD);
    String unused = machine.query("echo " + ShellWords.quote(keyset) + " >keyset.json");
    return machine;
  }

  private static String etcdctl(String host) {
    return "cd /etc/etcd; /usr/lib/lab/etcd/etcdctl --cacert ca.crt --cert server.crt --key server.key --endpoints https://"
        + host
        + ":2379 ";
  }

  @Test
  void replacesDefaultsOfFreshPackageAndUndoesThat() throws Exception {
    LabMachine cp1 = freshMachine("cp1");

    assertThat(cp1.followGuide(RECOVER))
        .containsPattern("replace +/etc/default/etcd")
        .contains("the agent has backed up");

    assertThat(cp1.run(etcdctl("cp1") + "get precious")).contains("42");
    assertThat(cp1.query("ss -ltn")).doesNotContain("127.0.0.1:2379");
    cp1.run(etcdctl("cp1") + "put later written");
    cp1.awaitSuccess("lodestone backup get later | grep written");

    // The package's own cluster has other addresses, so its revision cannot be raised.
    assertThat(cp1.followGuide("lodestone recover --undo", 3))
        .contains("using cluster default", "back at their old revision");
    assertThat(cp1.query("cat /etc/default/etcd")).doesNotContain("192.0.2.11");

    // An undo withdraws the plan from the repository that the settings name.
    String pair =
        "lodestone recover --initial-cluster cp1=http://192.0.2.11:2380,cp2=http://192.0.2.12:2380";
    assertThat(cp1.run("! " + pair + " --yes --quorum-timeout 5s"))
        .contains("Its log ends with", "192.0.2.12:2380", "election");
    LabMachine cp2 = freshMachine("cp2");
    String join = RECOVER + " --dry-run --map cp1=cp2,192.0.2.11=192.0.2.12";
    assertThat(cp2.run(join)).contains("started by another machine");
    cp1.followGuide("lodestone recover --undo");
    assertThat(cp2.run(join)).doesNotContain("started by another machine");
  }

  @Test
  void movesToNewMachineThatHasAnotherBuild() throws Exception {
    LabMachine cp4 = lab.replace("cp4");
    cp4.run(
        INSTALL_ETCD
            + "; install -D /dev/stdin /opt/lodestone/lodestone <<<'echo lodestone 0.0.1'; ln -s /opt/lodestone/lodestone /usr/bin");
    LabMachine cp1 = lab.machine("cp1");
    String recover = "lodestone recover --yes --hosts root@cp4";
    assertThat(cp1.run("! " + recover)).contains("--copy-program");
    recover += " --remote-command 'sudo -n lodestone' --copy-program --map cp1=cp4";
    assertThat(cp1.run("! " + recover))
        .contains("listens on 192.0.2.11, but cp4 has 192.0.2.14", "--map");
    recover += ",192.0.2.11=192.0.2.14";
    assertThat(cp1.run("! " + recover)).contains("still has a quorum").doesNotContain("copying");
    cp1.run("systemctl stop lodestone-agent etcd");

    assertThat(cp1.run(recover)).contains("the agent has backed up");

    assertThat(cp4.run(etcdctl("cp4") + "get precious")).contains("42");
    assertThat(cp4.query("lodestone --version")).isEqualTo("lodestone 0.0.1");
  }

  @Test
  void startsNoAgentOnCopyOfRunningCluster() throws Exception {
    LabMachine original = lab.machine("cp1");
    original.run("systemd-run sh -c 'while sleep 1; do " + etcdctl("cp1") + "put busy yes; done'");
    LabMachine copy = freshMachine("cp4");
    copy.run("ip route add unreachable 192.0.2.11");

    assertThat(copy.run("! " + RECOVER + " --yes --map cp1=cp4,192.0.2.11=192.0.2.14"))
        .contains("this one is a copy");

    assertThat(copy.query("! systemctl is-active lodestone-agent")).isEqualTo("inactive");
    original.run(etcdctl("cp1") + "put later written");
    original.awaitSuccess("lodestone backup get later | grep written");
    original.followGuide("lodestone status");
  }
}
