package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Keeps the table that names a test for each promise of SECURITY.md from going stale. */
@NullMarked
final class SecurityTableTest {
  private static final Pattern NAMED = Pattern.compile("`(\\w+(?:Test|Contract)#\\w+)`");
  private static final Pattern METHOD = Pattern.compile("void (\\w+)\\(");

  @Test
  void namesOnlyTestsThatExist() throws IOException {
    String page = Files.readString(ManualPage.PROJECT.resolve("docs/internals/testing.md"));
    List<String> named = NAMED.matcher(page).results().map(found -> found.group(1)).toList();

    Set<String> existing = new HashSet<>();
    for (Path source : LinksTest.sources()) {
      String type = source.getFileName().toString().replace(".java", "#");
      if (named.stream().anyMatch(test -> test.startsWith(type))) {
        METHOD
            .matcher(Files.readString(source))
            .results()
            .forEach(found -> existing.add(type + found.group(1)));
      }
    }

    assertThat(named).isNotEmpty();
    assertThat(named).filteredOn(test -> !existing.contains(test)).isEmpty();
  }
}
