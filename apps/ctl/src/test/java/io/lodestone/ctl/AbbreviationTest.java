package io.lodestone.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The frequent commands are found without the others, which must make no difference. */
final class AbbreviationTest {
  /** No command here connects. */
  private static final List<String> ENDPOINTS = List.of("127.0.0.1:1");

  @TempDir private Path home;

  @Test
  void whatMayAlsoMeanDefragDeletesNothing() throws Exception {
    try (RunningCtl command = RunningCtl.start(home, ENDPOINTS, "de key")) {
      assertThat(command.exitCode()).isEqualTo(1);
      assertThat(command.output()).contains("unknown command \"de\"");
    }
  }

  @Test
  void listsGlobalFlagsOnlyInFullHelp() throws Exception {
    assertThat(RunningCtl.run(home, ENDPOINTS, "ge --help")).doesNotContain("--cacert");
    assertThat(RunningCtl.run(home, ENDPOINTS, "ge --help-all")).contains("--prefix", "--cacert");
  }

  @ParameterizedTest
  @CsvSource({"get --help, ge --help", "--debug put -h, help put", "--user get del -h, help del"})
  void aCommandIsTheSameAmongAllOthers(String alone, String amongAll) throws Exception {
    assertThat(RunningCtl.run(home, ENDPOINTS, alone))
        .isEqualTo(RunningCtl.run(home, ENDPOINTS, amongAll));
  }
}
