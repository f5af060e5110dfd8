package io.lodestone.cli.hint;

import io.lodestone.compare.ComparisonRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags that carry out the remedies of a comparison. */
@NullMarked
final class ComparisonRemedies {
  private ComparisonRemedies() {}

  static String text(ComparisonRemedy remedy) {
    return switch (remedy) {
      case NAME_OWN_SOURCE -> "--endpoints";
    };
  }
}
