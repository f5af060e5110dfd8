package io.lodestone.server.forward;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.api.etcdserverpb.InternalAuthenticateRequest;
import io.lodestone.auth.Identity;
import io.lodestone.auth.TokenProvider;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Holds the login tokens of a replica: those that the source cluster has issued through it, and its
 * own. The replica does not know tokens that clients got elsewhere. Such clients must log in again
 * through the replica. Thread-safe.
 */
public final class SourceTokens implements TokenProvider {
  private static final int MOST = 100_000;

  private final Cache<String, String> users;
  private final TokenProvider own;
  private final BooleanSupplier promoted;
  private final BooleanSupplier hasPeers;

  /**
   * @param ttl counts from a token's last use
   * @param own issues tokens without the source; the caller closes it
   * @param promoted whether the replica has become a store
   * @param hasPeers whether that store has other members, which issue tokens too
   */
  public SourceTokens(
      Duration ttl, TokenProvider own, BooleanSupplier promoted, BooleanSupplier hasPeers) {
    this.users = CacheBuilder.newBuilder().expireAfterAccess(ttl).maximumSize(MOST).build();
    this.own = own;
    this.promoted = promoted;
    this.hasPeers = hasPeers;
  }

  /** Records that the source has given {@code token} to {@code user}. */
  void remember(String token, String user) {
    users.put(token, user);
  }

  /** Answers the log entry of a login, for a replica that has no log to propose it to. */
  synchronized AuthenticateResponse issue(InternalAuthenticateRequest login) {
    return AuthenticateResponse.newBuilder()
        .setToken(own.assign(login.getName(), login.getSimpleToken(), 0))
        .build();
  }

  @Override
  public Optional<Identity> identify(String token, long authRevision) {
    return Optional.ofNullable(users.getIfPresent(token))
        .map(user -> new Identity(user, authRevision))
        .or(() -> own.identify(token, authRevision));
  }

  /** The index in a token of the source is one of another log, so nobody waits for it. */
  @Override
  public long neededIndex(String token) {
    return users.getIfPresent(token) == null && hasPeers.getAsBoolean()
        ? own.neededIndex(token)
        : 0;
  }

  @Override
  public String prefix() {
    return own.prefix();
  }

  /**
   * Assigns no token to a login in the source's log. Clients with its token are logged in here
   * automatically.
   */
  @Override
  public synchronized String assign(String user, String prefix, long index) {
    return promoted.getAsBoolean() ? own.assign(user, prefix, index) : "";
  }

  @Override
  public String sign(String assigned, String user, long authRevision) {
    return own.sign(assigned, user, authRevision);
  }

  @Override
  public void invalidate(String user) {
    users.asMap().values().removeIf(user::equals);
    own.invalidate(user);
  }

  @Override
  public synchronized void enable() {
    own.enable();
  }

  @Override
  public void disable() {
    users.invalidateAll();
    own.disable();
  }
}
