package io.lodestone.restore.peers;

import io.lodestone.client.ClusterAccess;
import io.lodestone.client.Credentials;
import java.util.Map;
import java.util.Optional;

/**
 * How a recovery logs in to members, if their own certificates do not suffice. Immutable; prints
 * without secrets.
 *
 * @param certificateFile on each member's machine, like {@code keyFile}
 * @param origin says where the user and the password came from
 * @param replacesSaved whether the recovery gives root this password, so that agents need it too
 */
public record MemberLogin(
    Optional<String> user,
    String password,
    Optional<String> certificateFile,
    Optional<String> keyFile,
    Optional<String> origin,
    boolean replacesSaved) {
  public static final MemberLogin NONE =
      new MemberLogin(Optional.empty(), "", Optional.empty(), Optional.empty());

  public MemberLogin(
      Optional<String> user,
      String password,
      Optional<String> certificateFile,
      Optional<String> keyFile) {
    this(user, password, certificateFile, keyFile, Optional.empty(), false);
  }

  /** Takes the login and the certificate, and reads the password. */
  public static MemberLogin of(ClusterAccess access, Map<String, String> environment) {
    Optional<Credentials> login = access.login().toCredentials(environment);
    return new MemberLogin(
        login.map(Credentials::user),
        login.map(Credentials::password).orElse(""),
        access.tls().certificateFile().map(file -> file.toAbsolutePath().toString()),
        access.tls().keyFile().map(file -> file.toAbsolutePath().toString()),
        access.login().origin(),
        false);
  }

  /** Returns this certificate with the user of another login. */
  public MemberLogin withUserOf(MemberLogin other) {
    return new MemberLogin(
        other.user, other.password, certificateFile, keyFile, other.origin, other.replacesSaved);
  }

  public MemberLogin withOrigin(Optional<String> other) {
    return new MemberLogin(user, password, certificateFile, keyFile, other, replacesSaved);
  }

  public MemberLogin replacingSaved() {
    return new MemberLogin(user, password, certificateFile, keyFile, origin, true);
  }

  @Override
  public String toString() {
    return "login " + user.orElse("without a user");
  }
}
