package io.lodestone.e2e.debian;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Upgrades the Debian package under a running agent and automatic repair, and then loses etcd's
 * data. The earlier package is that of {@link KubeadmLab#installPreviousLodestone}.
 */
@Tag("slow")
@Tag("lab")
@EnabledIf("io.lodestone.e2e.lab.KubeadmLab#isPossible")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class PackageUpgradeTest {
  private KubeadmLab lab;
  private LabMachine machine;

  @BeforeEach
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void installPreviousPackage() throws Exception {
    lab = new KubeadmLab(EtcdRelease.of("3.5"), "package-upgrade");
    lab.startHub();
    machine = lab.addEtcdMachine("cp1", /* withLabRelease= */ true);
    machine.run("systemctl restart etcd");
    lab.installPreviousLodestone(machine);
  }

  @AfterEach
  void closeLab() throws IOException {
    lab.close();
  }

  @Test
  void repairsAndRecoversAfterUpgrade() throws Exception {
    String lease = machine.query("etcdctl lease grant 3600 | cut -d' ' -f2");
    machine.run("etcdctl put /lock held --lease " + lease);
    machine.run("lodestone init s3://backups/prod --service --auto-repair </dev/null");
    backUp("before");
    long pointBeforeUpgrade = revision();
    // The earlier build leaves the records of a repair, which the later one has to read.
    loseDataAndRestart();
    assertServes("before", lease);
    backUp("repaired");

    upgrade();
    backUp("upgraded");
    machine.run("lodestone status && lodestone backup verify");

    loseDataAndRestart();
    assertServes("upgraded", lease);
    backUp("latest");

    long seen = revision();
    assertThat(machine.run("lodestone recover --yes --replace-running --at " + pointBeforeUpgrade))
        .containsOnlyOnce("was replaced after this point")
        .contains("up to revision " + seen);
    assertThat(machine.query("etcdctl get /setting --print-value-only")).isEqualTo("before");
    assertThat(machine.query("etcdctl get /lock --print-value-only")).isEqualTo("held");
    assertThat(machine.query("etcdctl lease list")).doesNotContain(lease);
    assertThat(revision()).isGreaterThan(seen);

    machine.run("lodestone recover --yes --undo");
    assertServes("latest", lease);

    // The changelog asks for this step.
    machine.run("lodestone init --auto-repair </dev/null");
    backUp("reinstalled");
    loseDataAndRestart();
    assertServes("reinstalled", lease);
    backUp("last");
    machine.run("lodestone status && lodestone restore drill");
  }

  private void upgrade() throws Exception {
    String agent = machine.mainPid("lodestone-agent");
    String etcd = machine.mainPid("etcd");

    lab.installLodestone(machine);

    machine.run("lodestone --version");
    assertThat(machine.mainPid("lodestone-agent")).isNotIn(agent, "0");
    assertThat(machine.mainPid("etcd")).isEqualTo(etcd);
  }

  private void backUp(String value) throws Exception {
    machine.run("etcdctl put /setting " + value);
    machine.awaitSuccess("lodestone backup get /setting | grep -w " + value);
  }

  private void loseDataAndRestart() throws Exception {
    long seen = revision();
    machine.run("systemctl stop etcd; rm -r /var/lib/etcd/default/member; systemctl start etcd");
    assertThat(revision()).isGreaterThan(seen);
  }

  private void assertServes(String value, String lease) throws Exception {
    assertThat(machine.query("etcdctl get /setting --print-value-only")).isEqualTo(value);
    assertThat(machine.query("etcdctl lease timetolive --keys " + lease)).contains("[/lock]");
  }

  private long revision() throws Exception {
    return Long.parseLong(
        machine.query("etcdctl get /setting -w fields | sed -n 's/^\"Revision\" : //p'"));
  }
}
