package io.lodestone.client;

import io.lodestone.api.ErrorCode;
import java.time.Duration;

/**
 * Says when a request that failed authentication is sent again, by the rules of etcd's Go client.
 *
 * <p>A member notes the auth revision when a request arrives, and refuses the request if a user or
 * a role changes before it is applied. That also hits a client that has a certificate and no token.
 * The refused request has had no effect, so a write may be repeated too.
 */
public final class AuthRetries {
  public static final int MOST_ATTEMPTS = 100;
  public static final Duration PAUSE = Duration.ofMillis(25);

  private AuthRetries() {}

  /** Whether the same request may succeed on the next attempt, with or without a login. */
  public static boolean isRace(ErrorCode refusal) {
    return refusal == ErrorCode.OLD_AUTH_REVISION;
  }

  /** Whether a client that has a password needs a new token for the next attempt. */
  public static boolean needsNewToken(ErrorCode refusal) {
    return isRace(refusal)
        || refusal == ErrorCode.INVALID_AUTH_TOKEN
        || refusal == ErrorCode.USER_EMPTY;
  }
}
