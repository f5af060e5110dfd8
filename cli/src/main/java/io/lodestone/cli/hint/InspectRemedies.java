package io.lodestone.cli.hint;

import io.lodestone.inspect.InspectionRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of an inspection. {@link Hints} adds them to a hint. */
@NullMarked
final class InspectRemedies {
  private InspectRemedies() {}

  static String text(InspectionRemedy remedy) {
    return switch (remedy) {
      case NAME_ENDPOINTS -> "pass them with --endpoints";
      case SCAN_LONGER -> "raise --scan-time, or set --prefix";
      case RECLAIM -> "'lodestone reclaim' frees space in one step";
      case COMPARE_ANYWAY -> "'lodestone inspect consistency' compares them anyway";
    };
  }
}
