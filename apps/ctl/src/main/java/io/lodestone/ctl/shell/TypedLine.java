package io.lodestone.ctl.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import org.jline.reader.CompletingParsedLine;

/**
 * A line that is being typed, split for JLine. Words stay as they were typed, with quotes and
 * escapes. Immutable.
 */
record TypedLine(String line, int cursor, List<String> words, int wordIndex, int wordCursor)
    implements CompletingParsedLine {
  static TypedLine of(String line, int cursor) {
    List<String> words = new ArrayList<>();
    for (MatchResult word : ShellWords.find(line)) {
      if (word.start() > cursor) {
        break;
      }
      words.add(word.group());
      if (word.end() >= cursor) {
        return new TypedLine(
            line, cursor, List.copyOf(words), words.size() - 1, cursor - word.start());
      }
    }
    words.add("");
    return new TypedLine(line, cursor, List.copyOf(words), words.size() - 1, 0);
  }

  @Override
  public String word() {
    return words.get(wordIndex);
  }

  @Override
  public CharSequence escape(CharSequence candidate, boolean complete) {
    return candidate;
  }

  @Override
  public int rawWordCursor() {
    return wordCursor;
  }

  @Override
  public int rawWordLength() {
    return word().length();
  }
}
