package io.lodestone;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks the recorded signatures of the types and methods that the manual shows to programs. */
final class SupportedApiTest {
  private static final Path RECORDED = Path.of("src/test/resources/supported-api.txt");
  private static final String INDENT = "  ";

  @Test
  void keepsEveryRecordedSignature() throws Exception {
    List<String> lost = new ArrayList<>();
    String type = "";
    Set<String> current = Set.of();
    for (String line : Files.readAllLines(RECORDED)) {
      if (!line.startsWith(INDENT)) {
        type = line;
        current = ApiSignatures.of(Class.forName(type, false, getClass().getClassLoader()));
      } else if (!current.contains(line.strip())) {
        lost.add(type + line);
      }
    }

    assertThat(lost).as("signatures that programs may use").isEmpty();
  }
}
