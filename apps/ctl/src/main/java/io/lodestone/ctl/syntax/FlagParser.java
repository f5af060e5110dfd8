package io.lodestone.ctl.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.ctl.exit.CtlFailure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Parses flags by the rules of Go's pflag. Flags may stand anywhere before {@code --}. A value
 * follows after {@code =}, as the next word, or directly after a short name ({@code -wjson}). A
 * switch takes a value only after {@code =}. Used once.
 */
public final class FlagParser {
  private final List<CtlFlag> known;
  private final Deque<Argument> words;
  private CtlFlags values = CtlFlags.NONE;

  private FlagParser(List<CtlFlag> known, List<Argument> words) {
    this.known = known;
    this.words = new ArrayDeque<>(words);
  }

  /** Fails with a {@link CtlFailure} for an unknown flag, or a value that does not fit. */
  public static ParsedArguments parse(List<CtlFlag> known, List<Argument> words) {
    return new FlagParser(known, words).parse();
  }

  private ParsedArguments parse() {
    List<ByteString> operands = new ArrayList<>();
    while (!words.isEmpty()) {
      Argument word = words.pop();
      // One character for each byte, so that a value keeps bytes that are no UTF-8.
      String text = word.bytes().toString(ISO_8859_1);
      if (!word.isDashed()) {
        operands.add(word.bytes());
      } else if (text.equals("--")) {
        int dashesAt = operands.size();
        words.forEach(rest -> operands.add(rest.bytes()));
        return new ParsedArguments(values, operands, OptionalInt.of(dashesAt));
      } else if (text.startsWith("--")) {
        parseLong(text.substring(2));
      } else {
        parseShort(text.substring(1));
      }
    }
    return new ParsedArguments(values, operands, OptionalInt.empty());
  }

  private void parseLong(String text) {
    int equals = text.indexOf('=');
    String name = equals < 0 ? text : text.substring(0, equals);
    CtlFlag flag = find(candidate -> candidate.name().equals(name), "--" + name);
    if (equals >= 0) {
      set(flag, text.substring(equals + 1));
    } else if (flag.kind() == CtlFlag.Kind.SWITCH) {
      set(flag, "true");
    } else {
      setToNextWord(flag);
    }
  }

  private void parseShort(String letters) {
    for (int i = 0; i < letters.length(); i++) {
      String letter = letters.substring(i, i + 1);
      CtlFlag flag = find(candidate -> candidate.letter().equals(letter), "-" + letter);
      String rest = letters.substring(i + 1);
      if (rest.length() > 1 && rest.startsWith("=")) {
        set(flag, rest.substring(1));
        return;
      }
      if (flag.kind() == CtlFlag.Kind.SWITCH) {
        set(flag, "true");
      } else if (rest.isEmpty()) {
        setToNextWord(flag);
      } else {
        set(flag, rest);
        return;
      }
    }
  }

  private CtlFlag find(Predicate<CtlFlag> named, String typed) {
    return known.stream()
        .filter(named)
        .findFirst()
        .orElseThrow(
            () ->
                CtlFailure.failed(
                    "unknown flag: " + KeyText.ofValue(ByteString.copyFrom(typed, ISO_8859_1))));
  }

  private void setToNextWord(CtlFlag flag) {
    if (words.isEmpty()) {
      throw CtlFailure.failed(flag + " needs a value");
    }
    set(flag, words.pop().bytes().toString(ISO_8859_1));
  }

  private void set(CtlFlag flag, String value) {
    try {
      values = values.with(flag, ByteString.copyFrom(value, ISO_8859_1));
    } catch (IllegalArgumentException e) {
      throw new CtlFailure(CtlFailure.FAILED, flag + ": " + e.getMessage(), e);
    }
  }
}
