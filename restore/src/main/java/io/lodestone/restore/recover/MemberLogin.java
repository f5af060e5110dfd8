package io.lodestone.restore.recover;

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

  @Override
  public String toString() {
    return "login " + user.orElse("without a user");
  }
}
