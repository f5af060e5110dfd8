package io.lodestone.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReloadingSecretTest {
  @TempDir Path folder;

  @Test
  void itFollowsItsFileAndOutlastsAnEmptyOrMissingOne() throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "first\n");
    ReloadingSecret secret = ReloadingSecret.inFile(file);

    Files.writeString(file, "");
    assertThat(secret.value()).isEqualTo("first");
    Files.writeString(file, "second\n");
    assertThat(secret.value()).isEqualTo("second");
    Files.delete(file);
    assertThat(secret.value()).isEqualTo("second");
    assertThat(secret.toString()).doesNotContain("first", "second");
  }

  /** An agent that reloads its settings restarts a cluster only if they differ. */
  @Test
  void readingItAgainGivesAnEqualOneUnlessItHasChanged() throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "first\n");
    ReloadingSecret secret = ReloadingSecret.inFile(file);

    assertThat(ReloadingSecret.inFile(file)).isEqualTo(secret);
    Files.writeString(file, "second\n");
    assertThat(ReloadingSecret.inFile(file)).isNotEqualTo(secret);
  }
}
