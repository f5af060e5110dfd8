package io.lodestone.cli.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.lodestone.api.KeyText;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON in which all characters that could control a terminal are escaped. JSON itself does
 * not escape some of them, such as the control characters above ASCII. Immutable.
 */
public final class TerminalSafeJson extends CharacterEscapes {
  private static final long serialVersionUID = 1L;

  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder().characterEscapes(new TerminalSafeJson()).build();

  private final int[] ascii = standardAsciiEscapesForJSON();

  private TerminalSafeJson() {
    ascii[0x7f] = ESCAPE_STANDARD;
  }

  /** Keeps numbers and booleans as they are, and turns everything else into text. */
  public static JsonNode scalar(@Nullable Object value) {
    if (value instanceof Long || value instanceof Integer) {
      return LongNode.valueOf(((Number) value).longValue());
    }
    if (value instanceof Number number
        && (value instanceof Double || !Double.isFinite(number.doubleValue()))) {
      return DoubleNode.valueOf(number.doubleValue());
    }
    if (value instanceof Number) {
      return DecimalNode.valueOf(new BigDecimal(value.toString()));
    }
    return value instanceof Boolean yes
        ? BooleanNode.valueOf(yes)
        : TextNode.valueOf(String.valueOf(value));
  }

  /** Returns a document on one line. */
  public static String line(JsonNode document) {
    return write(document, out -> {});
  }

  static String indented(JsonNode document) {
    return write(document, JsonGenerator::useDefaultPrettyPrinter);
  }

  /** Needs no mapper, which would take a tenth of a short command's time to start. */
  private static String write(JsonNode document, Consumer<JsonGenerator> layout) {
    StringWriter text = new StringWriter();
    try (JsonParser tokens = document.traverse();
        JsonGenerator out = FACTORY.createGenerator(text)) {
      layout.accept(out);
      tokens.nextToken();
      out.copyCurrentStructure(tokens);
    } catch (IOException e) {
      throw new IllegalStateException("strings and numbers have become no JSON", e);
    }
    return text.toString();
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
