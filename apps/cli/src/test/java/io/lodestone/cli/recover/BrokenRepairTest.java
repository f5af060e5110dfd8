package io.lodestone.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.status.MachineCheck;
import io.lodestone.cli.InstalledLauncher;
import io.lodestone.restore.machine.Machine;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher in an init container or a unit, when the check cannot run. */
@Tag("slow")
final class BrokenRepairTest {
  private static final String UNITS = "/etc/systemd/system/";

  @TempDir Path root;
  private Path launcher;
  private Machine machine;

  @BeforeEach
  void install() throws IOException {
    launcher = InstalledLauncher.in(root.resolve("opt/lodestone-0.1.0"));
    machine = new Machine(root, "host", Optional.empty());
  }

  private String check(Path data, String javaOption, String option) throws Exception {
    try (ChildProcess container =
        ChildProcess.start(
            List.of(
                launcher.toString(),
                "recover",
                "--if-needed",
                "--installation=container",
                option + "=" + root),
            Map.of(
                "ETCD_DATA_DIR",
                data.toString(),
                "ETCD_FORCE_NEW_CLUSTER",
                "true", // rules out a repair before any member is asked
                "LODESTONE_JAVA_OPTS",
                "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + root + " " + javaOption),
            Files.createTempFile(root, "output", ""))) {
      return "exit " + container.waitFor(120) + ": " + container.output();
    }
  }

  @Test
  void letsEtcdStartUnlessDataAreMissingOrFoundDamaged() throws Exception {
    Path data;
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), root.resolve("etcd")).start()) {
      data = etcd.member(0).dataDir();
    }
    assertThat(check(data, "-Xmx1gb", "--repository"))
        .startsWith("exit 0")
        .contains("starts unchecked");
    assertThat(check(data, "", "--repostory"))
        .startsWith("exit 0")
        .contains("--repostory", "starts unchecked");
    assertThat(check(root.resolve("empty"), "-Xmx1gb", "--repository"))
        .startsWith("exit 1")
        .contains("must not start");

    Files.write(data.resolve("member/snap/db"), new byte[8192], StandardOpenOption.WRITE);
    assertThat(check(data, "", "--repository"))
        .startsWith("exit 1")
        .doesNotContain("could not run");
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(machine.resolve(path).getParent());
    Files.writeString(machine.resolve(path), text);
  }

  private void assertWarns(String reason) throws InterruptedException {
    assertThat(new MachineCheck(machine).run())
        .singleElement()
        .asString()
        .contains("installed but broken", reason);
  }

  @Test
  void warnsOfUnitOfEarlierReleaseOnlyIfItWouldNotRun() throws Exception {
    write(UNITS + "etcd.service", "[Service]\nExecStart=/usr/bin/etcd\n");
    assertThat(new MachineCheck(machine).run()).isEmpty();
    write(
        UNITS + "etcd.service.d/lodestone-repair.conf",
        "[Service]\nExecStartPre=+/bin/sh -c 'systemctl start lodestone-repair-etcd.service'\n");
    assertWarns("lodestone-repair-etcd.service is missing");

    write(
        UNITS + "lodestone-repair-etcd.service",
        """
        [Service]
        Environment="JAVA_HOME=/removed-by-update"
        EnvironmentFile=-/etc/agent.env
        ExecStart="/opt/lodestone-0.1.0/lodestone" recover --if-needed --installation "etcd.service" --config "/etc/agent.yaml" --cluster "prod"
        """);
    write("/etc/agent.env", "PATH=/usr/bin:/bin:" + System.getProperty("java.home") + "/bin");
    String settings =
        "clusters: {prod: {source: {endpoints: [unused.invalid:2379]}, repository: /backup}}";
    write("/etc/agent.yaml", settings);
    assertThat(new MachineCheck(machine).run()).isEmpty();

    write("/run/lodestone-repair/etcd.service.unchecked", "");
    assertWarns("the last check of etcd.service could not run");
    write("/etc/agent.yaml", settings.replace("prod", "renamed"));
    assertWarns("prod");
    Files.writeString(
        machine.resolve("/etc/agent.env"),
        "\nLODESTONE_JAVA_OPTS=-Xmx1gb",
        StandardOpenOption.APPEND);
    assertWarns("-Xmx1gb");
    Files.delete(launcher);
    assertWarns("/opt/lodestone-0.1.0/lodestone is missing");
  }
}
