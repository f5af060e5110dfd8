package io.lodestone.repository.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.repository.format.Encryption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A keyset whose file changes under a running program. */
final class KeysetFileTest {
  private static final ByteString CONTENT = ByteString.copyFromUtf8("content");
  private static final ByteString HEAD = ByteString.copyFromUtf8("head");

  private final Keyset first = Keyset.generate();
  private final Keyset rotated = first.rotated();
  private Path file;
  private Keyset running;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    file = Files.writeString(folder.resolve("keyset.json"), first.toJson());
    running = Keysets.open(file.toString(), name -> null);
  }

  @Test
  void aNewKeyDecryptsAndEncryptsWithoutARestart() throws IOException {
    Encryption newKey = rotated.newest().orElseThrow();
    ByteString sealed = rotated.encrypt(CONTENT, HEAD);

    Files.writeString(file, rotated.toJson());

    assertThat(running.open("object", newKey, sealed, HEAD)).isEqualTo(CONTENT.toByteArray());
    assertThat(running.newest()).contains(newKey);
  }

  @Test
  void anObjectIsEncryptedWithTheKeyThatItsHeaderNames() throws IOException {
    Encryption named = running.newest().orElseThrow();

    Files.writeString(file, rotated.toJson());
    ByteString sealed = running.encrypt(CONTENT, HEAD);

    assertThat(first.open("object", named, sealed, HEAD)).isEqualTo(CONTENT.toByteArray());
  }

  @Test
  void anUnrelatedKeysetOrHalfAFileIsNotTaken() throws IOException {
    Files.writeString(file, Keyset.generate().toJson());
    assertThat(running.newest()).isEqualTo(first.newest());

    Files.writeString(file, rotated.toJson().substring(0, 40));
    assertThat(running.newest()).isEqualTo(first.newest());
  }
}
