package io.lodestone.restore.machine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.MemberNetwork;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.PlatformContract;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.find.PlatformsTest;
import io.lodestone.restore.machine.kept.KnownFiles;
import io.lodestone.restore.machine.kept.StartCheck;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.ClusterAddresses;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DockerPlatformTest extends PlatformContract {
  private static final String NAME = FolderDocker.NAME;
  private static final String VOLUME = FolderDocker.VOLUME;

  private FolderMachine host;
  private FolderDocker docker;

  @Override
  public Fixture install(FolderMachine empty) throws IOException {
    host = empty;
    docker = new FolderDocker(host);
    return new Fixture(
        host.machine,
        VOLUME + "/data",
        List.of("/srv/app/compose.yaml", "/srv/app/etcd.env"),
        Set.of(Operation.MAP_HOSTS, Operation.INSTALL));
  }

  private Installation find() throws Exception {
    return new InstallationFinder(host.machine).find(Optional.empty());
  }

  private void deleteRecord() throws IOException {
    Files.delete(host.machine.resolve(InstallationRecord.pathOf(NAME)));
  }

  @Test
  void namesContainerAndCertificateInEndpoint() throws Exception {
    assertThat(find().user()).contains("1001");
    assertThat(find().clientUrls()).containsExactly("http://app-etcd-1.docker.alt:2379");

    docker.listProcesses("etcd --listen-client-urls=http://127.0.0.1:1,https://0.0.0.0:2");

    assertThat(find().clientUrls()).containsExactly("https://etcd.at.app-etcd-1.docker.alt:2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--data-dir=/bitnami/etcd2 | on no bind mount",
        "--listen-client-urls=http://127.0.0.1:2379 | only inside itself",
        "--initial-cluster=a=http://a:2380,b=http://b:2380 | one of several members"
      })
  void refusesLayoutWithStepsByHand(String flag, String reason) throws Exception {
    docker.listProcesses("etcd " + flag);

    assertThatThrownBy(this::find)
        .hasMessageContaining(reason)
        .isInstanceOfSatisfying(
            LodestoneException.class, e -> assertThat(e.hint()).contains("stop its containers"));
  }

  @Test
  void distrustsRecordOfOtherImageUnlessScriptsAreKnown() throws Exception {
    docker.change("/State", "Pid", 0);
    docker.change("", "Image", "sha256:other");
    assertThatThrownBy(this::find).hasMessageContaining("was not seen running");

    docker.change("", "Path", "/opt/bitnami/scripts/etcd/entrypoint.sh");
    docker.change("", "Args", List.of("/opt/bitnami/scripts/etcd/run.sh"));
    assertThat(find().dataDirectory()).isEqualTo(VOLUME + "/data");
  }

  @Test
  void needsComposeFileForRemovedContainer() throws Exception {
    Files.delete(host.machine.resolve("/run/container"));
    assertThat(find().member().wanted()).isFalse();

    Files.delete(host.machine.resolve("/srv/app/compose.yaml"));
    assertThatThrownBy(this::find).hasMessageContaining("no longer exists");
  }

  @Test
  void reportsContainerThatBareMachineCannotCreate() throws Exception {
    StartCheck check = StartCheck.of(host.machine, find(), List.of());
    host.endProcesses();
    assertThat(check.settingsProblems()).isEmpty();

    Files.delete(host.machine.resolve("/srv/app/compose.yaml"));
    assertThat(check.settingsProblems())
        .singleElement()
        .asString()
        .contains("no kept file creates");

    docker.listProcesses("etcd");
    assertThat(check.settingsProblems()).isEmpty();
  }

  @Test
  void findsDataInSubpathOfVolume() throws Exception {
    docker.change(
        "/HostConfig",
        "Mounts",
        List.of(
            Map.of("Target", "/other", "VolumeOptions", Map.of("Subpath", "other")),
            Map.of("Target", "/bitnami/etcd/", "VolumeOptions", Map.of("Subpath", "db/one"))));

    assertThat(find().dataDirectory()).isEqualTo(VOLUME + "/db/one/data");
  }

  @Test
  void namesMountedFolderThatIsNotKeptAndCreatesItEmpty() throws Exception {
    docker
        .inspected
        .withArray("/Mounts")
        .addObject()
        .put("Type", "bind")
        .put("Source", "/srv/logs")
        .put("Destination", "/logs");
    docker.change("/State", "Pid", 70);
    docker.record();
    assertThat(Platforms.of(find()).notKept(host.machine, find()))
        .anyMatch(used -> used.startsWith("/srv/logs,"))
        .noneMatch(used -> used.contains(VOLUME));

    Files.delete(host.machine.resolve("/run/container"));
    // The script that stands for Compose creates no container.
    assertThatThrownBy(() -> find().member().start(host.machine))
        .hasMessageContaining("is missing");
    assertThat(host.machine.resolve("/srv/logs")).isEmptyDirectory();
  }

  @Test
  void findsClientPortsOfOwnNetwork() throws Exception {
    docker.change(
        "/NetworkSettings",
        "Ports",
        Map.of(
            "2379/tcp", List.of(Map.of("HostPort", "12379"), Map.of("HostPort", "12379")),
            "2380/tcp", List.of(Map.of("HostPort", "12380"))));
    assertThat(Platforms.of(find()).ownNetwork(host.machine, docker.describe()))
        .contains(new MemberNetwork(70, List.of(2379), List.of(12379)));

    docker.change("/HostConfig", "NetworkMode", "host");
    assertThat(Platforms.of(find()).ownNetwork(host.machine, docker.describe())).isEmpty();
  }

  @Test
  void refusesToStartContainerWithOtherMounts() throws Exception {
    Installation planned = find();
    docker.change("/Mounts/0", "Destination", "/elsewhere");

    assertThatThrownBy(() -> planned.member().start(host.machine))
        .hasMessageContaining("other mounts");
  }

  @Test
  void stopsUnitThatRunsContainer() throws Exception {
    docker.change("/HostConfig", "AutoRemove", true);
    assertThatThrownBy(this::find).hasMessageContaining("removed when it stops");
    host.unit(
        "/etc/systemd/system/db.service",
        "ExecStart=/usr/bin/docker run --rm --name=app-etcd-1 image");

    Platforms.of(find()).stopAll(host.machine, find());

    assertThat(new Systemctl(host.machine).isActive("db.service")).isFalse();
  }

  @Test
  void leavesContainerOfKubesprayToItsUnit() throws Exception {
    deleteRecord();
    PlatformsTest.installKubespray(host);
    host.program(
        "/usr/local/bin/etcd", "/usr/bin/docker run \\\n  --name=app-etcd-1 \\\n  image \"$@\"\n");

    assertThat(new InstallationFinder(host.machine).all())
        .allMatch(member -> member.files().contains("/usr/local/bin/etcd"))
        .extracting(MemberDescription::name)
        .containsExactlyInAnyOrder("etcd.service", "etcd-events.service");
  }

  @Test
  void keepsNoFilesOfAnotherComposeProject() throws Exception {
    ObjectNode other =
        (ObjectNode)
            JsonMappers.plain()
                .readTree(
                    docker
                        .inspected
                        .toString()
                        .replace("/srv/app", "/srv/shop")
                        .replace(NAME, "shop-etcd-1"));
    ((ObjectNode) other.at("/Config/Labels")).put("com.docker.compose.project", "shop");
    other.put("Path", "etcd");
    other
        .putArray("Args")
        .add("--data-dir=/bitnami/etcd/data")
        .add("--listen-client-urls=http://0.0.0.0:2379");
    ((ObjectNode) other.at("/State")).put("Pid", 0).put("Running", false);
    host.write("/run/other", other + "\n");
    String engine = host.machine.text("/usr/bin/docker").orElseThrow();
    host.program(
        "/usr/bin/docker",
        engine.replace(
            "container) case",
            "container) case $* in *shop*) cat other; exit ;; *fdd171*) cat other ;; esac; case"));
    host.write("/srv/shop/compose.yaml", "services: {}\n");
    host.write("/srv/shop/.env", "PASSWORD=secret\n");
    assertThat(new InstallationFinder(host.machine).all()).hasSize(2);

    // The second is a load balancer, so only the record tells the member.
    for (String endpoint : List.of("http://app-etcd-1.docker.alt:2379", "http://192.0.2.9:2379")) {
      assertThat(KnownFiles.on(host.machine, List.of(endpoint)).paths())
          .contains(Path.of("/srv/app/compose.yaml"), Path.of("/srv/app/etcd.env"))
          .noneMatch(path -> path.startsWith("/srv/shop"));
    }
  }

  @Test
  void prefersUnitToContainerWithoutBackup() throws Exception {
    host.unit("/etc/systemd/system/etcd.service", "ExecStart=/usr/bin/etcd");
    assertThat(find().member().name()).isEqualTo(NAME);

    deleteRecord();
    docker.listProcesses("etcd --data-dir=/tmp");
    assertThat(find().member().name()).isEqualTo("etcd.service");
  }

  @Test
  void ignoresEngineInsideAnotherContainer() throws Exception {
    host.write("/proc/1/status", "NSpid:\t1\t7\n");

    assertThat(new DockerEngine(host.machine).containers()).isEmpty();
  }

  @Test
  void startsContainerAgainAfterFailedRepair() throws Exception {
    docker.change("/State", "Pid", 0);
    Installation member = find();

    assertThatThrownBy(
            () ->
                Platforms.of(member)
                    .whileStopped(
                        host.machine,
                        member,
                        () -> {
                          assertThat(
                                  new DockerEngine(host.machine)
                                      .inspect(NAME)
                                      .orElseThrow()
                                      .isRunning())
                              .isFalse();
                          throw new IOException("the bucket is away");
                        }))
        .hasMessage("the bucket is away");

    assertThat(find().member().wanted()).isTrue();
  }

  @Test
  void keepsOnlyUnambiguousAddressesBesideContainer() {
    List<String> urls =
        List.of(
            "http://db.docker.alt:2379",
            "http://etcd:2379",
            "http://127.0.0.1:2380",
            "http://192.0.2.5:2379");

    assertThat(ClusterAddresses.of(urls).addresses())
        .containsExactlyInAnyOrder("db.docker.alt:2379", "192.0.2.5:2379");
  }
}
