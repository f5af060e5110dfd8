package io.lodestone.cli.hint;

import io.lodestone.inspect.space.ReclaimRemedy;
import org.jspecify.annotations.NullMarked;

/**
 * The flags and commands for the remedies of {@code reclaim}. {@link Hints} adds them to a hint.
 */
@NullMarked
final class ReclaimRemedies {
  private ReclaimRemedies() {}

  static String text(ReclaimRemedy remedy) {
    return switch (remedy) {
      case NAME_ENDPOINTS -> "--endpoints";
      case FIND_LARGE_KEYS -> "lodestone inspect keys";
      case BACK_UP -> "lodestone backup run; --ignore-backup compacts anyway";
      case NAME_BACKUP -> "--repository; --ignore-backup compacts anyway";
      case NAME_QUOTA -> "--quota-bytes";
      case KEEP_LESS -> "--keep-revisions 0";
    };
  }
}
