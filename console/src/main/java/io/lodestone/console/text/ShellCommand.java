package io.lodestone.console.text;

import java.util.regex.Pattern;

/** Builds a command that people paste into a POSIX shell. Every argument stays one word. */
public final class ShellCommand {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");

  private final StringBuilder text;

  /**
   * @param program the command's first words, which are not quoted
   */
  public ShellCommand(String program) {
    this.text = new StringBuilder(program);
  }

  /** Adds words to the present line. */
  public ShellCommand words(String... words) {
    for (String word : words) {
      text.append(' ').append(quoted(word));
    }
    return this;
  }

  /** Adds an option with its value on a line of its own. */
  public ShellCommand option(String name, Object value) {
    text.append(" \\\n   ");
    String word = value.toString();
    return word.isEmpty() ? words(name + "=") : words(name, word);
  }

  private static String quoted(String word) {
    return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
