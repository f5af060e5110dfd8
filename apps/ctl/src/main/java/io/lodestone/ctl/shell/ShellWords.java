package io.lodestone.ctl.shell;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.ctl.syntax.GoStrings;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a line of the shell into words. Single quotes take their text as it is. Elsewhere, the
 * escapes of {@link KeyText} hold, so that a key can be typed as it was shown, and a backslash also
 * protects a blank or a quote.
 */
final class ShellWords {
  private static final String PIECES =
      "'[^']*+'?|\"(?:[^\"\\\\]++|\\\\.?)*+\"?|(?:[^\\s'\"\\\\]++|\\\\.?)++";
  private static final Pattern PIECE = Pattern.compile(PIECES, Pattern.DOTALL);
  private static final Pattern WORD = Pattern.compile("(?:" + PIECES + ")++", Pattern.DOTALL);
  private static final Pattern CLOSED =
      Pattern.compile("'[^']*+'|" + GoStrings.QUOTED, Pattern.DOTALL);
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)", Pattern.DOTALL);

  private ShellWords() {}

  /** Where the words are, as they were typed. Accepts a line that is not finished. */
  static List<MatchResult> find(String line) {
    return WORD.matcher(line).results().toList();
  }

  static List<Argument> arguments(String line) {
    return find(line).stream().map(word -> argument(word.group())).toList();
  }

  static Argument argument(String word) {
    return new Argument(
        ByteString.copyFrom(
            PIECE.matcher(word).results().map(piece -> bytes(piece.group())).toList()),
        !word.startsWith("-"));
  }

  private static ByteString bytes(String piece) {
    if (!piece.startsWith("'") && !piece.startsWith("\"")) {
      return unescape(piece);
    }
    if (!CLOSED.matcher(piece).matches()) {
      throw new CtlFailure(CtlFailure.BAD_INPUT, "a quote " + piece.charAt(0) + " is not closed");
    }
    String content = piece.substring(1, piece.length() - 1);
    return piece.startsWith("'") ? ByteString.copyFromUtf8(content) : unescape(content);
  }

  private static ByteString unescape(String text) {
    String plain =
        ESCAPE
            .matcher(text)
            .replaceAll(
                escape ->
                    Matcher.quoteReplacement(
                        " '\"".contains(escape.group(1)) ? escape.group(1) : escape.group()));
    try {
      return KeyText.parse(plain);
    } catch (LodestoneException e) {
      // Its message has the word, which may be a password.
      throw new CtlFailure(
          CtlFailure.BAD_INPUT,
          "a backslash begins no escape; " + e.hint() + ", or use single quotes");
    }
  }

  /** How to type these bytes, as a word or as the rest of one. */
  static String typed(ByteString bytes) {
    return KeyText.of(bytes).replace(" ", "\\ ").replace("'", "\\'").replace("\"", "\\\"");
  }
}
