package io.lodestone.migrate.plan;

import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.follow.UserTransfer;
import java.util.Optional;

/** Says what becomes of a login that only the destination has. Stateless. */
final class DestinationLoginCheck {
  private DestinationLoginCheck() {}

  static Optional<PreflightCheck> of(MigrationOptions options) {
    return UserTransfer.ownUser(options)
        .map(user -> options.seed().isPresent() ? replaced(user) : kept(user, options));
  }

  private static PreflightCheck replaced(String user) {
    return PreflightCheck.warning(
        "login",
        "the destination has a login of its own, but gets the source's users and passwords",
        "make sure that the source has user " + user + " with the same password and the root role");
  }

  private static PreflightCheck kept(String user, MigrationOptions options) {
    return PreflightCheck.warning(
        "login",
        "the destination has a login of its own, and keeps the password of " + user,
        "give that password to the clients that log in as "
            + user
            + " when they move, or use the same one on both sides"
            + (options.settings().copyUsers()
                ? "; the source must have that user too, with the root role"
                : ""));
  }
}
