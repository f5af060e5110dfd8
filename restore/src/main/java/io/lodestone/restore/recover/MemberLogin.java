package io.lodestone.restore.recover;

import io.lodestone.client.ClusterAccess;
import io.lodestone.client.Credentials;
import java.util.Map;
import java.util.Optional;

/**
 * How a recovery logs in to members, if their own certificates do not suffice. Immutable; prints
 * without secrets.
 *
 * @param certificateFile on each member's machine, like {@code keyFile}
 */
public record MemberLogin(
    Optional<String> user,
    String password,
    Optional<String> certificateFile,
    Optional<String> keyFile) {
  public static final MemberLogin NONE =
      new MemberLogin(Optional.empty(), "", Optional.empty(), Optional.empty());

  /** Takes the login and the certificate, and reads the password. */
  public static MemberLogin of(ClusterAccess access, Map<String, String> environment) {
    Optional<Credentials> login = access.login().toCredentials(environment);
    return new MemberLogin(
        login.map(Credentials::user),
        login.map(Credentials::password).orElse(""),
        access.tls().certificateFile().map(file -> file.toAbsolutePath().toString()),
        access.tls().keyFile().map(file -> file.toAbsolutePath().toString()));
  }

  @Override
  public String toString() {
    return "login " + user.orElse("without a user");
  }
}
