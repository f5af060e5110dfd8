package io.lodestone.restore.machine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A unit runs the Compose project that has etcd. */
@NullMarked
final class ContainerUnitTest {
  private static final String UNIT = "app.service";
  private static final String DATA = FolderDocker.VOLUME + "/data";

  private final FolderDocker docker;
  private final Machine machine;
  private final Systemctl systemctl;

  ContainerUnitTest(@TempDir Path folder) throws IOException {
    docker = new FolderDocker(new FolderMachine(folder));
    machine = docker.host.machine;
    systemctl = new Systemctl(machine);
    docker.host.write(DATA + "/member/snap/db", "data");
  }

  @CanIgnoreReturnValue
  private Installation runByUnit(String arguments, String option) throws Exception {
    docker.host.unit(
        UnitFile.FOLDER + UNIT,
        "WorkingDirectory=/srv/app",
        "ExecStart=/usr/bin/docker compose " + arguments,
        option);
    docker.record();
    return docker.describe().installation();
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "up -d", "up etcd apisix"})
  void retiresOnlyEtcdOfProject(String arguments) throws Exception {
    docker.addApplication("no");
    Installation member = runByUnit(arguments, "Restart=always");
    assertThat(Platforms.of(member).planRetirement(machine, member).orElseThrow().text())
        .contains("only container app-etcd-1 is stopped", "waits for its health");

    Platforms.of(member).retire(machine, member);

    assertThat(docker.isRunning()).isFalse();
    assertThat(systemctl.isActive(UNIT)).isTrue();
    assertThat(systemctl.isEnabled(UNIT)).isTrue();
  }

  @Test
  void keepsRetiredEtcdFromStarting() throws Exception {
    docker.addApplication("always");
    Installation member = runByUnit("up", "");
    Platforms.of(member).retire(machine, member);

    assertThat(EtcdRelease.installed()).isNotEmpty();
    for (EtcdRelease release : EtcdRelease.installed()) {
      Path log = machine.resolve("/etcd.log");
      Process etcd =
          new ProcessBuilder(
                  release.etcd().toString(),
                  "--data-dir=" + machine.resolve(DATA),
                  "--listen-peer-urls=http://127.0.0.1:0",
                  "--listen-client-urls=http://127.0.0.1:0",
                  "--advertise-client-urls=http://127.0.0.1:0")
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        assertThat(etcd.waitFor(1, TimeUnit.MINUTES)).isTrue();
      } finally {
        etcd.destroyForcibly();
      }
      assertThat(log).content().contains("invalid datadir");
    }
    assertThat(machine.resolve(DATA + "/member/snap/db")).hasContent("data");
  }

  @ParameterizedTest
  @CsvSource({"up, false", "up etcd, true"})
  void disablesUnitThatRunsOnlyEtcd(String arguments, boolean hasApplication) throws Exception {
    if (hasApplication) {
      docker.addApplication("always");
    }
    Installation member = runByUnit(arguments, "Restart=always");
    assertThat(Platforms.of(member).planRetirement(machine, member)).isEmpty();

    Platforms.of(member).retire(machine, member);

    assertThat(systemctl.isActive(UNIT)).isFalse();
    assertThat(systemctl.isEnabled(UNIT)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "up --abort-on-container-exit, ''",
    "up --exit-code-from=etcd, ''",
    "up etcd, ExecStop=/usr/bin/docker compose down"
  })
  void refusesRetirementThatWouldEndApplication(String arguments, String option) throws Exception {
    docker.addApplication("always");
    Installation member = runByUnit(arguments, option);

    assertThatThrownBy(() -> Platforms.of(member).planRetirement(machine, member))
        .hasMessageContaining("would stop apisix");
    assertThatThrownBy(() -> Platforms.of(member).retire(machine, member))
        .hasMessageContaining("would stop apisix");
    assertThat(docker.isRunning()).isTrue();
    assertThat(systemctl.isEnabled(UNIT)).isTrue();
  }

  /** A recovery and a rejoin print this description, and then stop the member in this way. */
  @ParameterizedTest
  @CsvSource({
    "up, Restart=always, always, false",
    "up, '', no, false",
    "up, Restart=always, no, true",
    "up --abort-on-container-exit, '', always, true"
  })
  void stopsApplicationOnlyIfItMustAndSaysSo(
      String arguments, String option, String restartPolicy, boolean isStopped) throws Exception {
    docker.addApplication(restartPolicy);
    Installation member = runByUnit(arguments, option);

    Platforms.of(member).stopAll(machine, member);

    assertThat(docker.isRunning()).isFalse();
    assertThat(systemctl.isActive(UNIT)).isEqualTo(!isStopped);
    assertThat(member.member().describe())
        .isEqualTo(
            "container app-etcd-1"
                + (isStopped
                    ? " (app.service, with every service of project app that it runs)"
                    : ""));
  }

  @Test
  void repairsBesideApplicationThatHasOutlivedEtcd() throws Exception {
    docker.addApplication("no");
    runByUnit("up", "Restart=always");
    docker.change("/State", "Pid", 0);
    Installation member = docker.describe().installation();

    List<Boolean> running =
        Platforms.of(member)
            .whileStopped(
                machine, member, () -> List.of(docker.isRunning(), systemctl.isActive(UNIT)));

    assertThat(running).containsExactly(false, true);
    assertThat(docker.isRunning()).isTrue();
  }

  @Test
  void startsWholeUnitOnBareMachine() throws Exception {
    docker.addApplication("always");
    runByUnit("up", "");
    for (String state : List.of("container", "application", "units/app.service.active")) {
      Files.delete(machine.resolve("/run/" + state));
    }

    docker.describe().installation().member().start(machine);

    assertThat(systemctl.isActive(UNIT)).isTrue();
  }

  @Test
  void keepsUnitThatStartsProjectInBackground() throws Exception {
    docker.host.program("/srv/app/prepare", "");
    runByUnit("up -d", "ExecStartPre=/srv/app/prepare");

    assertThat(docker.describe().files()).contains(UnitFile.FOLDER + UNIT, "/srv/app/prepare");
  }
}
