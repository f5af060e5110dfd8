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
      case NAME_ENDPOINTS -> "pass them with --endpoints";
      case FIND_LARGE_KEYS ->
          "'lodestone inspect keys' shows what uses the space; etcd's flag is"
              + " --quota-backend-bytes";
      case BACK_UP -> "'lodestone backup run' backs it up; --ignore-backup compacts anyway";
      case NAME_QUOTA -> "give --quota-bytes";
      case KEEP_LESS -> "give --keep-revisions 0";
    };
  }
}
