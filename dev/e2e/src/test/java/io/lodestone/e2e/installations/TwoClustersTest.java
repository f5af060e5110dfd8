package io.lodestone.e2e.installations;

import static io.lodestone.e2e.lab.KubeadmLab.FOUNDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.ManualPage;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs every job on three machines that have the members of two clusters, each with a password and
 * a keyset of its own. The user has sudo, gets one attempt at each command, and edits no file of
 * Lodestone's or etcd's. After each job, both clusters must serve and be backed up.
 */
@Tag("slow")
@Tag("lab")
@Isolated
@EnabledIf("io.lodestone.e2e.lab.KubeadmLab#isPossible")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class TwoClustersTest {
  private static final String OTHERS = " --hosts admin@cp2,admin@cp3";
  private static final String ALL = " --hosts admin@cp1,admin@cp2,admin@cp3";
  private static final String NEW_HOST = "cp5";
  private static final String KEY = "/config/setting";
  private static final String SHOP_PASSWORD = "password-of-shop";

  private KubeadmLab lab;
  private LabMachine cp1;
  private LabEtcdctl prod;
  private LabEtcdctl shop;
  private int writes;

  @BeforeEach
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void installClusters(@TempDir Path folder) throws Exception {
    CertificateAuthority ca = CertificateAuthority.named("etcd-ca", folder, Duration.ofDays(365));
    lab = new KubeadmLab(EtcdRelease.of("3.5"), "two-clusters");
    lab.startHub();
    cp1 = lab.replace("cp1").withAdmin();
    lab.installLodestone(cp1);
    lab.replace("cp2").withAdmin();
    lab.replace("cp3").withAdmin();
    LabInstaller.HARDENED.createCluster(lab, ca);
    prod = new LabEtcdctl(lab.machine("hub"), 2379);
    shop = new LabEtcdctl(lab.machine("hub"), 2383);
    prod.issueCertificate(ca);
    prod.register();
    shop.register();
    prod.enableAuthentication(LabEtcdctl.ROOT_PASSWORD);
    shop.enableAuthentication(SHOP_PASSWORD);
  }

  @AfterEach
  void closeLab() throws IOException {
    lab.close();
  }

  @Test
  void runsEveryJobAtFirstAttempt() throws Exception {
    backUpBothClusters();
    restoreDeletedPrefix();
    changePasswordAndKey();
    repairMember();
    recoverEarlierPoint();
    resetForgottenPassword();
    moveOneCluster();
    removeLodestone();
  }

  private void backUpBothClusters() throws Exception {
    cp1.asAdmin(
        "sudo -E lodestone init s3://backups/prod --service --auto-repair"
            + login(LabEtcdctl.ROOT_PASSWORD)
            + OTHERS);
    cp1.asAdmin(
        "sudo -E lodestone init s3://backups/shop --cluster shop --installation etcd-shop"
            + login(SHOP_PASSWORD)
            + OTHERS);

    assertBothWork();
    assertThat(cp1.asAdmin("sudo lodestone status")).doesNotContain("not encrypted");
    String read = "! lodestone backup get " + KEY + " --repository s3://backups/shop";
    assertThat(cp1.run(read + " --keyset /etc/lodestone/default.keyset.json")).contains("key");
  }

  private void restoreDeletedPrefix() throws Exception {
    shop.put("/orders/1", "paid");
    shop.deletePrefix("/orders/");
    assertBackedUp(shop, "shop", cp1);

    cp1.asAdmin("sudo lodestone restore keys --cluster shop --prefix /orders/");

    shop.assertServes("/orders/1", "paid");
  }

  private void changePasswordAndKey() throws Exception {
    String update = "sudo lodestone init" + OTHERS;
    String keyset = "/etc/lodestone/shop.keyset.json";
    String before = cp1.query("cat " + keyset);
    String rotate = "sudo lodestone backup keygen --rotate --file " + keyset;
    prod.changePassword("second-password");

    cp1.asAdmin(rotate + "; test $? = 3");
    cp1.asAdmin(update + " --cluster default" + login("second-password"));
    cp1.asAdmin(rotate + " --accept unsaved-key");
    cp1.asAdmin(update);

    assertThat(lab.machine("cp3").query("cat " + keyset))
        .isEqualTo(cp1.query("cat " + keyset))
        .isNotEqualTo(before);
    assertAgentWritesAlone("cp2");
  }

  private void repairMember() throws Exception {
    List<String> before = prod.voters();
    List<String> ofShop = shop.voters();
    LabMachine cp3 = lab.machine("cp3");
    cp3.run("systemctl stop etcd; truncate --size 5000 /var/lib/etcd/member/snap/db");

    cp3.run("systemctl start --no-block etcd");
    cp3.awaitSuccess("systemctl is-active etcd");

    assertBothWork();
    assertThat(prod.voters()).hasSize(3).filteredOn(before::contains).hasSize(2);
    assertThat(shop.voters()).isEqualTo(ofShop);
  }

  /** The machine cp3 is lost too, and comes back with only the etcd program. */
  private void recoverEarlierPoint() throws Exception {
    long point = prod.put("/release", "good");
    prod.put("/release", "bad");
    assertBackedUp(prod, "default", cp1);
    LabInstaller.installEtcd(lab.replace("cp3").withAdmin());

    String recover = "sudo lodestone recover --cluster default --replace-running --at " + point;
    assertThat(cp1.asAdmin(recover + ALL + "; test $? = 3"))
        .containsOnlyOnce("error:")
        .contains("error: the agent on cp3 cannot back up cluster shop");
    LabMachine cp3 = lab.machine("cp3");
    cp3.write("/home/admin/keyset.json", cp1.query("cat /etc/lodestone/shop.keyset.json"));
    cp3.asAdmin(
        "sudo -E lodestone recover --rejoin --repository s3://backups/shop --keyset keyset.json");

    prod.registerAgain();
    prod.assertServes("/release", "good");
    assertBothWork();
    assertAgentWritesAlone("cp3");
  }

  private void resetForgottenPassword() throws Exception {
    shop.put("/orders/2", "sent");
    for (String name : FOUNDERS) {
      lab.machine(name).run("systemctl stop etcd-shop");
    }

    cp1.asAdmin(
        "sudo lodestone recover --cluster shop --from-survivor --reset-root-password"
            + login("password-after-reset")
            + ALL);

    shop.usePassword("password-after-reset");
    shop.assertServes("/orders/2", "sent");
    shop.assertRefusesPassword(SHOP_PASSWORD);
    assertBothWork();
  }

  private void moveOneCluster() throws Exception {
    String hardening =
        "systemctl show etcd -p User,CapabilityBoundingSet,PrivateTmp,ProtectControlGroups,ProtectHome,ProtectKernelModules,ProtectKernelTunables,ProtectSystem";
    String before = cp1.query(hardening);
    LabMachine added = lab.replace(NEW_HOST).withAdmin();
    LabInstaller.installEtcd(added);

    cp1.asAdmin("sudo lodestone migrate init --hosts admin@" + NEW_HOST);
    cp1.startInBackground(
        "migration",
        LabMachine.AS_ADMIN + "script /dev/null -qfec 'stty cols 80; sudo lodestone migrate run'");
    cp1.awaitLine("migration", "can still be rolled back");
    prod.moveTo(List.of(NEW_HOST));
    assertThat(cp1.asAdmin("sudo lodestone migrate finish")).contains("DONE");

    assertThat(added.query(hardening)).contains("ProtectSystem=full").isEqualTo(before);
    assertThat(prod.voters()).hasSize(1);
    prod.assertServes("/release", "good");
    assertBackedUp(prod, "default", added);
    assertBackedUp(shop, "shop", cp1);
    assertThat(added.query("ls -R /etc/lodestone")).doesNotContain("shop");
    added.asAdmin("sudo lodestone status");
    cp1.asAdmin("sudo lodestone status");
  }

  private void removeLodestone() throws Exception {
    String guide =
        ManualPage.named("guides/install.md").blocks().stream()
            .map(block -> block.code())
            .filter(code -> code.startsWith("for host in admin@cp2 admin@cp3"))
            .findFirst()
            .orElseThrow();

    cp1.asAdmin(guide.replace("admin@cp3", "admin@cp3 admin@" + NEW_HOST));
    cp1.asAdmin("sudo apt remove --yes lodestone");

    for (String name : List.of("cp1", "cp2", "cp3", NEW_HOST)) {
      LabMachine machine = lab.machine(name);
      assertThat(machine.query("find /opt /usr/bin -name 'lodestone*'; pgrep -ax java || :"))
          .isEmpty();
      machine.run("systemctl restart " + (name.equals(NEW_HOST) ? "etcd" : "etcd-shop"));
    }
    prod.assertServes("/release", "good");
    shop.assertServes("/orders/2", "sent");
  }

  /** Saves a password in the user's home, and returns the options that name it. */
  private String login(String password) throws Exception {
    cp1.write("/home/admin/password", password + "\n");
    return " --user root --password-file password";
  }

  /** Proves that this machine's agent has the current password and key of both clusters. */
  private void assertAgentWritesAlone(String name) throws Exception {
    List<String> others = FOUNDERS.stream().filter(other -> !other.equals(name)).toList();
    for (String other : others) {
      lab.machine(other).run("systemctl stop lodestone-agent");
    }
    assertBothWork();
    for (String other : others) {
      lab.machine(other).run("systemctl start lodestone-agent");
    }
  }

  private void assertBothWork() throws Exception {
    assertBackedUp(prod, "default", cp1);
    assertBackedUp(shop, "shop", cp1);
  }

  /** Checks that all members serve a new write, and that a machine finds it in the backup. */
  private void assertBackedUp(LabEtcdctl client, String cluster, LabMachine reader)
      throws Exception {
    String value = cluster + "-" + writes++;
    client.put(KEY, value);
    client.assertServes(KEY, value);
    reader.awaitSuccess(
        "lodestone backup get " + KEY + " --cluster " + cluster + " | grep -w " + value);
  }
}
