package io.lodestone.e2e.debian;

import static io.lodestone.e2e.lab.KubeadmLab.FOUNDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabEtcdctl;
import io.lodestone.e2e.lab.LabInstaller;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Upgrades the Debian package on three machines with agents and automatic repair, while the bucket
 * is away. One machine also keeps an unencrypted repository on its disk. The earlier package is
 * that of {@link KubeadmLab#installPreviousLodestone}.
 */
@NullMarked
@Tag("slow")
@Tag("lab")
@Isolated
@EnabledIf("io.lodestone.e2e.lab.KubeadmLab#isPossible")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ClusterUpgradeTest {
  private static final String KEY = "/setting";
  private static final String PLAIN = " --config /var/backups/plain/agent.yaml";
  private static final String JOURNALS =
      "find /var/lib/lodestone /var/tmp -path '*/lodestone-journal.*' -name '*.journal'";

  private KubeadmLab lab;
  private LabMachine first;
  private LabEtcdctl client;

  @BeforeEach
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void backUpWithPreviousPackage(@TempDir Path folder) throws Exception {
    CertificateAuthority ca = CertificateAuthority.named("etcd-ca", folder, Duration.ofDays(365));
    lab = new KubeadmLab(EtcdRelease.of("3.5"), "cluster-upgrade");
    lab.startHub();
    first = lab.machine("cp1");
    client = new LabEtcdctl(lab.machine("hub"), 2379);
    client.issueCertificate(ca);
    for (String host : FOUNDERS) {
      lab.installPreviousLodestone(lab.replace(host));
      lab.machine(host).withAdmin();
    }
    LabInstaller.HAND_WRITTEN.createCluster(lab, ca);
    client.register();
    first.asAdmin(
        "sudo -E lodestone init s3://backups/prod --service --auto-repair"
            + " --hosts admin@cp2,admin@cp3");
    backUp("stored");
    first.asAdmin(
        "sudo lodestone init /var/backups/plain/repository --no-encryption --yes" + PLAIN);
  }

  @AfterEach
  void closeLab() throws IOException {
    lab.close();
  }

  @Test
  void recoversWritesFromOutageJournalOfPreviousPackage() throws Exception {
    lab.machine("hub").run("systemctl stop minio");
    long beforeUpgrade = putIntoJournal("before-upgrade");

    for (String host : FOUNDERS) {
      upgrade(lab.machine(host));
    }
    long afterUpgrade = putIntoJournal("after-upgrade");
    assertPlainBackupContinues("after-upgrade");

    // From here on, the agents' backup has those two writes only in the journal.
    for (String host : FOUNDERS) {
      lab.machine(host).run("systemctl stop etcd; rm -r /var/lib/etcd/*");
    }
    lab.startBucket();
    assertThat(first.asAdmin("sudo lodestone recover --hosts admin@cp1,admin@cp2,admin@cp3"))
        .containsOnlyOnce("looking for members that still run");

    client.assertServes(KEY, "after-upgrade");
    assertThat(valueInBackup(beforeUpgrade)).contains("before-upgrade");
    assertThat(valueInBackup(afterUpgrade)).contains("after-upgrade");

    backUp("recovered");
    assertPlainBackupContinues("recovered");
    assertRepairsItself(lab.machine("cp3"));
    client.assertServes(KEY, "recovered");
    first.asAdmin("sudo lodestone status && sudo lodestone restore drill");
  }

  private void backUp(String value) throws Exception {
    client.put(KEY, value);
    first.awaitSuccess("lodestone backup get " + KEY + " | grep -w " + value);
  }

  private void assertPlainBackupContinues(String value) throws Exception {
    first.asAdmin("sudo lodestone backup run --until-caught-up" + PLAIN);
    assertThat(first.asAdmin("sudo lodestone backup get " + KEY + PLAIN)).contains(value);
  }

  private String valueInBackup(long revision) throws Exception {
    return first.run("lodestone backup get " + KEY + " --at " + revision);
  }

  /** Returns the revision of the put, once the writing agent's journal has changed. */
  private long putIntoJournal(String value) throws Exception {
    for (String host : FOUNDERS) {
      lab.machine(host).run("touch /run/before-put");
    }
    long revision = client.put(KEY, value);
    await("a journal with " + value).atMost(KubeadmLab.TIMEOUT).until(this::hasJournalChanged);
    return revision;
  }

  private boolean hasJournalChanged() throws Exception {
    for (String host : FOUNDERS) {
      String newer = JOURNALS + " -newer /run/before-put 2>/dev/null || :";
      if (!lab.machine(host).query(newer).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private void upgrade(LabMachine machine) throws Exception {
    String agent = machine.mainPid("lodestone-agent");
    String etcd = machine.mainPid("etcd");

    lab.installLodestone(machine);

    assertThat(machine.mainPid("lodestone-agent")).isNotIn(agent, "0");
    assertThat(machine.mainPid("etcd")).isEqualTo(etcd);
  }

  /** The repair runs from the units that the previous package has written. */
  private void assertRepairsItself(LabMachine machine) throws Exception {
    List<String> before = client.voters();

    machine.run("systemctl stop etcd; truncate --size 5000 /var/lib/etcd/member/snap/db");
    machine.run("systemctl start --no-block etcd");
    machine.awaitSuccess("systemctl is-active etcd");

    await().atMost(KubeadmLab.TIMEOUT).untilAsserted(() -> assertThat(client.voters()).hasSize(3));
    assertThat(client.voters()).filteredOn(before::contains).hasSize(2);
  }
}
