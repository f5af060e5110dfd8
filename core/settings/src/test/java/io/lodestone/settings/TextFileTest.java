package io.lodestone.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files as people and their editors save them. */
final class TextFileTest {
  private static final String TEXT = "name: Gärtnerei\r\npath: /etc\n";

  @TempDir Path folder;

  private Path save(String text, Charset charset) throws IOException {
    return Files.write(folder.resolve("saved"), text.getBytes(charset));
  }

  @Test
  void readsUtf8AndUtf16WithByteOrderMark() throws IOException {
    for (Charset charset :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      assertThat(TextFile.read(save('\uFEFF' + TEXT, charset))).isEqualTo(TEXT);
    }
    assertThat(TextFile.read(save(TEXT + '\uFFFD', StandardCharsets.UTF_8))).startsWith(TEXT);
    assertThat(TextFile.read(save("", StandardCharsets.UTF_8))).isEmpty();
  }

  /** Such bytes are valid UTF-8, and would make another password. */
  @Test
  void refusesUtf16WithoutByteOrderMark() throws IOException {
    for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      Path file = save("password\n", charset);
      assertThatThrownBy(() -> TextFile.secret(file, "it"))
          .hasMessage("it is not UTF-8 (line 1)")
          .extracting(e -> ((InvalidConfigException) e).hint())
          .asString()
          .contains("byte order mark");
    }
  }

  @Test
  void anotherEncodingIsNamedWithItsLine() throws IOException {
    Path file = save("a: b\n" + TEXT, StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> TextFile.read(file))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessage(file + " is not UTF-8 (line 2)")
        .extracting(e -> ((InvalidConfigException) e).hint())
        .asString()
        .startsWith("save it as UTF-8");
  }

  /** Text comes back as it was, and bytes that are none are refused. */
  @Test
  void anyTextIsReadAndAnyBytesAreTextOrRefused() throws IOException {
    Random random = new Random(38);
    for (int i = 0; i < 1_000; i++) {
      String text = "a" + letters(random);
      assertThat(TextFile.read(save(text, StandardCharsets.UTF_8))).isEqualTo(text);
      assertThat(TextFile.read(save('\uFEFF' + text, StandardCharsets.UTF_16BE))).isEqualTo(text);
      byte[] bytes = new byte[random.nextInt(9)];
      random.nextBytes(bytes);
      Path file = Files.write(folder.resolve("bytes"), bytes);
      try {
        assertThat(TextFile.read(file)).isNotNull();
      } catch (InvalidConfigException e) {
        assertThat(e.hint()).startsWith("save it as UTF-8");
      }
    }
  }

  private static String letters(Random random) {
    return random
        .ints(random.nextInt(9), 1, Character.MAX_CODE_POINT)
        .filter(letter -> Character.getType(letter) != Character.SURROGATE)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  @Test
  void aSecretIsTheFirstLineAsItIs() throws IOException {
    assertThat(TextFile.secret(save("\uFEFFpäss word \r\nmore", StandardCharsets.UTF_8), "it"))
        .isEqualTo("päss word ");
    assertThat(TextFile.secret(save("\uFEFFpäss\r\n", StandardCharsets.UTF_16LE), "it"))
        .isEqualTo("päss");
    Path latin = save("päss\n", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> TextFile.secret(latin, "it")).hasMessage("it is not UTF-8 (line 1)");
    Path empty = save("\n", StandardCharsets.UTF_8);
    assertThatThrownBy(() -> TextFile.secret(empty, "it")).hasMessage("it is empty");
    assertThatThrownBy(() -> TextFile.secret(folder.resolve("none"), "it"))
        .hasMessage("cannot read it: no such file or directory");
  }
}
