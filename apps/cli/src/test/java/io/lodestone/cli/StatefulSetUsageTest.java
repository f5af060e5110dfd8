package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.restore.access.SettingsLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** These lines are refused before a kubeconfig is read. */
@NullMarked
final class StatefulSetUsageTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "init s3://backups/a --statefulset a/b --service | --service cannot be used with --statefulset",
        "init /mnt/backups --statefulset a/b | cannot reach the folder",
        "init s3://backups/a --dry-run | --dry-run needs --statefulset",
        "status --statefulset etcd | is not NAMESPACE/NAME",
        "status --statefulset a/b/c | is not NAMESPACE/NAME",
        "status --statefulset a/b --cluster c | --cluster cannot be used",
        "recover --statefulset a/b --undo | --undo cannot be used",
        "recover --statefulset a/b --keyset keyset.json | --keyset needs a repository",
        "restore keys /a --statefulset a/b --from-snapshot-file a.db | --from-snapshot-file cannot be used",
        "restore keys /a --repository /mnt/backups --accept lost-keys | --accept needs --statefulset",
        "restore keys --statefulset a/b | no keys are selected"
      })
  void refusesLineWithoutReadingSettings(String line, String message, @TempDir Path folder)
      throws IOException {
    Files.writeString(folder.resolve("agent.yaml"), "clusters: [");
    var result = Cli.run(new SettingsLocation(Map.of(), folder), Cli.words(line));
    assertThat(result.err()).contains(message);
    assertThat(result.exitCode()).isEqualTo(2);
  }
}
