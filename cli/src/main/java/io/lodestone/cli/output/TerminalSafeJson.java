package io.lodestone.cli.output;

import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.api.KeyText;
import io.lodestone.json.JsonMappers;
import java.util.Locale;

/**
 * Escapes all characters in JSON that could control a terminal. JSON itself does not escape some of
 * them, such as the control characters above ASCII. Immutable.
 */
public final class TerminalSafeJson extends CharacterEscapes {
  private static final long serialVersionUID = 1L;

  private final int[] ascii = standardAsciiEscapesForJSON();

  private TerminalSafeJson() {
    ascii[0x7f] = ESCAPE_STANDARD;
  }

  public static ObjectMapper mapper() {
    ObjectMapper mapper = JsonMappers.plain();
    mapper.getFactory().setCharacterEscapes(new TerminalSafeJson());
    return mapper;
  }

  @Override
  public int[] getEscapeCodesForAscii() {
    return ascii.clone();
  }

  @Override
  @SuppressWarnings("ReturnsNullCollection")
  public SerializableString getEscapeSequence(int letter) {
    return letter > 0x7f && KeyText.isHidden(letter) && !Character.isSurrogate((char) letter)
        ? new SerializedString(String.format(Locale.ROOT, "\\u%04x", letter))
        : null; // as Jackson asks for where nothing is to be escaped
  }
}
