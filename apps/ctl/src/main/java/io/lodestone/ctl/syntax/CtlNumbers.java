package io.lodestone.ctl.syntax;

import io.lodestone.ctl.exit.CtlFailure;
import java.util.function.Supplier;

/**
 * Reads the numbers that are operands of commands. Fails with etcdctl's exit code for wrong
 * arguments.
 */
public final class CtlNumbers {
  private CtlNumbers() {}

  public static long leaseId(String text) {
    return parse(
        text,
        "a lease ID in hexadecimal",
        CtlFailure.BAD_ARGUMENTS,
        () -> Long.parseLong(text, 16));
  }

  public static long memberId(String text) {
    return parse(
        text,
        "a member ID in hexadecimal",
        CtlFailure.BAD_ARGUMENTS,
        () -> Long.parseUnsignedLong(text, 16));
  }

  /**
   * Reads a decimal number.
   *
   * @param what what is expected, for example {@code a revision}
   */
  public static long decimal(String text, String what, int exitCode) {
    return parse(text, what, exitCode, () -> Long.parseLong(text));
  }

  private static long parse(String text, String what, int exitCode, Supplier<Long> parser) {
    try {
      return parser.get();
    } catch (NumberFormatException e) {
      throw new CtlFailure(exitCode, GoStrings.quote(text) + " is not " + what, e);
    }
  }
}
