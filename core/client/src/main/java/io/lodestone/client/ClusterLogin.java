package io.lodestone.client;

import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.tls.SecretSource;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The login of a {@link ClusterAccess}. Either part may be missing. Immutable; prints without the
 * password.
 *
 * @param userOrigin names the option, variable or setting that gave the user
 */
@NullMarked
public record ClusterLogin(
    Optional<String> user, String userOrigin, Optional<SecretSource> password) {
  public static final ClusterLogin NONE = new ClusterLogin(Optional.empty(), "", Optional.empty());

  /** Without another password, the user may be written as {@code USER:PASSWORD}, as for etcdctl. */
  public static ClusterLogin of(
      Optional<String> user, String origin, Optional<SecretSource> password) {
    return user.filter(any -> password.isEmpty())
        .flatMap(both -> Credentials.of(both, Optional.empty()))
        .map(
            both ->
                new ClusterLogin(
                    Optional.of(both.user()),
                    origin,
                    Optional.of(new SecretSource.Known(both.password(), origin))))
        .orElse(new ClusterLogin(user, origin, password));
  }

  /** Reads {@code user}, and {@code password-file} or {@code password-env}. Both must be set. */
  static ClusterLogin read(SettingsGroup group) {
    Optional<String> user = group.text("user");
    Optional<SecretSource> password = SecretSource.read(group, "password");
    if (user.isPresent() && !group.has("password-file") && !group.has("password-env")) {
      group.mistake(
          "user",
          "user " + user.get() + " has no password",
          "add password-file or password-env next to it");
    }
    if (user.isEmpty() && password.isPresent()) {
      group.mistake("user", "there is a password, but no user", "write user: NAME");
    }
    return new ClusterLogin(user, group.origin("user"), password);
  }

  /** Reads a login from settings that are named like options, and may contain the password. */
  public static ClusterLogin readAsOptions(
      SettingsGroup group, String user, String passwordFile, Optional<SecretSource> password) {
    Optional<SecretSource> file =
        group.value(passwordFile, path -> new SecretSource.InFile(FilePaths.parse(path)));
    return of(group.text(user), group.origin(user), file.or(() -> password));
  }

  /** Fills in what is missing. A user never gets the password of another one. */
  public ClusterLogin or(ClusterLogin other) {
    if (user.isEmpty()) {
      return new ClusterLogin(other.user, other.userOrigin, password.or(other::password));
    }
    boolean sameUser = other.user.isEmpty() || other.user.equals(user);
    return sameUser ? new ClusterLogin(user, userOrigin, password.or(other::password)) : this;
  }

  /** Says where each part came from; empty unless the login is complete. */
  public Optional<String> origin() {
    return user.flatMap(
        name ->
            password.map(
                secret ->
                    "the user "
                        + name
                        + " came from "
                        + userOrigin
                        + ", and the password from "
                        + secret.origin()));
  }

  /** Reads the password. Empty without a user; fails with a hint if that has no password. */
  public Optional<Credentials> toCredentials(Map<String, String> environment) {
    if (user.isPresent() && password.isEmpty()) {
      throw new InvalidConfigException(
              "user " + user.get() + " needs a password", "name a file that contains it")
          .remediedBy(ClientRemedy.PASSWORD);
    }
    return user.map(
        name ->
            new Credentials(
                name, password.orElseThrow().open(environment), Optional.empty(), origin()));
  }
}
