package io.lodestone.cli.process;

import io.lodestone.api.KeyText;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.Shortfall;
import io.lodestone.cli.hint.Hints;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a command returns if it has run to its end. It decides the exit code.
 *
 * @param printed the worst that the command's own output has reported
 * @param shortfalls what is undone or unproved; the program prints these last
 */
@NullMarked
public record Ending(Finding printed, List<Shortfall> shortfalls) {
  public static final Ending COMPLETE = new Ending(Finding.NONE, List.of());

  /** The command has printed why it has no result, such as that the key does not exist. */
  public static final Ending FAILED = new Ending(Finding.FAILURE, List.of());

  /** The command has printed damage, a difference or a failed proof. */
  public static final Ending PROBLEM = new Ending(Finding.PROBLEM, List.of());

  public enum Finding {
    NONE,
    FAILURE,
    PROBLEM
  }

  public Ending {
    shortfalls = List.copyOf(shortfalls);
  }

  public static Ending with(List<Shortfall> shortfalls) {
    return new Ending(Finding.NONE, shortfalls);
  }

  /** Returns the ending of a question, which has printed why it failed if it did. */
  public static Ending failedIf(boolean failed) {
    return failed ? FAILED : COMPLETE;
  }

  /** Returns the ending of a check whose findings have been printed. */
  public static Ending ofCheck(boolean passed) {
    return passed ? COMPLETE : PROBLEM;
  }

  /** Prints each shortfall with its hint. */
  public void printShortfalls(PrintWriter err) {
    for (Shortfall shortfall : shortfalls) {
      err.println("error: " + KeyText.visible(RedactedAddresses.text(shortfall.description())));
      err.println("hint:  " + Hints.of(shortfall.hint(), shortfall.remedies()));
    }
    err.flush();
  }
}
