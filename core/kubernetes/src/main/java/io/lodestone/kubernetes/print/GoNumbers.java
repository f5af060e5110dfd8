package io.lodestone.kubernetes.print;

import java.math.BigDecimal;
import java.util.Locale;

/** Formats numbers with a fraction or an exponent as kubectl's Go libraries do. */
final class GoNumbers {
  private GoNumbers() {}

  static String json(BigDecimal number) {
    return format(number.stripTrailingZeros(), -6, 21, "%se%+d");
  }

  static String yaml(BigDecimal number) {
    BigDecimal shortest = number.stripTrailingZeros();
    return format(shortest, -4, shortest.scale() > 0 ? 6 : 19, "%se%+03d");
  }

  /** Plain digits for exponents in {@code [from, to)}, otherwise the scientific form. */
  private static String format(BigDecimal number, int from, int to, String scientific) {
    int exponent = number.precision() - number.scale() - 1;
    return exponent >= from && exponent < to
        ? number.toPlainString()
        : String.format(
            Locale.ROOT, scientific, number.scaleByPowerOfTen(-exponent).toPlainString(), exponent);
  }
}
