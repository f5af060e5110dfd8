package io.lodestone.restore.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@EnabledIfSystemProperty(named = "user.name", matches = "root")
final class RootProgramsTest {
  private Path top;
  private Path program;

  /** Another user cannot enter the folders in which tests keep their files. */
  @BeforeEach
  void installProgramBehindLink() throws IOException {
    top = Files.createTempDirectory(Path.of("/tmp"), "programs");
    Files.createDirectory(top.resolve("release"));
    Files.writeString(top.resolve("release/etcd"), "#!/bin/sh\nid -u; env\n");
    for (String name : List.of("", "release", "release/etcd")) {
      Files.setAttribute(top.resolve(name), "unix:mode", 0755);
    }
    program = Files.createSymbolicLink(top.resolve("etcd"), Path.of("release/etcd"));
  }

  @AfterEach
  void deleteProgram() throws IOException {
    DurableFiles.deleteTree(top);
  }

  private List<String> run() throws IOException {
    return RootPrograms.isolatedAsOwner(program, List.of())
        .start()
        .inputReader(StandardCharsets.UTF_8)
        .lines()
        .toList();
  }

  @Test
  void runsRootsProgramAsRoot() throws IOException {
    assertThat(run()).first().isEqualTo("0");
    assertThat(RootPrograms.isTrusted(program)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "release", "release/etcd"})
  void runsProgramAsUserWhoCanReplaceItWithoutVariables(String owned) throws IOException {
    Files.setAttribute(top.resolve(owned), "unix:uid", 4321);

    List<String> output = run();

    assertThat(output).first().isEqualTo("4321");
    assertThat(output.subList(1, output.size()))
        .allMatch(line -> line.matches("(PATH|PWD|SHLVL|_|ETCD_UNSUPPORTED_ARCH)=.*"));
  }

  @Test
  void runsProgramOfSeveralUsersAsNobody() throws IOException {
    Files.setAttribute(top.resolve("release"), "unix:uid", 4321);
    Files.setAttribute(top.resolve("release/etcd"), "unix:uid", 4322);

    assertThat(run()).first().isEqualTo("65534");
  }

  @Test
  void refusesToolThatAnotherUserCanReplace() throws IOException {
    Files.setAttribute(top.resolve("release"), "unix:mode", 0777);

    assertThatThrownBy(() -> RootPrograms.trusted(List.of(program.toString())))
        .isInstanceOfSatisfying(
            LodestoneException.class,
            e -> assertThat(e.hint()).contains("chmod go-w " + top.resolve("release")));
  }
}
