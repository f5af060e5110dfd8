package io.lodestone.restore.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the jobs rely on in every {@link Platform}. A subclass installs one member, named cp1. */
abstract class PlatformContract {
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
  record Fixture(
      Machine machine, String dataDirectory, List<String> neededFiles, Set<Operation> refused) {}

  /** Installs the member on this machine, or on one of the subclass's own. */
  abstract Fixture install(FolderMachine host) throws Exception;

  @BeforeEach
  void findAndRecordMember() throws Exception {
    fixture = install(new FolderMachine(folder.resolve("host")));
    machine = fixture.machine();
    member = new InstallationFinder(machine).describeMain(Optional.empty());
    installation = member.installation();
    InstallationRecord.save(machine, member, "1f");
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
    ObjectMapper json = JsonMappers.withOptionals().build();
    Installation stored = json.readValue(json.writeValueAsString(installation), Installation.class);
    List<String> before = running();

    stored.stop(machine);
    stored.stop(machine);
    assertThat(running()).hasSize(before.size() - 1).doesNotContain(member.name());

    stored.platform().start(machine, stored);
    stored.platform().start(machine, stored);
    assertThat(running()).isEqualTo(before);
  }

  @Test
  void describesSameMemberFromKeptFilesAlone() throws Exception {
    FolderMachine bare = new FolderMachine(folder.resolve("bare"));
    for (Path kept : KnownFiles.on(machine)) {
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
    assertThat(Stream.of(Operation.values()).filter(operation -> !installation.supports(operation)))
        .containsExactlyInAnyOrderElementsOf(fixture.refused());
    for (Operation operation : fixture.refused()) {
      assertThatThrownBy(() -> installation.require(operation))
          .isInstanceOfSatisfying(LodestoneException.class, e -> assertThat(e.hint()).isNotBlank());
    }
  }

  @Test
  void turnsStartHookOnAndOffOrRefuses() throws Exception {
    AgentUnit agent =
        new AgentUnit(
            machine, Files.createFile(folder.resolve("lodestone")), folder.resolve("agent.yaml"));
    if (fixture.refused().contains(Operation.AUTO_REPAIR)) {
      assertThatThrownBy(() -> installation.platform().startHook(agent, installation))
          .hasMessageContaining("not supported");
      return;
    }
    StartHook hook = installation.platform().startHook(agent, installation);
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
      assertThatThrownBy(() -> installation.platform().retire(machine, installation))
          .hasMessageContaining("not supported");
      assertThat(running()).isEqualTo(before);
      return;
    }
    installation.platform().retire(machine, installation);
    installation.platform().retire(machine, installation);

    assertThat(running()).hasSize(before.size() - 1).doesNotContain(member.name());
    assertThat(machine.resolve(fixture.dataDirectory() + "/member")).exists();
  }
}
