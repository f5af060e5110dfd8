package io.lodestone.cli.hint;

import io.lodestone.inspect.InspectionRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of an inspection. {@link Hints} adds them to a hint. */
@NullMarked
final class InspectRemedies {
  private InspectRemedies() {}

  static String text(InspectionRemedy remedy) {
    return switch (remedy) {
      case NAME_ENDPOINTS -> "--endpoints";
      case SCAN_LONGER -> "--scan-time";
      case RECLAIM -> "lodestone reclaim";
      case COMPARE_ANYWAY -> "'lodestone inspect consistency' compares them anyway";
    };
  }
}
