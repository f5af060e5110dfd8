package io.lodestone.client;

import io.lodestone.api.StoreException;
import io.lodestone.tls.ReloadingSecret;
import java.util.Objects;
import java.util.Optional;

/**
 * A user of the cluster and its password. Prints without the password. Thread-safe.
 *
 * @param side is named if the cluster refuses the login; empty for a job with one cluster
 * @param origin says where user and password came from, if the cluster refuses them. Equality
 *     ignores it
 */
public record Credentials(
    String user, ReloadingSecret secret, Optional<ClusterSide> side, Optional<String> origin) {
  /** A login whose origin is not known. */
  public Credentials(String user, ReloadingSecret secret, Optional<ClusterSide> side) {
    this(user, secret, side, Optional.empty());
  }

  /** A login for a job with one cluster. */
  public Credentials(String user, ReloadingSecret secret) {
    this(user, secret, Optional.empty());
  }

  /** A login whose password never changes. */
  public Credentials(String user, String password) {
    this(user, ReloadingSecret.fixed(password));
  }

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

  /** The password to log in with now. */
  public String password() {
    return secret.value();
  }

  /** Restates a refusal of this login, so that it names the side and the origin. */
  StoreException explain(StoreException refusal) {
    StoreException explained =
        origin
            .map(
                text ->
                    new StoreException(
                        refusal.code(),
                        String.valueOf(refusal.getMessage()),
                        refusal.hint() + "; " + text,
                        refusal))
            .orElse(refusal);
    return side.map(named -> named.refusedLogin(explained)).orElse(explained);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Credentials that
        && user.equals(that.user)
        && secret.equals(that.secret)
        && side.equals(that.side);
  }

  @Override
  public int hashCode() {
    return Objects.hash(user, secret, side);
  }

  @Override
  public String toString() {
    return "user " + user;
  }
}
