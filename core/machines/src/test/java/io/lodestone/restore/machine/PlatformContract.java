package io.lodestone.restore.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.InstallationRecords;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kept.KnownFiles;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.platform.StartHook;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.root.FileOwners;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.testkit.PlantedLinks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** What the jobs rely on in every {@link Platform}. A subclass installs one member, named cp1. */
public abstract class PlatformContract {
  @TempDir Path folder;

  private Fixture fixture;
  private Machine machine;
  private MemberDescription member;
  private Installation installation;

  /**
   * A running member.
   *
   * @param neededFiles those without which a bare machine could not run it
   */
  public record Fixture(
      Machine machine, String dataDirectory, List<String> neededFiles, Set<Operation> refused) {}

  /** Installs the member on this machine, or on one of the subclass's own. */
  public abstract Fixture install(FolderMachine host) throws Exception;

  @BeforeEach
  void findAndRecordMember() throws Exception {
    fixture = install(new FolderMachine(folder.resolve("host")));
    machine = fixture.machine();
    member = new InstallationFinder(machine).describeMain(Optional.empty());
    installation = member.installation();
    InstallationRecords.save(machine, member, "1f");
    Files.createDirectories(machine.resolve(fixture.dataDirectory() + "/member"));
  }

  private List<String> running() throws Exception {
    return new InstallationFinder(machine)
        .all().stream()
            .filter(one -> one.installation().member().wanted())
            .map(MemberDescription::name)
            .toList();
  }

  @Test
  void findsMemberByNameUrlAndRecord() throws Exception {
    assertThat(installation.name()).contains("cp1");
    assertThat(installation.dataDirectory()).isEqualTo(fixture.dataDirectory());
    InstallationFinder finder = new InstallationFinder(machine);
    assertThat(finder.find(Optional.of(member.name()))).isEqualTo(installation);
    assertThat(finder.forCluster(installation.clientUrls()).find(Optional.empty()))
        .isEqualTo(installation);
    assertThat(finder.find(Optional.empty())).isEqualTo(installation);
  }

  @Test
  void stopsAndStartsOnlyThisMemberFromJournal() throws Exception {
    ObjectMapper json = JsonMappers.withOptionals().addModule(Platforms.serviceTypes()).build();
    Installation stored = json.readValue(json.writeValueAsString(installation), Installation.class);
    List<String> before = running();

    Platforms.of(stored).stopAll(machine, stored);
    Platforms.of(stored).stopAll(machine, stored);
    assertThat(running()).hasSize(before.size() - 1).doesNotContain(member.name());

    Platforms.of(stored).start(machine, stored);
    Platforms.of(stored).start(machine, stored);
    assertThat(running()).isEqualTo(before);
  }

  @Test
  void describesSameMemberFromKeptFilesAlone() throws Exception {
    FolderMachine bare = new FolderMachine(folder.resolve("bare"));
    for (Path kept : KnownFiles.on(machine, installation.clientUrls()).paths()) {
      try (Stream<Path> tree = Files.walk(machine.resolve(kept.toString()))) {
        for (Path file : tree.filter(Files::isRegularFile).toList()) {
          bare.write("/" + machine.root().relativize(file), Files.readString(file));
        }
      }
    }

    assertThat(fixture.neededFiles()).allMatch(path -> bare.machine.find(path).isPresent());
    MemberDescription found = new InstallationFinder(bare.machine).describe(Optional.empty());
    assertThat(found.settings()).isEqualTo(member.settings());
    assertThat(found.installation())
        .usingRecursiveComparison()
        .ignoringFields("member.wanted")
        .isEqualTo(installation);
  }

  @Test
  void refusesUnsupportedOperationsWithStepsByHand() {
    assertThat(
            Stream.of(Operation.values())
                .filter(operation -> !Platforms.of(installation).supports(operation)))
        .containsExactlyInAnyOrderElementsOf(fixture.refused());
    for (Operation operation : fixture.refused()) {
      assertThatThrownBy(() -> Platforms.require(installation, operation))
          .isInstanceOfSatisfying(LodestoneException.class, e -> assertThat(e.hint()).isNotBlank());
    }
  }

  @Test
  void turnsStartHookOnAndOffOrRefuses() throws Exception {
    AgentUnit agent =
        new AgentUnit(
            machine, Files.createFile(folder.resolve("lodestone")), folder.resolve("agent.yaml"));
    if (fixture.refused().contains(Operation.AUTO_REPAIR)) {
      assertThatThrownBy(() -> Platforms.of(installation).startHook(agent, installation))
          .hasMessageContaining("not supported");
      return;
    }
    StartHook hook = Platforms.of(installation).startHook(agent, installation);
    hook.requireInstallable();
    assertThat(hook.isOn()).isFalse();

    hook.install("default");
    hook.install("default");
    assertThat(hook.isOn()).isTrue();
    assertThat(new InstallationFinder(machine).find(Optional.empty())).isEqualTo(installation);

    hook.remove();
    assertThat(hook.isOn()).isFalse();
  }

  @Test
  void retiresMemberAndKeepsDataOrRefuses() throws Exception {
    List<String> before = running();
    if (fixture.refused().contains(Operation.MIGRATE)) {
      assertThatThrownBy(() -> Platforms.of(installation).retire(machine, installation))
          .hasMessageContaining("not supported");
      assertThat(running()).isEqualTo(before);
      return;
    }
    Platforms.of(installation).retire(machine, installation);
    Platforms.of(installation).retire(machine, installation);

    assertThat(running()).hasSize(before.size() - 1).doesNotContain(member.name());
    assertThat(machine.resolve(fixture.dataDirectory() + "/member")).exists();
    assertThat(Platforms.of(installation).hasRetiredMember(machine))
        .isEqualTo(
            new InstallationFinder(machine)
                .all().stream().noneMatch(one -> one.name().equals(member.name())));
  }

  @Test
  void installsNewMemberAndPutsMachineBackOrRefuses() throws Exception {
    if (fixture.refused().contains(Operation.INSTALL)) {
      assertThatThrownBy(() -> Platforms.of(installation).installer(machine, member))
          .hasMessageContaining("not supported");
      return;
    }
    provideProgramAndUser();
    MemberDescription unused = describeAgain();
    MemberInstaller installer = Platforms.of(installation).installer(machine, unused);
    MemberInstaller.State before = installer.state();
    String data = MemberInstaller.dataDirectory("new1");
    Map<String, String> variables =
        Map.of(
            "ETCD_NAME",
            "new1",
            "ETCD_DATA_DIR",
            data,
            "ETCD_INITIAL_CLUSTER",
            "cp1=http://a:1,new1=http://b:1");
    installer.requireVacant("new1");

    installer.install("new1", variables, Map.of("ca.crt", "Y2E="), Hardening.NONE);
    installer.install("new1", variables, Map.of(), Hardening.NONE);
    installer.setInitialCluster("new1=http://b:1");
    installer.start();
    assertThat(running()).contains(member.name());
    assertThat(describeAgain().settings().values())
        .isEqualTo(Map.of("name", "new1", "data-dir", data, "initial-cluster", "new1=http://b:1"));
    assertThat(machine.text(MemberInstaller.PKI + "ca.crt")).contains("ca");

    installer.uninstall("new1", before);
    installer.uninstall("new1", before);
    assertThat(installer.state()).isEqualTo(before);
    assertThat(describeAgain().installation()).isEqualTo(unused.installation());
    assertThat(machine.list("/var/lib/etcd")).anyMatch(name -> name.startsWith("new1.removed-"));
  }

  @Test
  @Tag("slow")
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void followsNoLinkThatAnotherUserPlantsAtAnyPathThatRootTouches() throws Exception {
    PlantedLinks links =
        new PlantedLinks(
            machine.root(),
            Files.createDirectory(folder.resolve("scratch")),
            path -> path.toString().matches("run/(units|container).*"));
    Platform platform = Platforms.of(installation);
    Path data = machine.resolve(fixture.dataDirectory());
    Path saved = machine.resolve("/var/lib/lodestone-recover/replaced");
    FileRestore files = new FileRestore(machine, changedFiles(), any -> true);
    AgentUnit agent =
        new AgentUnit(
            machine, Files.createFile(folder.resolve("lodestone")), folder.resolve("agent.yaml"));

    List<PlantedLinks.Step> steps = new ArrayList<>();
    steps.add(() -> InstallationRecords.save(machine, member, "2f"));
    if (Platforms.of(installation).supports(Operation.AUTO_REPAIR)) {
      steps.add(() -> platform.startHook(agent, installation).install("default"));
      steps.add(() -> platform.startHook(agent, installation).remove());
    }
    steps.add(() -> Platforms.of(installation).stopAll(machine, installation));
    steps.add(() -> files.putBack(installation, saved));
    steps.add(() -> files.backdate(List.of(Path.of("/etc/lost"))));
    steps.add(() -> FileRestore.undo(machine, saved));
    steps.add(() -> FileOwners.createDataDirectory(data.resolve("lost/data"), Optional.of("1")));
    steps.add(() -> platform.completeData(data, "cp1"));
    steps.add(() -> platform.start(machine, installation));
    if (Platforms.of(installation).supports(Operation.MIGRATE)) {
      steps.add(() -> platform.retire(machine, installation));
    }
    Set<Path> tried = new HashSet<>();
    for (PlantedLinks.Step step : steps) {
      tried.addAll(links.check(step));
    }
    if (Platforms.of(installation).supports(Operation.INSTALL)) {
      provideProgramAndUser();
      MemberInstaller installer = platform.installer(machine, describeAgain());
      MemberInstaller.State before = installer.state();
      Map<String, String> variables =
          Map.of("ETCD_DATA_DIR", MemberInstaller.dataDirectory("new1"));
      tried.addAll(
          links.check(
              () -> installer.install("new1", variables, Map.of("peer.key", ""), Hardening.NONE)));
      tried.addAll(links.check(() -> installer.uninstall("new1", before)));
    }

    assertThat(tried).contains(machine.root().relativize(data), Path.of("etc/lost/login.sh"));
  }

  /** Returns the member's files with other contents, and one that the machine has lost. */
  private List<KeptFile> changedFiles() {
    return Stream.concat(fixture.neededFiles().stream(), Stream.of("/etc/lost/login.sh"))
        .map(path -> new KeptFile(path, "1", "1", 0755, Optional.of("Y2E=")))
        .toList();
  }

  /** A folder has no users of its own, so the member gets the test's. */
  private void provideProgramAndUser() throws Exception {
    RootFiles.write(machine.resolve(member.program().orElseThrow()), "", "rwxr-xr-x");
    if (installation.user().isPresent()) {
      RootFiles.write(
          machine.resolve(UnitFile.FOLDER + member.name() + ".d/user.conf"),
          "[Service]\nUser=" + System.getProperty("user.name"),
          RootFiles.PUBLIC);
    }
  }

  private MemberDescription describeAgain() throws Exception {
    return new InstallationFinder(machine).describe(Optional.of(member.name()));
  }
}
