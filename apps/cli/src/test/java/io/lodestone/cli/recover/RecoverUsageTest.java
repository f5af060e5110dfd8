package io.lodestone.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Each mode of {@code recover} refuses the options of the others before it looks at the machine.
 */
final class RecoverUsageTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--rejoin --hosts a | --hosts cannot be used with --rejoin",
        "--rejoin --at 5 | --at cannot be used with --rejoin",
        "--rejoin --undo | --undo cannot be used with --rejoin",
        "--if-needed --rehearse | --rehearse cannot be used with --if-needed",
        "--if-needed --repository-as-of 2026-01-01T00:00:00Z | --repository-as-of cannot be used with --if-needed",
        "--rehearse --dry-run | --dry-run cannot be used with --rehearse",
        "--dry-run --via a | --via needs --rejoin",
        "--dry-run --apiserver-binary a | --apiserver-binary needs --rehearse",
        "--undo --reset-root-password | --reset-root-password cannot be used with --undo",
        "--statefulset a/b --ssh a | --ssh cannot be used with --statefulset"
      })
  void refusesOptionOfAnotherMode(String options, String message) {
    Cli.Outcome outcome = Cli.run(Cli.words("recover " + options));
    assertThat(outcome.err()).contains(message);
    assertThat(outcome.exitCode()).isEqualTo(CommandLine.ExitCode.USAGE);
  }
}
