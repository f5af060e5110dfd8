package io.lodestone.auth;

import io.lodestone.api.etcdserverpb.RequestHeader;

/**
 * The user who sends a request, as found when the user's token was checked. Immutable.
 *
 * @param user name of the user; empty for a request without a login
 * @param authRevision the auth revision at which the token was checked; 0 for a request without a
 *     login
 */
public record Identity(String user, long authRevision) {
  /** A request without a login. */
  public static final Identity NOBODY = new Identity("", 0);

  /** The user who proposed a request, from its header in Raft's log. */
  public static Identity of(RequestHeader header) {
    return new Identity(header.getUsername(), header.getAuthRevision());
  }

  /** Adds this identity to a request's header, which Raft's log carries. */
  public void writeTo(RequestHeader.Builder header) {
    header.setUsername(user).setAuthRevision(authRevision);
  }
}
