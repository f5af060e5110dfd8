package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The reference of commands and settings is what the code has. After a change of the code, {@code
 * -Dlodestone.update=true} writes it again.
 */
final class ReferenceTest {
  /** Everything after this line of a page is generated. */
  private static final String MARKER = "<!-- generated -->\n";

  private static final CommandReference COMMANDS = new CommandReference();

  @TempDir Path folder;

  @Test
  void theCommandsAreCurrent() throws IOException {
    ManualPage page = ManualPage.named("reference/commands.md");
    assertCurrent(page, withEnd(page.text(), COMMANDS.commands()));
  }

  @Test
  void explainsEveryOption() throws IOException {
    ManualPage page = ManualPage.named("reference/options.md");
    assertCurrent(page, withEnd(page.text(), COMMANDS.explanations()));
    assertThat(COMMANDS.explanations().lines()).filteredOn(line -> line.endsWith("|  |")).isEmpty();
  }

  @Test
  void theSettingsAreCurrentAndExplained() throws IOException {
    ManualPage page = ManualPage.named("reference/settings.md");
    String tables = new SettingsReference(folder).regenerate(page.text());
    assertCurrent(page, withEnd(tables, COMMANDS.migrationSettings()));
    assertThat(SettingsReference.rows(tables))
        .isNotEmpty()
        .allSatisfy(row -> assertThat(row.meaning()).as("the meaning of %s", row).isNotEmpty());
  }

  @Test
  void writingADocumentedDefaultChangesNothing() throws IOException {
    SettingsReference reference = new SettingsReference(folder);
    List<Record> unchanged = reference.read("", group -> {});
    assertThat(SettingsReference.rows(ManualPage.named("reference/settings.md").text()))
        .filteredOn(row -> row.defaultValue().matches("`[^~].*`"))
        .isNotEmpty()
        .allSatisfy(
            row -> {
              String value = row.defaultValue().replaceAll("[`\\[\\]]", "");
              assertThat(
                      reference.read(row.section(), group -> group.put(row.names().get(0), value)))
                  .as("%s", row)
                  .usingRecursiveComparison()
                  .isEqualTo(unchanged);
            });
  }

  private static String withEnd(String page, String generated) {
    return page.substring(0, page.indexOf(MARKER)) + MARKER + "\n" + generated;
  }

  private static void assertCurrent(ManualPage page, String generated) throws IOException {
    if (Boolean.getBoolean("lodestone.update")) {
      Files.writeString(page.file(), generated);
    }
    assertThat(page.file())
        .as("run ReferenceTest with -Dlodestone.update=true")
        .usingCharset(StandardCharsets.UTF_8)
        .hasContent(generated);
  }
}
