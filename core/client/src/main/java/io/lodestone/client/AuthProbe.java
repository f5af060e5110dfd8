package io.lodestone.client;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a cluster has changed its users, roles, passwords or authentication.
 *
 * <p>From 3.5 on, AuthStatus reports the auth revision, which counts every change, and whether
 * authentication is on. Older members have that revision only among their metrics, and show whether
 * authentication is on by refusing a request without a login. Their {@link UserGrants} are compared
 * too, since the metrics may be out of reach. Thread-safe.
 */
@NullMarked
public final class AuthProbe {
  private static final Logger LOG = LoggerFactory.getLogger(AuthProbe.class);
  private static final String REVISION_METRIC = "etcd_debugging_auth_revision";
  private static final long UNKNOWN = 0;

  private static final Set<ErrorCode> LOGIN_NEEDED =
      Set.of(
          ErrorCode.USER_EMPTY,
          ErrorCode.USER_NOT_FOUND,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.AUTHENTICATION_FAILED);

  private final EtcdConnection connection;
  private final AtomicBoolean warned = new AtomicBoolean();
  private volatile AuthState last = new AuthState(false, UNKNOWN);

  /**
   * The state of users and authentication at one time.
   *
   * @param grants present if the revision comes from a member's metrics, and so may be too low
   */
  public record Reading(AuthState state, Optional<UserGrants> grants) {
    /** Returns the reading of a copy of the cluster. */
    static Reading of(List<SideState> copy) {
      return new Reading(AuthState.in(copy), Optional.of(UserGrants.of(copy)));
    }

    /** A lower revision in the metrics is no change: that member may lag behind the last one. */
    public boolean hasChangedSince(Reading earlier) {
      if (grants.isEmpty()) {
        return !state.equals(earlier.state);
      }
      return state.enabled() != earlier.state.enabled()
          || state.supersedes(earlier.state)
          || (earlier.grants.isPresent() && !grants.equals(earlier.grants));
    }
  }

  public AuthProbe(EtcdConnection connection) {
    this.connection = connection;
  }

  /** Needs the root role if authentication is on. */
  public Reading read() {
    Optional<AuthState> status = connection.authState();
    if (status.isPresent()) {
      return new Reading(status.get(), Optional.empty());
    }
    // These requests go through Raft, so the member that has answered them is up to date.
    UserGrants grants = UserGrants.of(connection);
    Endpoint member = connection.lastAnswered();
    AuthState before = last;
    Optional<Long> revision = scrapeRevision(member);
    // Turning authentication off raises the revision. Turning it on does not.
    boolean stillOn = before.enabled() && revision.equals(Optional.of(before.authRevision()));
    AuthState now =
        new AuthState(stillOn || requiresLogin(member), revision.orElse(before.authRevision()));
    last = now;
    return new Reading(now, Optional.of(grants));
  }

  private Optional<Long> scrapeRevision(Endpoint member) {
    String reason = "it has no metric " + REVISION_METRIC;
    try {
      Double revision =
          connection.metrics().sums(member, Set.of(REVISION_METRIC)).get(REVISION_METRIC);
      if (revision != null) {
        return Optional.of(revision.longValue());
      }
    } catch (IOException e) {
      reason = FailureText.of(e);
    }
    if (!warned.getAndSet(true)) {
      LOG.atWarn()
          .addKeyValue("member", member)
          .addKeyValue("reason", reason)
          .addKeyValue("hint", "use an endpoint that serves /metrics, or upgrade etcd to 3.5")
          .log("cannot read the auth revision, which shows new passwords");
    }
    return Optional.empty();
  }

  /**
   * The read succeeds too if the certificate names a user, so a login without a name decides then.
   * The read comes first because etcd logs each login that it refuses.
   */
  private boolean requiresLogin(Endpoint member) {
    try {
      RangeResponse unusedRead =
          connection.askWithoutLogin(
              member,
              KVGrpc.getRangeMethod(),
              RangeRequest.newBuilder()
                  .setKey(EtcdConnection.UNUSED_KEY)
                  .setCountOnly(true)
                  .setSerializable(true)
                  .build());
      AuthenticateResponse unusedLogin =
          connection.askWithoutLogin(
              member, AuthGrpc.getAuthenticateMethod(), AuthenticateRequest.getDefaultInstance());
      return true;
    } catch (StoreException e) {
      if (e.code() != ErrorCode.AUTH_NOT_ENABLED && !LOGIN_NEEDED.contains(e.code())) {
        throw e;
      }
      return e.code() != ErrorCode.AUTH_NOT_ENABLED;
    }
  }
}
