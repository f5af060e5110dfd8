package io.lodestone.console.config;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Who may use the console. Without users and without a provider, one person gets in by a link.
 *
 * @param sessionLifetime how long a login lasts, whether it is used or not
 */
public record LoginConfig(
    Map<String, User> users, Optional<OidcConfig> oidc, Duration sessionLifetime) {
  static final LoginConfig BY_LINK =
      new LoginConfig(Map.of(), Optional.empty(), Duration.ofHours(12));

  public LoginConfig {
    users = Map.copyOf(users);
  }

  /** A user with a password. Prints without its bcrypt hash. */
  public record User(String passwordHash, Role role) {
    @Override
    public String toString() {
      return role.toString();
    }
  }

  public boolean isByLink() {
    return users.isEmpty() && oidc.isEmpty();
  }
}
