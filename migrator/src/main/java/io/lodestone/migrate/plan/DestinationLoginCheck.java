package io.lodestone.migrate.plan;

import io.lodestone.client.Credentials;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import java.util.Optional;

/** Warns if the source's users will replace the destination's own login. Stateless. */
final class DestinationLoginCheck {
  private DestinationLoginCheck() {}

  static Optional<PreflightCheck> of(MigrationOptions options) {
    boolean getsUsers = options.seed().isPresent() || options.strategy().copyUsers();
    return options
        .destination()
        .credentials()
        .filter(login -> getsUsers && !isOfSource(login, options))
        .map(
            login ->
                PreflightCheck.warning(
                    "login",
                    "the destination has a login of its own, but gets the source's users and passwords",
                    "make sure that the source has user "
                        + login.user()
                        + " with the same password and the root role"));
  }

  private static boolean isOfSource(Credentials login, MigrationOptions options) {
    return options
        .source()
        .credentials()
        .filter(other -> other.user().equals(login.user()))
        .filter(other -> other.password().equals(login.password()))
        .isPresent();
  }
}
