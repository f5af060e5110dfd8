package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command that other tools have leads to the one that does the same here. */
final class CommandSynonymsTest {
  @ParameterizedTest
  @CsvSource({
    "doctor, inspect",
    "snapshot save x.db, backup snapshot",
    "backup status, status",
    "get /key, ctl"
  })
  void aGuessLeadsToTheCommand(String guess, String meant) {
    Cli.Outcome refused = Cli.run(Cli.words(guess));

    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).endsWith("hint:  see 'lodestone " + meant + " --help'\n");
    Cli.run(Cli.words(meant, "--help")).succeeded();
  }
}
