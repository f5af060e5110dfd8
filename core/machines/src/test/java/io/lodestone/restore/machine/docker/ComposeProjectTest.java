package io.lodestone.restore.machine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.ScratchRoot;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The real Compose resolves the project. It needs no engine for that. */
@NullMarked
@EnabledIf("hasCompose")
final class ComposeProjectTest {
  private static final String PROJECT = "/srv/app/compose.yaml";
  private static final List<String> NEEDED =
      List.of(
          "/srv/common files/more.yaml",
          "/srv/common files/more.env",
          "/srv/app/base/etcd.yaml",
          "/srv/app/base/base.env",
          "/srv/app/settings/prod.env",
          "/etc/app/absolute.yaml",
          "/etc/app/password",
          "/srv/app/apisix.conf");
  private static final List<String> OPTIONAL =
      List.of("/srv/common files/.env", "/srv/app/optional.env", "/srv/app/routes.txt");

  private final Path folder;
  private final FolderDocker docker;
  private final FolderMachine host;

  ComposeProjectTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    host = new FolderMachine(folder.resolve("host"));
    docker = new FolderDocker(host);
    Files.createSymbolicLink(
        host.machine.resolve("/usr/bin/docker-compose"), compose().orElseThrow());
    for (String path : NEEDED) {
      host.write(path, "A=1\n");
    }
    for (String path : OPTIONAL) {
      host.write(path, "A=1\n");
    }
    host.write("/srv/app/unused.env", "A=1\n");
    host.write("/srv/app/.env", "STAGE=prod\nETC=/etc/app\n");
    host.write(
        PROJECT,
        """
        include: ['../common files/more.yaml', '${ETC}/absolute.yaml']
        services:
          etcd:
            extends: {file: base/etcd.yaml, service: base}
            env_file: ['settings/${STAGE}.env', {path: optional.env, required: false}]
          apisix:
            image: apisix
            secrets: [password]
            configs: [settings]
            volumes: ['./routes.txt:/routes', './plugins:/plugins', 'logs:/logs', '/etc/localtime:/etc/localtime']
        secrets: {password: {file: /etc/app/password}}
        configs: {settings: {file: apisix.conf}}
        volumes: {logs: {}}
        """);
    host.write("/srv/app/base/etcd.yaml", "services: {base: {image: etcd, env_file: base.env}}");
    host.write("/srv/common files/more.yaml", "services: {more: {image: a, env_file: more.env}}");
    host.write("/etc/app/absolute.yaml", "services: {absolute: {image: b}}");
  }

  static boolean hasCompose() {
    return compose().isPresent();
  }

  private static Optional<Path> compose() {
    return ProgramFolders.find("docker", "usr/bin", "docker-compose");
  }

  private List<String> keptFiles() throws Exception {
    docker.record();
    return docker.describe().files();
  }

  /** Judges a root that has only these files of the host. */
  private List<String> problemsWith(List<String> files) throws Exception {
    Machine restored =
        new Machine(Files.createTempDirectory(folder, "root"), "cp1", Optional.empty());
    for (String path : files) {
      RootFiles.write(
          restored.resolve(path), host.machine.text(path).orElseThrow(), RootFiles.PRIVATE);
    }
    Installation member = docker.describe().installation();
    return Platforms.of(member).verify(new ScratchRoot(restored, host.machine), member).stream()
        .map(StartProblem::text)
        .toList();
  }

  @Test
  void keepsWhatComposeReadsAndNothingElse() throws Exception {
    assertThat(keptFiles())
        .containsAll(NEEDED)
        .containsAll(OPTIONAL)
        .contains(PROJECT, "/srv/app/.env")
        .hasSize(NEEDED.size() + OPTIONAL.size() + 2);

    host.write(PROJECT, "services: {etcd: {image: etcd}}");
    assertThat(keptFiles()).containsExactlyInAnyOrder(PROJECT, "/srv/app/.env");
  }

  @Test
  void keepsFilesOfLaterOverride() throws Exception {
    host.write("/srv/app/compose.override.yml", "include: [late.yaml]");
    host.write("/srv/app/late.yaml", "services: {late: {image: c}}");

    assertThat(keptFiles()).contains("/srv/app/compose.override.yml", "/srv/app/late.yaml");
  }

  @Test
  void keepsEarlierFilesWhileProjectIsBroken() throws Exception {
    List<String> before = keptFiles();
    host.write(PROJECT, "services: [");

    assertThat(keptFiles()).isEqualTo(before);
  }

  @Test
  void namesEachNeededFileThatScratchRootLacks() throws Exception {
    List<String> kept = keptFiles();
    assertThat(problemsWith(kept)).isEmpty();

    for (String lost : NEEDED) {
      assertThat(problemsWith(kept.stream().filter(path -> !path.equals(lost)).toList()))
          .singleElement()
          .asString()
          .contains("needs " + lost + ",");
    }
  }

  @Test
  void acceptsNoFileOutsideScratchRoot() throws Exception {
    Path outside = Files.writeString(folder.resolve("outside.yaml"), "services: {o: {image: o}}");
    host.write(PROJECT, "include: [" + outside + "]\nservices: {etcd: {image: etcd}}");

    assertThat(problemsWith(List.of(PROJECT)))
        .singleElement()
        .asString()
        .contains("needs " + outside);
  }

  @Test
  void takesVariablesOfUnitButNotOfShell() throws Exception {
    host.write(PROJECT, "services: {etcd: {image: 'etcd:${LANG:?}'}}");
    assertThat(problemsWith(keptFiles())).singleElement().asString().contains("variable LANG");

    host.unit(
        UnitFile.FOLDER + "app.service",
        "Environment=LANG=C",
        "ExecStart=/usr/bin/docker compose --project-directory /srv/app up -d");
    assertThat(problemsWith(keptFiles())).isEmpty();
  }

  @Test
  void namesSettingWhoseValueCameFromShell() throws Exception {
    host.write(PROJECT, "services: {etcd: {image: etcd, environment: {ETCD_NAME: '${MEMBER}'}}}");
    docker.change("", "Path", "etcd");
    docker.change("", "Args", List.of("--data-dir=/bitnami/etcd/data"));
    docker.change(
        "/Config", "Env", List.of("ETCD_NAME=cp1", "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379"));
    docker.record();

    assertThat(problemsWith(List.of(PROJECT, InstallationRecord.pathOf(FolderDocker.NAME))))
        .singleElement()
        .asString()
        .contains("no file has the value of ETCD_NAME");
  }

  @Test
  void quotesNoSecretOfRefusedFile() throws Exception {
    List<String> kept = keptFiles();
    host.write("/srv/app/.env", "PASSWORD='hunter2\n");

    assertThat(problemsWith(kept)).singleElement().asString().doesNotContain("hunter2");
  }

  @Test
  void refusesRecoveryBeforeItChangesAnything() throws Exception {
    docker.record();
    Installation member = docker.describe().installation();
    Files.delete(host.machine.resolve("/etc/app/absolute.yaml"));
    assertThat(Platforms.of(member).problems(host.machine, member, List.of())).isEmpty();

    Files.delete(host.machine.resolve("/run/container"));
    assertThat(Platforms.of(member).problems(host.machine, member, List.of()))
        .singleElement()
        .asString()
        .contains("needs /etc/app/absolute.yaml");
  }

  @Test
  void namesWhatIsUsedAndNotKept() throws Exception {
    Installation member = docker.describe().installation();

    assertThat(Platforms.of(member).notKept(host.machine, member))
        .containsExactly("/srv/app/plugins", "the volume logs");
  }
}
