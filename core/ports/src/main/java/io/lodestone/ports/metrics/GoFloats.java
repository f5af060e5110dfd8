package io.lodestone.ports.metrics;

import java.math.BigDecimal;

/**
 * Formats numbers as Go programs print them: {@code 1}, not {@code 1.0}, and {@code 1.5e+06}. This
 * matters because people search the text of the metrics for lines that etcd prints.
 */
final class GoFloats {
  /** Numbers from this power of ten on are printed with an exponent. */
  private static final int LONG_EXPONENT = 6;

  private static final int SMALL_EXPONENT = -4;

  private GoFloats() {}

  /** Returns {@code text}, which is in Prometheus' format, with its values as Go prints them. */
  static String spell(String text) {
    StringBuilder spelled = new StringBuilder(text.length());
    text.lines().forEach(line -> spelled.append(spellSample(line)).append('\n'));
    return spelled.toString();
  }

  private static String spellSample(String line) {
    int value = line.lastIndexOf(' ') + 1;
    return line.startsWith("#") || value == 0
        ? line
        : line.substring(0, value) + of(line.substring(value));
  }

  /**
   * @param written a double as Java prints it; infinite values and NaN stay as they are
   */
  static String of(String written) {
    if (written.endsWith("Inf") || written.equals("NaN")) {
      return written;
    }
    BigDecimal number = new BigDecimal(written).stripTrailingZeros();
    int exponent = number.precision() - number.scale() - 1;
    if (number.signum() == 0) {
      return "0";
    }
    if (exponent >= SMALL_EXPONENT && exponent < LONG_EXPONENT) {
      return number.toPlainString();
    }
    BigDecimal mantissa = number.movePointLeft(exponent).stripTrailingZeros();
    String sign = exponent < 0 ? "-" : "+";
    String digits = Integer.toString(Math.abs(exponent));
    return mantissa.toPlainString() + "e" + sign + (digits.length() < 2 ? "0" : "") + digits;
  }
}
