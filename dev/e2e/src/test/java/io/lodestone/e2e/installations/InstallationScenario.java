package io.lodestone.e2e.installations;

import static io.lodestone.e2e.lab.KubeadmLab.FOUNDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.ManualPage;
import io.lodestone.e2e.kubeadm.KubeadmAccidents;
import io.lodestone.e2e.lab.KeptFileRemovals;
import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabEtcdctl;
import io.lodestone.e2e.lab.LabInstaller;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.restore.machine.certificates.CertificateNames;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs every job on one kind of installation, as the user of a cloud image with the README's
 * commands. Each gets one attempt, and clients judge its result. Confined to one thread.
 */
@NullMarked
final class InstallationScenario implements AutoCloseable {
  static final String NEW_HOST = "cp5";

  private static final String INIT = "sudo -E lodestone init s3://backups/prod --service";
  private static final String RECOVER =
      "sudo lodestone recover --hosts admin@cp1,admin@cp2,admin@cp3";
  private static final String MIGRATE = "sudo lodestone migrate init --hosts admin@";
  private static final String KEY = "/setting";

  /** What else depends on the machines, and must keep working. */
  interface Application extends AutoCloseable {
    Application NONE = () -> {};

    /** Gets the scenario's own client of the cluster, which has root's rights. */
    default void start(KubeadmLab lab, LabEtcdctl root) throws Exception {}

    void verify() throws Exception;

    default void moveTo(String host) throws Exception {}

    @Override
    default void close() throws IOException {}
  }

  private final LabInstaller installer;
  private final Application application;
  private final CertificateAuthority ca;
  private final KubeadmLab lab;
  private final LabMachine first;
  private final LabEtcdctl client;

  InstallationScenario(LabInstaller installer, Application application, Path folder)
      throws Exception {
    this.installer = installer;
    this.application = application;
    this.ca = CertificateAuthority.named("etcd-ca", folder, Duration.ofDays(365));
    this.lab = new KubeadmLab(EtcdRelease.of("3.5"), installer.layout);
    this.first = lab.machine("cp1");
    this.client = new LabEtcdctl(lab.machine("hub"), 2379);
  }

  /** Returns the steps, each of which builds on those before it. */
  List<Executable> steps() {
    assertThat(ManualPage.PROJECT.resolve("README.md")).content().contains(INIT, RECOVER, MIGRATE);
    return List.of(
        this::install,
        this::init,
        this::recoverEarlierPoint,
        this::undo,
        this::recoverBareMachine,
        this::repairMember,
        this::rejoinBareMachine,
        this::repairMember,
        this::repairLostDirectory,
        this::planMigration,
        this::migrate,
        this::repairNewMember);
  }

  private void install() throws Exception {
    lab.startHub();
    client.issueCertificate(ca);
    lab.installLodestone(lab.replace("cp1").withAdmin());
    lab.replaceWithLodestoneOf(first, "cp2").withAdmin();
    lab.replaceWithLodestoneOf(first, "cp3").withAdmin();
    installer.createCluster(lab, ca);
    client.register();
    if (installer.hasRootPassword()) {
      client.enableAuthentication(LabEtcdctl.ROOT_PASSWORD);
    }
    application.start(lab, client);
  }

  private void init() throws Exception {
    String init = withLogin(INIT + " --hosts admin@cp2,admin@cp3");
    if (installer.usesStaticPods()) {
      assertThat(first.asAdmin("! " + init + " --auto-repair")).contains("recover --rejoin");
      assertThat(first.query("find /etc -name agent.yaml -o -name 'lodestone-repair*'")).isEmpty();
      first.asAdmin(init);
    } else {
      assertThat(first.asAdmin(init + " --auto-repair"))
          .contains("cp2: started lodestone-agent.service, and installed automatic repair");
    }
    assertThat(first.query("journalctl --no-pager --identifier sudo"))
        .contains("lodestone init")
        .doesNotContain("lab-secret", LabEtcdctl.ROOT_PASSWORD);
    assertThat(first.asAdmin("sudo lodestone status"))
        .contains("recovery: ready")
        .doesNotContainIgnoringCase("warning");
    KeptFileRemovals.verify(first::query);
  }

  /** Only {@code init} is told the password. Every later command has to find it. */
  private String withLogin(String init) throws Exception {
    if (installer == LabInstaller.PIGSTY) {
      // The user copies the variables of root's shell, which include the endpoints.
      return "eval \"$(sudo bash -lc 'export -p' | grep ETCDCTL_)\"; " + init;
    }
    if (!installer.hasRootPassword()) {
      return init;
    }
    first.write("/home/admin/password", LabEtcdctl.ROOT_PASSWORD + "\n");
    return init + " --user root --password-file password";
  }

  private void recoverEarlierPoint() throws Exception {
    long point = client.put(KEY, "early");
    backUp(first, "late");
    assertProved(first.asAdmin(RECOVER + " --replace-running --at " + point));
    client.registerAgain();
    verify("early", FOUNDERS);
  }

  private static void assertProved(String report) {
    for (String host : FOUNDERS) {
      assertThat(report).containsPattern("(?m)^(admin@)?" + host + " +\\S+ +yes +\\d+ ");
    }
  }

  private void undo() throws Exception {
    assertProved(first.asAdmin(RECOVER + " --undo"));
    client.returnToFormerLease();
    verify("late", FOUNDERS);
  }

  /** The quorum is lost, and the new cp3 has no Lodestone. */
  private void recoverBareMachine() throws Exception {
    backUp(first, "last");
    installer.installPrograms(lab.replace("cp3").withAdmin());
    String stop =
        installer.usesStaticPods()
            ? "rm /etc/kubernetes/manifests/etcd.yaml; while pidof -q etcd; do sleep 1; done"
            : "systemctl stop etcd";
    lab.machine("cp2").run(stop + "; rm -r " + installer.dataDirectory() + "/*");
    assertProved(first.asAdmin(RECOVER));
    verify("last", FOUNDERS);
    lab.machine("cp3").run("systemctl is-active lodestone-agent");
  }

  private void rejoinBareMachine() throws Exception {
    LabMachine bare = lab.replaceWithLodestoneOf(first, "cp3").withAdmin();
    installer.installPrograms(bare);
    bare.write("/home/admin/keyset.json", first.query("cat /etc/lodestone/default.keyset.json"));
    bare.asAdmin("sudo -E lodestone recover --rejoin" + KubeadmAccidents.BACKUP);
    verify("last", FOUNDERS);
    bare.run("systemctl is-active lodestone-agent");
    String unit = installer.usesStaticPods() ? "kubelet" : "etcd";
    bare.run("test -e /etc/systemd/system/multi-user.target.wants/" + unit + ".service");
  }

  private void repairMember() throws Exception {
    if (!installer.usesStaticPods()) {
      List<String> before = client.voters();
      damageAndStart(lab.machine("cp3"));
      verify("last", FOUNDERS);
      assertThat(client.voters()).filteredOn(before::contains).hasSize(2);
    }
  }

  /** As after a replaced disk. The unit works in this directory. */
  private void repairLostDirectory() throws Exception {
    if (installer == LabInstaller.PIGSTY) {
      List<String> before = client.voters();
      LabMachine machine = lab.machine("cp2");
      machine.run("systemctl stop etcd; rm -r " + installer.dataDirectory());
      start(machine);
      verify("last", FOUNDERS);
      assertThat(client.voters()).filteredOn(before::contains).hasSize(2);
    }
  }

  private void planMigration() throws Exception {
    LabInstaller.installEtcd(lab.replace(NEW_HOST).withAdmin());
    first.asAdmin(MIGRATE + NEW_HOST);
  }

  private void migrate() throws Exception {
    first.startInBackground(
        "migration",
        LabMachine.AS_ADMIN + "script /dev/null -qfec 'stty cols 80; sudo lodestone migrate run'");
    first.awaitLine("migration", "can still be rolled back");
    assertThat(first.query("cat migration.log"))
        .containsOnlyOnce("catching up with the source")
        .containsOnlyOnce("point the backup agent on each machine");
    client.moveTo(List.of(NEW_HOST));
    application.moveTo(NEW_HOST);
    assertThat(first.asAdmin("sudo lodestone migrate finish")).contains("DONE");
    verify("last", List.of(NEW_HOST));
    for (String old : FOUNDERS) {
      lab.machine(old).awaitSuccess("test -z \"$(ss -Hltn sport = 2380)\"");
    }
    Path certificate = lab.machine(NEW_HOST).file("/etc/etcd/pki/server.crt");
    CertificateNames names = new CertificateNames(PemFiles.certificates(certificate).get(0));
    assertThat(names.commonName().orElseThrow()).doesNotContain(FOUNDERS);
    assertThat(names.hosts()).noneMatch(host -> host.matches("(cp|192\\.0\\.2\\.1)[123]"));
    assertThat(names.covers(LabInstaller.SHARED_NAME)).isEqualTo(!installer.usesStaticPods());
  }

  private void repairNewMember() throws Exception {
    LabMachine added = lab.machine(NEW_HOST);
    backUp(added, "moved");
    assertThat(added.asAdmin("sudo lodestone status")).doesNotContain("not kept");
    if (!installer.usesStaticPods()) {
      damageAndStart(added);
      verify("moved", List.of(NEW_HOST));
    }
  }

  private static void damageAndStart(LabMachine machine) throws Exception {
    machine.run(
        "systemctl stop etcd; truncate --size 5000 $(find /var/lib /data -path '*/member/snap/db' ! -path '*recover*' ! -path '*events*' 2>/dev/null)");
    start(machine);
  }

  private static void start(LabMachine machine) throws Exception {
    // etcd refuses a change of members just after the last one. The unit then tries again.
    machine.run("systemctl start --no-block etcd");
    machine.awaitSuccess("systemctl is-active etcd");
  }

  private void backUp(LabMachine machine, String value) throws Exception {
    client.put(KEY, value);
    machine.awaitSuccess("lodestone backup get " + KEY + " | grep -w " + value);
  }

  private void verify(String value, List<String> members) throws Exception {
    client.assertServes(KEY, value);
    assertThat(client.voters()).hasSameSizeAs(members);
    application.verify();
  }

  @Override
  public void close() throws IOException {
    try (lab) {
      application.close();
    }
  }
}
