package io.lodestone.repository.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ThisHostTest {
  @TempDir Path folder;

  /** A JVM for which no name leads anywhere. */
  @Test
  void aNameThatLeadsNowhereWillDo() throws Exception {
    Path hosts = Files.createFile(folder.resolve("hosts"));
    List<String> options = List.of("-Djdk.net.hosts.file=" + hosts);
    String told = ProgramRunner.run(JavaProgram.command(Teller.class, options));
    assertThat(told).isEqualTo(ProgramRunner.run(List.of("uname", "-n")));
  }

  static final class Teller {
    public static void main(String[] arguments) {
      System.out.println(ThisHost.name());
    }
  }
}
