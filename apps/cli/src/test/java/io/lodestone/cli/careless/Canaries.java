package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;

/** Searches stored files for the clusters' values and passwords. */
final class Canaries {
  private static final String ZSTD_MAGIC =
      new String(HexFormat.of().parseHex("28b52ffd"), StandardCharsets.ISO_8859_1);

  private Canaries() {}

  /** Searches the file itself, and every zstd frame at any offset in it. */
  static void assertNoneIn(Path file) throws IOException {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(file);
    } catch (NoSuchFileException removedByAgent) {
      return;
    }
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    assertThat(hasSecret(text)).as("%s has a secret in plain", file).isFalse();
    for (int at = text.indexOf(ZSTD_MAGIC); at >= 0; at = text.indexOf(ZSTD_MAGIC, at + 1)) {
      assertThat(hasSecret(decompress(bytes, at)))
          .as("%s has a secret that is only compressed", file)
          .isFalse();
    }
  }

  private static boolean hasSecret(String text) {
    return text.contains(Cluster.CANARY) || text.contains(Guard.PASSWORD_MARK);
  }

  private static String decompress(byte[] bytes, int from) {
    StringBuilder text = new StringBuilder();
    try (InputStream in =
        new ZstdInputStreamNoFinalizer(
            new ByteArrayInputStream(bytes, from, bytes.length - from))) {
      for (int next = in.read(); next >= 0; next = in.read()) {
        text.append((char) next);
      }
      return text.toString();
    } catch (IOException endOfFrames) {
      return text.toString();
    }
  }
}
