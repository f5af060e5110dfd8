package io.lodestone.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys as they are shown, and typed back. */
final class KeyTextTest {
  private static String shown(String key) {
    return KeyText.of(ByteString.copyFromUtf8(key));
  }

  @Test
  void textStaysTextAndNothingIsObeyedByATerminal() {
    assertThat(shown("/gärten/Δ/👩‍🌾")).isEqualTo("/gärten/Δ/👩‍🌾");
    assertThat(shown("a\u001b[2Jb\nc\td\re\\f\u007f"))
        .isEqualTo("a\\x1b[2Jb\\nc\\td\\re\\\\f\\x7f");
    assertThat(shown("\u009b2J\u2028\u202etxt")).isEqualTo("\\u009b2J\\u2028\\u202etxt");
    assertThat(KeyText.of(ByteString.copyFrom(new byte[] {'a', (byte) 0xff, 0, '\\'})))
        .isEqualTo("a\\xff\\x00\\\\");
    assertThat(shown(" -a ")).isEqualTo("\\x20-a\\x20");
    assertThat(shown("\u00a0a\u3000b\u3000")).isEqualTo("\\u00a0a\u3000b\\u3000");
    assertThat(shown("\u3000")).isEqualTo("\\u3000");
    assertThat(shown("--all")).isEqualTo("\\x2d-all");
    assertThat(KeyText.ofValue(ByteString.copyFromUtf8("-5 "))).isEqualTo("-5 ");
    assertThat(KeyText.visible("C:\\logs\u0007")).isEqualTo("C:\\logs\\x07");
  }

  /** Whatever bytes a key has, it is one line, and what was printed is typed back. */
  @Test
  void whatIsShownIsReadAsTheSameKey() {
    Random random = new Random(38);
    for (int i = 0; i < 5_000; i++) {
      byte[] bytes = new byte[random.nextInt(12)];
      random.nextBytes(bytes);
      ByteString key =
          random.nextBoolean()
              ? ByteString.copyFrom(bytes)
              : ByteString.copyFromUtf8(
                  random
                      .ints(6, 0, random.nextBoolean() ? 0x100 : Character.MAX_CODE_POINT + 1)
                      .filter(letter -> letter < 0xd800 || letter > 0xdfff)
                      .collect(
                          StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                      .toString());
      String shown = KeyText.of(key);
      assertThat(KeyText.parse(shown)).as(shown).isEqualTo(key);
      assertThat(KeyText.parse(KeyText.hex(key))).isEqualTo(key);
      assertThat(shown.codePoints()).noneMatch(Character::isISOControl);
      assertThat(shown).isEqualTo(shown.strip()).doesNotStartWith("-");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\\b", "\\", "\\x", "\\x1", "\\xzz", "\\u12", "\\ud800", "\\Uffffffff"})
  void aLoneBackslashIsRefusedWithAHint(String typed) {
    assertThatThrownBy(() -> KeyText.parse(typed))
        .isInstanceOfSatisfying(
            LodestoneException.class,
            e -> assertThat(e.hint()).startsWith("write a backslash as \\\\"));
  }
}
