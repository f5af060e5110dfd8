package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the launcher below a stand-in for sudo-rs, with a Java that prints its variables. */
@EnabledIfSystemProperty(named = "user.name", matches = "root")
final class SudoProfileTest {
  private static final String SUDO =
      """
      [ "$1" != -n ] || { echo '(ALL) ALL'; exit; }
      env -i PATH="$PATH" HOME="$ROOT_HOME" JAVA_HOME="$JAVA_HOME" SUDO_USER=admin SUDO_COMMAND="$2" "$2" --version
      exit $?
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "-E, ops, true,  true",
    "-E, '',  false, true",
    "-E, '',  true,  false",
    "--, ops, false, false"
  })
  void pointsToProfilesOfCallerWhoPreservesVariables(
      String option, String profile, boolean rootHasProfiles, boolean expected) throws Exception {
    Path launcher = InstalledLauncher.in(folder.resolve("program"));
    Path profiles = Files.createDirectories(folder.resolve("admin/.aws"));
    Files.createDirectories(folder.resolve(rootHasProfiles ? "root/.aws" : "root"));
    program("java", "env");
    Path sudo = program("sudo", SUDO);

    String variables =
        ProgramRunner.run(
            List.of(
                "env",
                "-i",
                "PATH=" + sudo.getParent() + ":/usr/bin:/bin",
                "JAVA_HOME=" + folder,
                "HOME=" + profiles.getParent(),
                "ROOT_HOME=" + folder.resolve("root"),
                "AWS_PROFILE=" + profile,
                sudo.toString(),
                option,
                launcher.toString()));

    assertThat(variables.contains("AWS_SHARED_CREDENTIALS_FILE=" + profiles.resolve("credentials")))
        .as(variables)
        .isEqualTo(expected);
  }

  private Path program(String name, String script) throws IOException {
    Path file = Files.createDirectories(folder.resolve("bin")).resolve(name);
    Files.writeString(file, "#!/bin/bash\n" + script);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
