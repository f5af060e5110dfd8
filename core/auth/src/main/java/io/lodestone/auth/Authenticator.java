package io.lodestone.auth;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.authpb.User;
import io.lodestone.api.etcdserverpb.AuthUserAddRequest;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.api.etcdserverpb.InternalAuthenticateRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks passwords and tokens before a request enters Raft's log. It hashes new passwords, issues
 * tokens for logins, and finds the user of a token. Passwords never enter the log. Thread-safe.
 * Slow work runs on the given executor, and its failures arrive in the returned futures.
 */
public final class Authenticator {
  private final Supplier<AuthView> view;
  private final TokenProvider tokens;
  private final Bcrypt bcrypt;
  private final Executor executor;

  /**
   * @param executor bounded, for bcrypt and signatures; if it rejects a task, the call fails
   */
  public Authenticator(
      Supplier<AuthView> view, TokenProvider tokens, int bcryptCost, Executor executor) {
    this.view = view;
    this.tokens = tokens;
    this.bcrypt = new Bcrypt(bcryptCost);
    this.executor = executor;
  }

  /**
   * The user of this token; {@link Identity#NOBODY} without a token, or while authentication is
   * off. Fails with INVALID_AUTH_TOKEN. Never blocks.
   */
  public Identity identify(Optional<String> token) {
    AuthView now = view.get();
    if (!now.enabled() || token.isEmpty()) {
      return Identity.NOBODY;
    }
    return tokens
        .identify(token.get(), now.revision())
        .orElseThrow(() -> new StoreException(ErrorCode.INVALID_AUTH_TOKEN));
  }

  /** The user as whom the server itself acts. */
  public Identity root() {
    return view.get().root();
  }

  /** The request as Raft's log carries it, with the hash in place of the password. */
  public CompletableFuture<AuthUserAddRequest> hashed(AuthUserAddRequest request) {
    if (request.getOptions().getNoPassword()) {
      return CompletableFuture.completedFuture(request);
    }
    return CompletableFuture.supplyAsync(
        () ->
            request.toBuilder()
                .setHashedPassword(hash(request.getPassword()))
                .clearPassword()
                .build(),
        executor);
  }

  /** The same for a new password. If there is none, the client's hash is stored. */
  public CompletableFuture<AuthUserChangePasswordRequest> hashed(
      AuthUserChangePasswordRequest request) {
    if (request.getPassword().isEmpty()) {
      return CompletableFuture.completedFuture(request);
    }
    return CompletableFuture.supplyAsync(
        () ->
            request.toBuilder()
                .setHashedPassword(hash(request.getPassword()))
                .clearPassword()
                .build(),
        executor);
  }

  private String hash(String password) {
    return Base64.getEncoder().encodeToString(bcrypt.hash(password).toByteArray());
  }

  /**
   * Checks the password, proposes the login, and makes its token. Starts again if users have
   * changed meanwhile.
   *
   * @param propose proposes a request, and returns the response once it is applied
   */
  public CompletableFuture<AuthenticateResponse> login(
      String user,
      String password,
      Function<InternalRaftRequest, ? extends CompletionStage<AuthenticateResponse>> propose) {
    return CompletableFuture.supplyAsync(() -> checkPassword(user, password), executor)
        .thenCompose(
            checkedAt ->
                propose
                    .apply(proposal(user))
                    .thenCompose(
                        applied ->
                            checkedAt == view.get().revision()
                                ? sign(applied, user, checkedAt)
                                : login(user, password, propose)));
  }

  private InternalRaftRequest proposal(String user) {
    return InternalRaftRequest.newBuilder()
        .setAuthenticate(
            InternalAuthenticateRequest.newBuilder().setName(user).setSimpleToken(tokens.prefix()))
        .build();
  }

  private CompletableFuture<AuthenticateResponse> sign(
      AuthenticateResponse applied, String user, long authRevision) {
    return CompletableFuture.supplyAsync(
        () ->
            applied.toBuilder()
                .setToken(tokens.sign(applied.getToken(), user, authRevision))
                .build(),
        executor);
  }

  /** Returns the auth revision at which the password was right. */
  private long checkPassword(String name, String password) {
    AuthView now = view.get();
    if (!now.enabled()) {
      throw new StoreException(ErrorCode.AUTH_NOT_ENABLED);
    }
    User user =
        now.user(name).orElseThrow(() -> new StoreException(ErrorCode.AUTHENTICATION_FAILED));
    if (user.getOptions().getNoPassword()) {
      throw new StoreException(ErrorCode.NO_PASSWORD_USER);
    }
    if (!bcrypt.matches(password, user.getPassword())) {
      throw new StoreException(ErrorCode.AUTHENTICATION_FAILED);
    }
    return now.revision();
  }
}
