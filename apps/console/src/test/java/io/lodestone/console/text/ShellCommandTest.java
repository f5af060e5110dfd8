package io.lodestone.console.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShellCommandTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "plain",
        "two words",
        "it's",
        "$(echo no)",
        "`echo no`; echo no",
        "*",
        "~",
        "\\x00",
        "s3://b/p?a=1&b=2",
        "\"",
        "#"
      })
  void aShellGetsEachArgumentAsItIs(String argument) throws IOException, InterruptedException {
    String command = new ShellCommand("printf '%s|%s'").option("--name", argument).toString();

    assertThat(ProgramRunner.run(List.of("sh", "-c", command))).isEqualTo("--name|" + argument);
  }
}
