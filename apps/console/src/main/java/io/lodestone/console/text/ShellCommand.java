package io.lodestone.console.text;

import io.lodestone.api.ShellWords;

/** Builds a command that people paste into a POSIX shell. Every argument stays one word. */
public final class ShellCommand {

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
      text.append(' ').append(ShellWords.quote(word));
    }
    return this;
  }

  /** Adds an option with its value on a line of its own. */
  public ShellCommand option(String name, Object value) {
    text.append(" \\\n   ");
    String word = value.toString();
    return word.isEmpty() ? words(name + "=") : words(name, word);
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
