package io.lodestone.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.cli.ManualPage;
import io.lodestone.e2e.kubeadm.KubeadmAccidents;
import io.lodestone.e2e.lab.KeptFileRemovals;
import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabInstaller;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.json.JsonMappers;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs every job on etcd in one container, under a real Docker engine in the {@link KubeadmLab}. A
 * user with sudo types each command once, and etcdctl judges the result.
 */
@NullMarked
@Tag("slow")
@Tag("lab")
@Isolated
@EnabledIf("isPossible")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
final class DockerTest {
  private static final String COMPOSE = "docker compose --project-directory /srv/app ";
  private static final String ADDRESS =
      "$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' $(docker ps -qf name=etcd))";
  private static final String APPLICATION_START =
      "docker inspect -f '{{.State.Running}} {{.State.StartedAt}}' app-application-1";
  private static final String ETCDCTL = "/usr/lib/lab/etcd/etcdctl --endpoints ";

  private final KubeadmLab lab;
  private final LabMachine host;
  private String address = ADDRESS;
  private String lease = "";
  private long revision;

  DockerTest(TestInfo test) throws Exception {
    lab = new KubeadmLab(EtcdRelease.of("3.5"), test.getDisplayName().replaceAll("\\W", ""));
    host = lab.machine("cp1");
  }

  static boolean isPossible() throws IOException {
    return KubeadmLab.isPossible() && KubeadmLab.dockerFolder().isPresent();
  }

  @BeforeEach
  void installDocker() throws Exception {
    lab.startHub();
    replaceHost();
  }

  @AfterEach
  void closeLab() throws IOException {
    lab.close();
  }

  @Test
  void supportsStartScriptOnNamedVolume() throws Exception {
    String data = "/var/lib/docker/volumes/app_etcd_data/_data/data";
    startAndInit("apisix");
    recoverEarlierPointAndUndo();
    recoverIntoNewVolume(data);
    repairDamage(data);
    repairLossAtBoot(data);
    startWithBrokenRepair();
    migrate();
  }

  @Test
  void supportsBindMountWithoutPublishedPort() throws Exception {
    String data = "/srv/app/volumes/etcd";
    startAndInit("milvus");
    followNewAddress();
    recoverEarlierPointAndUndo();
    repairDamage(data);
    recoverBareMachine();
    repairNewVolume(data);
    migrate();
  }

  @Test
  void supportsDockerRunWithRoutablePeerUrl() throws Exception {
    refusePodman();
    host.run(
        "docker run --detach --name etcd --restart always --publish 2379:2379 --publish 2380:2380"
            + " --volume etcd-data:/data --env ETCD_AUTO_COMPACTION_RETENTION=7 etcd etcd --name cp1 --data-dir /data"
            + " --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://192.0.2.11:2379"
            + " --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://192.0.2.11:2380"
            + " --initial-cluster cp1=http://192.0.2.11:2380");
    register();
    init();
    recoverBareMachine();
    assertThat(host.query("docker inspect etcd")).contains("RETENTION=7", "always");
    migratePastWatcher();
  }

  @Test
  void keepsApplicationOfUnitThatRunsProject() throws Exception {
    host.run(
        "cd /usr/lib/lab/files; install -D -m 644 compose-application.yaml /srv/app/compose.yaml;"
            + " install -D -m 644 compose-apisix.yaml /srv/app/parts/etcd.yaml");
    host.write(
        "/etc/systemd/system/app.service",
        """
        [Unit]
        Requires=docker.service
        After=docker.service
        [Service]
        WorkingDirectory=/srv/app
        ExecStart=/usr/bin/docker compose up
        Restart=always
        [Install]
        WantedBy=multi-user.target
        """);
    host.run("systemctl enable --now app");
    register();
    init();
    String started = host.query(APPLICATION_START);
    recoverEarlierPointAndUndo();
    copyAndFinish();
    assertThat(host.query(APPLICATION_START)).isEqualTo(started).startsWith("true");

    reboot();
    host.awaitSuccess("docker logs app-etcd-1 2>&1 | grep 'invalid datadir'");
    host.awaitSuccess(APPLICATION_START + " | grep ^true");
    host.run(
        "systemctl is-active app; ! " + ETCDCTL + "127.0.0.1:2379 get /setting --consistency s");
  }

  @Test
  void runsComposeExample() throws Exception {
    startExample();
    repairNewVolume("/var/lib/docker/volumes/app_data");
    repairDamage("/var/lib/docker/volumes/app_data/_data/etcd");
  }

  private void replaceHost() throws Exception {
    lab.installLodestone(lab.replace("cp1").withAdmin());
    host.run("/usr/lib/lab/files/install-docker");
  }

  /** The unit alone shows Podman, which the lab does not have. */
  private void refusePodman() throws Exception {
    String unit = "/etc/systemd/system/db.service";
    host.write(unit, "[Service]\nExecStart=/usr/bin/podman run --name etcd etcd\n");
    for (String command : List.of("init s3://backups/prod --yes", "migrate init --hosts cp5")) {
      assertThat(host.asAdmin("sudo -E lodestone " + command + " || :"))
          .contains("Podman, which is not supported", "To recover")
          .doesNotContain("--installation");
    }
    host.run("rm " + unit);
  }

  private void startAndInit(String layout) throws Exception {
    host.run(
        "install -D -m 644 /usr/lib/lab/files/compose-" + layout + ".yaml /srv/app/compose.yaml");
    startAndRegister();
    init();
  }

  private void init() throws Exception {
    host.asAdmin("sudo -E lodestone init s3://backups/prod --service --auto-repair");
    // The lab's images are imported, which must be the only reason for a warning.
    assertThat(host.asAdmin("sudo lodestone status"))
        .containsOnlyOnce("warning")
        .containsIgnoringWhitespaces("no registry is known to have the image", "incomplete");
    KeptFileRemovals.verify(host::query);
  }

  private void followNewAddress() throws Exception {
    String before = host.query("echo " + ADDRESS);
    host.run(COMPOSE + "down; docker network create other; " + COMPOSE + "up -d");
    assertThat(host.query("echo " + ADDRESS)).isNotEqualTo(before);
    backUp("moved");
  }

  private void recoverEarlierPointAndUndo() throws Exception {
    put("/setting early");
    long point = revision;
    backUp("late");
    host.asAdmin("sudo lodestone recover --replace-running --at " + point);
    assertHolds("/setting", "early");
    // The replaced cluster ran after the plan, so the key stays under another lease.
    assertHolds("/registration", "alive");
    assertThat(call("get /registration").requiredAt("/kvs/0/lease").asLong())
        .isNotEqualTo(Long.parseLong(lease, 16));
    put("/probe written");
    host.asAdmin("sudo lodestone recover --undo");
    verify("late");
  }

  private void recoverIntoNewVolume(String data) throws Exception {
    backUp("removed");
    host.run(COMPOSE + "down --volumes; test ! -e " + data);
    host.asAdmin("sudo lodestone recover");
    host.run(COMPOSE + "up -d");
    verify("removed");
  }

  private void recoverBareMachine() throws Exception {
    backUp("bare");
    String keyset = host.query("cat /etc/lodestone/default.keyset.json");
    replaceHost();
    host.write("/home/admin/keyset.json", keyset);
    host.asAdmin("sudo -E lodestone recover" + KubeadmAccidents.BACKUP);
    verify("bare");
  }

  private void repairDamage(String data) throws Exception {
    backUp("damaged");
    host.run(
        COMPOSE
            + "stop etcd; truncate --size 5000 "
            + data
            + "/member/snap/db; "
            + COMPOSE
            + "up -d");
    verify("damaged");
  }

  private void repairNewVolume(String data) throws Exception {
    backUp("emptied");
    host.run(COMPOSE + "down --volumes; rm -rf " + data + "; " + COMPOSE + "up -d");
    verify("emptied");
  }

  private void repairLossAtBoot(String data) throws Exception {
    backUp("lost");
    host.run("systemctl stop docker.socket docker; rm -r " + data + "/member");
    reboot();
    verify("lost");
  }

  private void startWithBrokenRepair() throws Exception {
    backUp("unchecked");
    host.run("echo LODESTONE_JAVA_OPTS=-Xmx1gb >>/etc/lodestone/agent.env");
    reboot();
    verify("unchecked");
    assertThat(host.asAdmin("sudo lodestone status || :"))
        .containsIgnoringWhitespaces("installed but broken");
    host.run("sed -i /Xmx1gb/d /etc/lodestone/agent.env");
  }

  @CanIgnoreReturnValue
  private LabMachine startMigration() throws Exception {
    backUp("migrated");
    LabMachine added = lab.replace("cp5").withAdmin();
    LabInstaller.installEtcd(added);
    // The user logs in again after a reboot, with a key in place of the agent.
    host.run("runuser -u admin -- ssh-keygen -qN '' -t ed25519 -f /home/admin/.ssh/id_ed25519");
    added.write(
        "/home/admin/.ssh/authorized_keys", host.query("cat /home/admin/.ssh/id_ed25519.pub"));
    host.asAdmin("sudo lodestone migrate init --hosts admin@cp5");
    host.startInBackground("migration", LabMachine.AS_ADMIN + "sudo lodestone migrate run");
    return added;
  }

  private void migratePastWatcher() throws Exception {
    LabMachine added = startMigration();
    host.awaitLine("migration", "REVERSE_SYNC");
    added.startInBackground(
        "watcher", ETCDCTL + "192.0.2.11:2379 watch /setting --rev " + revision);
    added.awaitLine("watcher", "migrated");
    address = "cp5";

    assertThat(host.asAdmin("sudo lodestone migrate finish || :"))
        .containsIgnoringWhitespaces("still connected", "192.0.2.15 (etcdctl)");
    put("/setting watched");
    added.awaitLine("watcher", "watched");

    added.run("systemctl stop watcher");
    assertThat(host.asAdmin("sudo lodestone migrate finish")).contains("DONE");
    verify("watched");
    assertThat(host.query("docker ps --quiet")).isEmpty();
  }

  private void copyAndFinish() throws Exception {
    startMigration();
    host.awaitLine("migration", "STEADY");
    assertThat(host.query("cat migration.log")).doesNotContain("chown");
    host.asAdmin("sudo lodestone migrate cutover");
    address = "cp5";
    verify("migrated");
    assertThat(host.asAdmin("sudo lodestone migrate finish")).contains("DONE");
  }

  private void migrate() throws Exception {
    copyAndFinish();
    LabMachine added = lab.machine("cp5");
    reboot();
    assertThat(host.query("docker ps --quiet")).isEmpty();
    put("/setting last");
    added.awaitSuccess("lodestone backup get /setting | grep -w last");
    added.run("test -e /etc/systemd/system/lodestone-repair-etcd.service");
  }

  /**
   * The machine's Lodestone becomes the image, and the command then runs in the agent's container.
   */
  private void startExample() throws Exception {
    host.powerOff();
    ProgramRunner.run(
        List.of(
            ManualPage.PROJECT.resolve("scripts/image").toString(),
            host.file("/image.tar").toString(),
            "lodestone:lab",
            host.file("/opt/lodestone").toString()));
    host.boot();
    host.write(
        "/srv/app/compose.yaml",
        Files.readString(ManualPage.PROJECT.resolve("docs/examples/compose.yaml")));
    host.write(
        "/srv/app/.env",
        "LODESTONE_IMAGE=lodestone:lab\nETCD_IMAGE=etcd\nREPOSITORY=s3://backups/prod\n"
            + host.query("env | grep ^AWS_"));
    host.run(
        "docker load --input /image.tar; cd /srv/app; lodestone backup keygen --file keyset.json");
    host.write("/usr/local/bin/lodestone", "exec docker exec app-agent-1 lodestone \"$@\"");
    host.run("chmod +x /usr/local/bin/lodestone");
    startAndRegister();
  }

  private void startAndRegister() throws Exception {
    host.run(COMPOSE + "up -d");
    register();
  }

  private void register() throws Exception {
    lease = Long.toHexString(call("lease grant 7200").required("ID").asLong());
    put("/registration alive --lease " + lease);
  }

  private void reboot() throws IOException {
    host.powerOff();
    host.boot();
  }

  private void backUp(String value) throws Exception {
    put("/setting " + value);
    host.awaitSuccess("lodestone backup get /setting | grep -w " + value);
  }

  /**
   * The first etcd that answers must have the value and the lease, and must not go back in time.
   */
  private void verify(String value) throws Exception {
    assertHolds("/setting", value);
    assertThat(call("lease timetolive --keys " + lease).required("keys")).hasSize(1);
    put("/probe written");
  }

  private void assertHolds(String key, String value) throws Exception {
    assertThat(call("get " + key).requiredAt("/kvs/0/value").binaryValue())
        .asString()
        .isEqualTo(value);
  }

  private void put(String arguments) throws Exception {
    long before = revision;
    revision = call("put " + arguments).requiredAt("/header/revision").asLong();
    assertThat(revision).isGreaterThan(before);
  }

  private JsonNode call(String arguments) throws Exception {
    String etcdctl = "at=" + address + "; test -n \"$at\"; " + ETCDCTL + "$at:2379 ";
    host.awaitSuccess(etcdctl + "endpoint health");
    return JsonMappers.plain()
        .readTree(
            host.query(
                etcdctl + arguments + " --command-timeout 30s --write-out json 2>/dev/null"));
  }
}
