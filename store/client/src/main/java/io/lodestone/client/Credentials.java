package io.lodestone.client;

import java.util.Optional;

/** A user of the cluster and its password. Prints without the password. Immutable. */
public record Credentials(String user, String password) {
  /**
   * Reads {@code USER} with a password, or else {@code USER:PASSWORD}, as etcdctl does. Empty if
   * neither has a password.
   */
  public static Optional<Credentials> of(String user, Optional<String> password) {
    int colon = user.indexOf(':');
    if (password.isEmpty() && colon >= 0) {
      return Optional.of(new Credentials(user.substring(0, colon), user.substring(colon + 1)));
    }
    return password.map(secret -> new Credentials(user, secret));
  }

  @Override
  public String toString() {
    return "user " + user;
  }
}
