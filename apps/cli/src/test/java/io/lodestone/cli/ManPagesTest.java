package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManPagesTest {
  @Test
  void writesPageWithOptionsAndExamplesForEachCommand(@TempDir Path folder) throws IOException {
    ManPages.main(new String[] {folder.toString()});

    assertThat(folder.resolve("lodestone.1"))
        .content()
        .contains("lodestone\\-backup(1)", "\\-\\-at \\(aqbefore the last mass deletion\\(aq");
    assertThat(folder.resolve("lodestone-backup-run.1"))
        .content()
        .startsWith(".TH LODESTONE-BACKUP-RUN 1")
        .contains(".B\n\\-\\-repository URI\n")
        .doesNotContain("${");
    assertThat(folder.resolve("lodestone-help.1")).doesNotExist();
  }
}
