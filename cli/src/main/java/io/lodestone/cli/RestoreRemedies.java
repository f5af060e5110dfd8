package io.lodestone.cli;

import io.lodestone.restore.remedy.RestoreRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags for the remedies of a restore. {@link Hints} adds them to a hint. */
@NullMarked
final class RestoreRemedies {
  private RestoreRemedies() {}

  static String text(RestoreRemedy remedy) {
    return switch (remedy) {
      case READ_MEMBER_DIRECTORY -> "a member's data directory goes with --from-member-dir";
      case WRITE_ALL_MEMBERS -> "leave --name out to write all";
      case SKIP_LEASED_KEYS -> "leave out --with-leases";
      case CHOOSE_POINT -> "name the point with --to-revision or --to-time";
    };
  }
}
