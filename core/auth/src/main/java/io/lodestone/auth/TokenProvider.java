package io.lodestone.auth;

import java.util.Optional;

/**
 * Issues tokens for logins, and finds the user of a token. Corresponds to etcd's interface {@code
 * TokenProvider}, with one implementation for each type of token. {@link #identify}, {@link
 * #prefix} and {@link #sign} are thread-safe. The other methods are called on the apply thread.
 */
public interface TokenProvider extends AutoCloseable {
  /** The user of this token; empty if it is unknown, expired or forged. Never blocks. */
  Optional<Identity> identify(String token, long authRevision);

  /**
   * The index in Raft's log that this member must have applied before {@link #identify} can know
   * the token; 0 if it needs none.
   */
  default long neededIndex(String token) {
    return 0;
  }

  /** The random part of the next token, chosen before the proposal that carries it. */
  default String prefix() {
    return "";
  }

  /**
   * Called on every member when a login was applied. Returns the text that the response carries as
   * its token.
   */
  default String assign(String user, String prefix, long index) {
    return "";
  }

  /**
   * Makes the final token from the one that the response carried. May be slow; fails with
   * TOKEN_VERIFY_ONLY if there is no key to sign with.
   */
  String sign(String assigned, String user, long authRevision);

  /** Invalidates the tokens of a user who was deleted or has another password. */
  default void invalidate(String user) {}

  default void enable() {}

  default void disable() {}

  @Override
  default void close() {}
}
