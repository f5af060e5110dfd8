package io.lodestone.repository.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateFolderTest {
  private final Path root;
  private final Path usual;
  private final Path spare;
  private final Map<String, String> environment = new HashMap<>();

  StateFolderTest(@TempDir Path root) throws IOException {
    this.root = root;
    usual = Files.createDirectories(root.resolve("var/lib")).resolve("lodestone");
    spare = usual.resolveSibling("lodestone-agent");
  }

  @Test
  void replacesVarTmpOfEarlierSettingsButNoOtherChoice() {
    assertThat(choose(Optional.empty())).isEqualTo(usual).doesNotExist();
    assertThat(choose(Optional.of(Path.of("/var/tmp")))).isEqualTo(usual);
    assertThat(choose(Optional.of(Path.of("/var/tmp/own")))).hasToString("/var/tmp/own");
  }

  @Test
  void prefersStateDirectoryOfUnit() {
    environment.put("STATE_DIRECTORY", root.resolve("state") + ":/other");

    assertThat(choose(Optional.empty())).isEqualTo(root.resolve("state"));
  }

  @Test
  void avoidsFolderThatAllUsersCanWrite() throws IOException {
    share(Files.createDirectory(usual));

    assertThat(choose(Optional.empty())).isEqualTo(spare);
  }

  @Test
  void avoidsFolderOfAnotherUser() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a folder away");
    Files.setAttribute(Files.createDirectory(usual), "unix:uid", 64003);

    assertThat(choose(Optional.empty())).isEqualTo(spare);
  }

  @Test
  void avoidsDataDirectoryOfStoreAlsoAfterItsLoss() throws IOException {
    Path data = Files.createDirectories(usual.resolve("store"));
    assertThat(choose(Optional.empty())).isEqualTo(spare);

    Files.createDirectory(spare);
    Files.delete(data);
    assertThat(choose(Optional.empty())).isEqualTo(spare);
  }

  @Test
  void usesHomeIfMachineHasNoFolderForUser() throws IOException {
    share(root.resolve("var/lib"));
    assertThat(choose(Optional.empty())).hasToString(System.getProperty("java.io.tmpdir"));

    environment.put("HOME", root.resolve("home").toString());
    assertThat(choose(Optional.empty())).isEqualTo(root.resolve("home/.local/state/lodestone"));

    environment.put("XDG_STATE_HOME", root.resolve("state").toString());
    assertThat(choose(Optional.empty())).isEqualTo(root.resolve("state/lodestone"));
  }

  @Test
  void keepsNoLastingStateForTemporarySettings() throws IOException {
    share(Files.createDirectory(root.resolve("etc")));

    assertThat(choose(Optional.empty())).hasToString(System.getProperty("java.io.tmpdir"));
  }

  private static void share(Path folder) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  private Path choose(Optional<Path> named) {
    return new StateFolder(root, environment)
        .choose(root.resolve("etc/lodestone/agent.yaml"), named);
  }
}
