package io.lodestone.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.javalin.http.Context;
import io.lodestone.console.auth.ConsoleUser;
import io.lodestone.console.auth.LoginSessions;
import io.lodestone.console.auth.LoginSessions.Session;
import io.lodestone.console.auth.PasswordLogin;
import io.lodestone.console.auth.RandomTokens;
import io.lodestone.console.config.ConsoleConfig;
import io.lodestone.console.request.RequestException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Stands before every request: sets the security headers, finds the user and the client's address,
 * and refuses changes that another site has made a browser send. Thread-safe.
 */
final class AccessControl {
  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
              + " form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
          "X-Content-Type-Options",
          "nosniff",
          "Referrer-Policy",
          "strict-origin",
          "Cross-Origin-Opener-Policy",
          "same-origin",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Cache-Control",
          "no-store");
  private static final Pattern PUBLIC =
      Pattern.compile("/healthz|/assets/[0-9a-f]+/[a-z.]+|/login(/link|/oidc|/oidc/callback)?");
  private static final int LARGEST_PUBLIC_BODY_BYTES = 64 << 10;
  private static final String BASIC = "Basic ";

  private final ConsoleConfig config;
  private final LoginSessions sessions;
  private final PasswordLogin passwords;

  /** The request needs a login, and has none. */
  static final class LoginRequired extends RuntimeException {
    LoginRequired() {
      super("you are not logged in");
    }
  }

  AccessControl(ConsoleConfig config, PasswordLogin passwords) {
    this.config = config;
    this.sessions = new LoginSessions(config.login().sessionLifetime());
    this.passwords = passwords;
  }

  void check(Context http) {
    HEADERS.forEach(http::header);
    Exchanges.setAddress(
        http,
        config
            .proxies()
            .client(http.ip(), Collections.list(http.req().getHeaders("X-Forwarded-For"))));
    Optional.ofNullable(http.cookie(cookieName(http, "session")))
        .flatMap(sessions::find)
        .ifPresent(session -> Exchanges.setSession(http, session));
    if (Exchanges.isPost(http)) {
      requireSameOrigin(http);
    }
    if (PUBLIC.matcher(http.path()).matches()) {
      requireSmallBody(http);
    } else if (Exchanges.session(http).isEmpty()) {
      Exchanges.setUser(http, byPassword(http).orElseThrow(LoginRequired::new));
    } else if (Exchanges.isPost(http)) {
      requireCsrfToken(http, Exchanges.session(http).orElseThrow());
    }
  }

  /** Whether the login of a long request still holds. */
  boolean isStillValid(Context http) {
    return Exchanges.session(http)
        .map(session -> sessions.find(session.id()).isPresent())
        .orElse(true);
  }

  void logIn(Context http, ConsoleUser user) {
    Exchanges.session(http).ifPresent(old -> sessions.close(old.id()));
    setCookie(http, "session", sessions.open(user).id(), config.login().sessionLifetime());
  }

  void logOut(Context http) {
    Exchanges.session(http).ifPresent(session -> sessions.close(session.id()));
    setCookie(http, "session", "", Duration.ZERO);
  }

  void setCookie(Context http, String name, String value, Duration lifetime) {
    http.res()
        .addHeader(
            "Set-Cookie",
            cookieName(http, name)
                + "="
                + value
                + "; Path=/; HttpOnly; SameSite=Lax; Max-Age="
                + lifetime.toSeconds()
                + (config.isSecure() ? "; Secure" : ""));
  }

  /** Has the port, since browsers keep no cookies apart for two consoles on one host. */
  String cookieName(Context http, String name) {
    return (config.isSecure() ? "__Host-" : "")
        + "lodestone-"
        + name
        + "-"
        + http.req().getLocalPort();
  }

  /** Scripts may send a user's password with each request to the API. */
  private Optional<ConsoleUser> byPassword(Context http) {
    Optional<String> header = Optional.ofNullable(http.header("Authorization"));
    if (!Exchanges.isApi(http) || header.filter(text -> text.startsWith(BASIC)).isEmpty()) {
      return Optional.empty();
    }
    try {
      String pair =
          new String(
              Base64.getDecoder().decode(header.get().substring(BASIC.length()).strip()), UTF_8);
      List<String> parts = Splitter.on(':').limit(2).splitToList(pair);
      return Optional.of(
          passwords.authenticate(
              parts.get(0), Iterables.get(parts, 1, ""), Exchanges.address(http)));
    } catch (IllegalArgumentException e) {
      throw RequestException.invalid(
          "the Authorization header is not valid Base64", "send it as curl --user does");
    }
  }

  /** Browsers say where a request comes from. A request that does not say so is a script's. */
  private void requireSameOrigin(Context http) {
    Optional<String> site = Optional.ofNullable(http.header("Sec-Fetch-Site"));
    Optional<String> origin = Optional.ofNullable(http.header("Origin"));
    boolean own =
        site.isPresent()
            ? site.get().equals("same-origin")
            : origin.map(named -> isOwn(named, http)).orElse(true);
    if (!own) {
      throw RequestException.forbidden(
          "the request comes from another site", "use the console's own pages");
    }
  }

  private boolean isOwn(String origin, Context http) {
    return origin.equals(http.scheme() + "://" + http.host())
        || config
            .url()
            .filter(url -> origin.equals(url.getScheme() + "://" + url.getAuthority()))
            .isPresent();
  }

  private static void requireCsrfToken(Context http, Session session) {
    String token =
        Optional.ofNullable(http.header("X-CSRF-Token"))
            .or(() -> Optional.ofNullable(http.formParam(Exchanges.CSRF_FIELD)))
            .orElse("");
    if (!RandomTokens.equal(session.csrfToken(), token)) {
      throw RequestException.forbidden(
          "the request does not have this session's CSRF token", "reload the page and try again");
    }
  }

  private static void requireSmallBody(Context http) {
    if (http.req().getContentLengthLong() > LARGEST_PUBLIC_BODY_BYTES
        || http.header("Transfer-Encoding") != null) {
      throw new RequestException(
          413,
          "the request is too large, or has no Content-Length",
          "send only a name and a password");
    }
  }
}
