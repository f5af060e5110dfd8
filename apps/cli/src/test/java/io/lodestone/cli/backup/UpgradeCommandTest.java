package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.cli.Cli;
import io.lodestone.cli.WrittenBackup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UpgradeCommandTest {
  @Test
  void upgradesOnceAndKeepsData(@TempDir Path folder) throws Exception {
    try (WrittenBackup backup = new WrittenBackup(folder, Duration.ofSeconds(1))) {
      backup.put("/key", ByteString.copyFromUtf8("value"));
      assertThat(backup.commit()).isEqualTo(2);
    }
    Files.writeString(
        folder.resolve("repository.json"), "{\"format\":\"lodestone-repository\",\"version\":2}");
    String repository = "--repository=" + folder;

    JsonNode first = Cli.report("backup", "upgrade", repository);
    JsonNode second = Cli.report("backup", "upgrade", repository);

    assertThat(first.required("changed").asBoolean()).isTrue();
    assertThat(second.required("changed").asBoolean()).isFalse();
    assertThat(second.required("upgraded").asBoolean()).isTrue();
    assertThat(Cli.run("backup", "get", "/key", repository).succeeded().out()).contains("value");
  }
}
