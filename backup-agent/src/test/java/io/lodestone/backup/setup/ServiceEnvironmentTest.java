package io.lodestone.backup.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceEnvironmentTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "plain, KEYS",
    "hcvault://, KEYS VAULT_TOKEN",
    "aws-kms://, AWS_SECRET_ACCESS_KEY KEYS"
  })
  void savesOnlySecretsThatKeysetNeeds(String keyset, String expected) throws Exception {
    Path file = Files.writeString(folder.resolve("agent.env"), "https_proxy=mine");
    Map<String, String> environment =
        Map.of(
            "KEYS",
            keyset,
            "VAULT_TOKEN",
            "a",
            "AWS_SECRET_ACCESS_KEY",
            "b",
            "https_proxy",
            "other",
            "HOME",
            "/root");

    assertThat(
            String.join(" ", ServiceEnvironment.save(file, environment, Optional.of("env:KEYS"))))
        .isEqualTo(expected);
    assertThat(file)
        .content()
        .startsWith("https_proxy=mine\n")
        .contains("KEYS=\"" + keyset + "\"\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }
}
