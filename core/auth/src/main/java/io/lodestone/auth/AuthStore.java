package io.lodestone.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.authpb.User;
import io.lodestone.api.etcdserverpb.AuthDisableResponse;
import io.lodestone.api.etcdserverpb.AuthEnableResponse;
import io.lodestone.api.etcdserverpb.AuthStatusResponse;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.api.etcdserverpb.InternalAuthenticateRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamItem.UserState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Applies the requests about authentication in Raft's log to the users and roles, and checks the
 * permissions of all requests. Confined to the apply thread, except for {@link #view}, which any
 * thread may call.
 *
 * <p>Each request is first {@linkplain #check checked}. If it {@linkplain #isAuthRequest is about
 * authentication}, it is then {@linkplain #apply applied}. Both steps fail with the {@link
 * StoreException} that etcd 3.5.30 would return. After a failure, nothing has changed.
 */
public final class AuthStore {
  private final AuthTables tables = new AuthTables();
  private final Supplier<AuthRules> rules;
  private final UserChanges users;
  private final RoleChanges roles;
  private TokenProvider tokens = new NopTokenProvider();
  private volatile AuthView view = tables.view();

  /** Follows the rules of etcd 3.5. */
  public AuthStore(int bcryptCost) {
    this(bcryptCost, () -> AuthRules.ETCD_3_5);
  }

  /**
   * @param bcryptCost for passwords that Raft's log carries in the clear, 4 to 31
   * @param rules called at each request, since the log may go through an upgrade
   */
  public AuthStore(int bcryptCost, Supplier<AuthRules> rules) {
    this.rules = rules;
    this.users = new UserChanges(tables, new LoggedPasswords(new Bcrypt(bcryptCost), rules));
    this.roles = new RoleChanges(tables, rules);
  }

  /** Sets the provider of tokens. Must be called before the first apply, and after loading. */
  public void useTokens(TokenProvider provider) {
    tokens = provider;
    notifyTokens();
  }

  private void notifyTokens() {
    if (tables.enabled()) {
      tokens.enable();
    } else {
      tokens.disable();
    }
  }

  /** Clears the store, to be loaded again. Readers keep the previous view until {@link #loaded}. */
  public void clear() {
    tables.clear();
  }

  /**
   * Loads a state from a base; ignores it if it is not about authentication. Visible after {@link
   * #loaded}.
   */
  public void load(SideState state) {
    if (state instanceof AuthState auth) {
      tables.load(auth.enabled(), auth.authRevision());
    } else if (state instanceof UserState user) {
      tables.accounts().put(user.user());
    } else if (state instanceof RoleState role) {
      tables.accounts().put(role.role());
    }
  }

  /**
   * Loads a stored row; fails with CorruptDataException if it cannot be decoded. Visible after
   * {@link #loaded}.
   */
  public void load(AuthRows.Bucket bucket, ByteString key, ByteString value) {
    tables.load(bucket, key, value);
  }

  /** Ends the loading. */
  public void loaded() {
    view = tables.view();
  }

  /**
   * Ends the loading. A store that never had an auth revision begins with 1 and writes that, as a
   * member of etcd does at its first boot.
   */
  public void loaded(AuthRows rows) {
    if (tables.revision() == 0) {
      tables.writeTo(rows);
      tables.commit();
    }
    loaded();
    notifyTokens();
  }

  /** Ends the loading, after which everybody has to log in again. */
  public void replaced() {
    loaded();
    tokens.disable();
    notifyTokens();
  }

  /** The complete state, as a base has it. */
  public List<SideState> sideState() {
    List<SideState> all = new ArrayList<>();
    if (tables.recorded()) {
      all.add(new AuthState(tables.enabled(), tables.revision()));
    }
    tables.users().stream().map(UserState::new).forEach(all::add);
    tables.accounts().roles().values().stream().map(RoleState::new).forEach(all::add);
    return all;
  }

  /** The state after the last applied request. Thread-safe, never blocks. */
  public AuthView view() {
    return view;
  }

  /**
   * Fails if the user in the request's header may not have it applied. Requests about
   * authentication need the root role, others need permissions on keys.
   */
  public void check(InternalRaftRequest request, AttachedKeys leaseKeys) {
    AuthView now = view;
    if (!now.enabled()) {
      return;
    }
    Identity who = Identity.of(request.getHeader());
    if (AuthRequests.needsRoot(request)) {
      now.checkAdmin(who);
    } else {
      new Permissions(now, who, leaseKeys, rules.get()).check(request);
    }
  }

  /** Whether the request is one for {@link #apply}. */
  public static boolean isAuthRequest(InternalRaftRequest request) {
    return AuthRequests.needsRoot(request)
        || request.hasAuthenticate()
        || request.hasAuthUserGet()
        || request.hasAuthRoleGet();
  }

  /**
   * Applies a request that has passed {@link #check} and writes the changed rows. The response has
   * no header.
   *
   * @param index of the request's log entry, part of a simple token
   */
  public Message apply(long index, InternalRaftRequest request, AuthRows rows) {
    tables.writeTo(rows);
    long before = tables.revision();
    boolean was = tables.enabled();
    Message response = route(index, request);
    if (tables.revision() != before || tables.enabled() != was) {
      view = tables.view();
    }
    return response;
  }

  private Message route(long index, InternalRaftRequest request) {
    if (request.hasAuthenticate()) {
      return authenticate(index, request.getAuthenticate());
    }
    if (request.hasAuthEnable()) {
      return enable();
    }
    if (request.hasAuthDisable()) {
      return disable();
    }
    if (request.hasAuthStatus()) {
      return AuthStatusResponse.newBuilder()
          .setEnabled(tables.enabled())
          .setAuthRevision(tables.revision())
          .build();
    }
    return AuthRequests.isAboutUsers(request) ? routeUser(request) : routeRole(request);
  }

  private Message routeUser(InternalRaftRequest request) {
    if (request.hasAuthUserAdd()) {
      return users.add(request.getAuthUserAdd());
    }
    if (request.hasAuthUserDelete()) {
      Message response = users.delete(request.getAuthUserDelete().getName());
      tokens.invalidate(request.getAuthUserDelete().getName());
      return response;
    }
    if (request.hasAuthUserChangePassword()) {
      Message response = users.changePassword(request.getAuthUserChangePassword());
      tokens.invalidate(request.getAuthUserChangePassword().getName());
      return response;
    }
    if (request.hasAuthUserGrantRole()) {
      return users.grantRole(request.getAuthUserGrantRole());
    }
    if (request.hasAuthUserRevokeRole()) {
      return users.revokeRole(request.getAuthUserRevokeRole());
    }
    return request.hasAuthUserGet() ? getUser(request) : users.list();
  }

  private Message routeRole(InternalRaftRequest request) {
    if (request.hasAuthRoleAdd()) {
      return roles.add(request.getAuthRoleAdd().getName());
    }
    if (request.hasAuthRoleDelete()) {
      return roles.delete(request.getAuthRoleDelete().getRole());
    }
    if (request.hasAuthRoleGrantPermission()) {
      return roles.grant(request.getAuthRoleGrantPermission());
    }
    if (request.hasAuthRoleRevokePermission()) {
      return roles.revoke(request.getAuthRoleRevokePermission());
    }
    if (request.hasAuthRoleGet()) {
      return getRole(request);
    }
    if (request.hasAuthRoleList()) {
      return roles.list();
    }
    throw new IllegalArgumentException(
        "not a request about auth: " + request.getAllFields().keySet());
  }

  /** Returns a user. Every user may read their own data. */
  private Message getUser(InternalRaftRequest request) {
    Identity who = Identity.of(request.getHeader());
    if (!request.getAuthUserGet().getName().equals(who.user())) {
      view.checkAdmin(who);
    }
    return users.get(request.getAuthUserGet().getName());
  }

  /** Returns a role. Every user may read their own roles. */
  private Message getRole(InternalRaftRequest request) {
    Identity who = Identity.of(request.getHeader());
    if (!view.hasRole(who.user(), request.getAuthRoleGet().getRole())) {
      view.checkAdmin(who);
    }
    return roles.get(request.getAuthRoleGet().getRole());
  }

  /** Applies a login. The password has been checked before the proposal. */
  private Message authenticate(long index, InternalAuthenticateRequest request) {
    if (!tables.enabled()) {
      throw new StoreException(ErrorCode.AUTH_NOT_ENABLED);
    }
    User user =
        tables
            .accounts()
            .user(request.getName())
            .orElseThrow(() -> new StoreException(ErrorCode.AUTHENTICATION_FAILED));
    if (user.getOptions().getNoPassword()) {
      throw new StoreException(ErrorCode.AUTHENTICATION_FAILED);
    }
    return AuthenticateResponse.newBuilder()
        .setToken(tokens.assign(request.getName(), request.getSimpleToken(), index))
        .build();
  }

  private Message enable() {
    if (!tables.enabled()) {
      User root =
          tables
              .accounts()
              .user(AuthView.ROOT)
              .orElseThrow(() -> new StoreException(ErrorCode.ROOT_USER_NOT_FOUND));
      if (!root.getRolesList().contains(AuthView.ROOT)) {
        throw new StoreException(ErrorCode.ROOT_ROLE_MISSING);
      }
      tables.enable(true);
      tokens.enable();
    }
    return AuthEnableResponse.getDefaultInstance();
  }

  private Message disable() {
    if (tables.enabled()) {
      tables.enable(false);
      tables.commit();
      tokens.disable();
    }
    return AuthDisableResponse.getDefaultInstance();
  }

  /** Distinguishes the auth requests in Raft's log. */
  private static final class AuthRequests {
    private AuthRequests() {}

    /** True for every auth request except logins and reads of one user or role. */
    static boolean needsRoot(InternalRaftRequest request) {
      return request.hasAuthEnable()
          || request.hasAuthDisable()
          || request.hasAuthStatus()
          || (isAboutUsers(request) && !request.hasAuthUserGet())
          || (isAboutRoles(request) && !request.hasAuthRoleGet());
    }

    static boolean isAboutUsers(InternalRaftRequest request) {
      return request.hasAuthUserAdd()
          || request.hasAuthUserDelete()
          || request.hasAuthUserGet()
          || request.hasAuthUserChangePassword()
          || request.hasAuthUserGrantRole()
          || request.hasAuthUserRevokeRole()
          || request.hasAuthUserList();
    }

    private static boolean isAboutRoles(InternalRaftRequest request) {
      return request.hasAuthRoleAdd()
          || request.hasAuthRoleDelete()
          || request.hasAuthRoleGet()
          || request.hasAuthRoleList()
          || request.hasAuthRoleGrantPermission()
          || request.hasAuthRoleRevokePermission();
    }
  }
}
