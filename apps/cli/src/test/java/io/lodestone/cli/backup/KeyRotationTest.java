package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import io.lodestone.repository.keys.Keysets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new key encrypts nothing until its owner has confirmed that it is saved. */
final class KeyRotationTest {
  @Test
  void usesNewKeyOnlyAfterItCouldBeSavedAndThatIsConfirmed(@TempDir Path folder)
      throws IOException {
    String file = folder.resolve("keyset.json").toString();
    String[] rotate = Cli.words("backup keygen --rotate --file", file);
    String[] confirmed = Cli.words("backup keygen --rotate --accept unsaved-key --file", file);
    Cli.run("backup", "keygen", "--file", file).succeeded();
    long first = usedKey(file);

    Cli.Outcome added = Cli.run(confirmed);
    assertThat(added.exitCode()).isEqualTo(3);
    assertThat(added.err()).contains("copy " + file + " to your safe place");
    assertThat(usedKey(file)).isEqualTo(first);
    List<Long> saved = Keysets.open(file, System::getenv).keyIds();

    Cli.Outcome refused = Cli.run(rotate);
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("--accept unsaved-key");
    assertThat(usedKey(file)).isEqualTo(first);

    Cli.run(confirmed).succeeded();
    assertThat(saved).containsExactly(first, usedKey(file));
  }

  private static long usedKey(String file) throws IOException {
    return Keysets.open(file, System::getenv).newest().orElseThrow().keyId();
  }
}
