package io.lodestone.console.web;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HttpStatus;
import io.lodestone.console.auth.ConsoleUser;
import io.lodestone.console.auth.LinkLogin;
import io.lodestone.console.auth.LoginSessions;
import io.lodestone.console.auth.OidcLogin;
import io.lodestone.console.auth.PasswordLogin;
import io.lodestone.console.config.ConsoleConfig;
import io.lodestone.console.config.LoginConfig;
import io.lodestone.console.config.Role;
import io.lodestone.console.request.Failure;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Link;
import io.lodestone.settings.Durations;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** The paths by which users log in and out. */
final class LoginRoutes {
  /** Only the console's own pages may follow a login. */
  private static final Pattern OWN_PAGE = Pattern.compile("/(clusters|activity|jobs)[!-~]*");

  private static final String STATE_COOKIE = "login";

  private final LoginConfig config;
  private final AccessControl access;
  private final Responder responder;
  private final LinkLogin links;
  private final PasswordLogin passwords;
  private final Optional<OidcLogin> oidc;

  /** Who is logged in, and the token that this login's changes need. */
  private record SessionInfo(String user, Role role, Optional<String> csrfToken) {}

  LoginRoutes(
      ConsoleConfig console,
      AccessControl access,
      Responder responder,
      LinkLogin links,
      PasswordLogin passwords) {
    this.config = console.login();
    this.access = access;
    this.responder = responder;
    this.links = links;
    this.passwords = passwords;
    this.oidc = config.oidc().map(provider -> new OidcLogin(provider, console.url().orElseThrow()));
  }

  void addTo(RoutesConfig routes) {
    routes.get("/login", showingFailures(this::arrive));
    routes.post("/login", showingFailures(this::checkPassword));
    routes.post("/logout", this::logOut);
    routes.get(Routes.API + "/session", this::describeSession);
    if (config.isByLink()) {
      routes.post("/login/link", this::printLink);
    }
    oidc.ifPresent(
        provider -> {
          routes.get("/login/oidc", showingFailures(http -> goToProvider(http, provider)));
          routes.get(OidcLogin.CALLBACK_PATH, showingFailures(http -> comeBack(http, provider)));
        });
  }

  /** Answers a request that lacks a login. */
  void demand(AccessControl.LoginRequired cause, Context http) {
    if (Exchanges.isApi(http)) {
      responder.fail(
          new RequestException(
              401,
              cause.getMessage(),
              "log in; a session lasts " + Durations.text(config.sessionLifetime())),
          http);
    } else if (Exchanges.isPost(http)) {
      showForm(
          http,
          Optional.of(
              new Failure(
                  401, "your session has expired, so nothing was changed", "log in and try again")),
          false);
    } else {
      String wanted =
          http.path()
              + Optional.ofNullable(http.queryString()).map(query -> "?" + query).orElse("");
      http.redirect(
          Link.to("/login").with("next", wanted.equals("/") ? "" : wanted).href(),
          HttpStatus.SEE_OTHER);
    }
  }

  private void arrive(Context http) {
    Optional<String> token =
        Exchanges.parameters(http).text("token").filter(any -> config.isByLink());
    Optional<ConsoleUser> user = token.flatMap(links::redeem);
    if (user.isPresent()) {
      enter(http, user.get(), nextPage(http));
    } else if (Exchanges.session(http).isPresent()) {
      http.redirect(nextPage(http), HttpStatus.SEE_OTHER);
    } else if (token.isPresent()) {
      throw new RequestException(
          401, "this link has already been used, or a newer one was printed", "print a new link");
    } else {
      showForm(http, Optional.empty(), false);
    }
  }

  private void printLink(Context http) {
    links.issue();
    showForm(http, Optional.empty(), true);
  }

  private void checkPassword(Context http) {
    Parameters form = Exchanges.parameters(http);
    enter(
        http,
        passwords.authenticate(
            form.raw("name").strip(), form.raw("password"), Exchanges.address(http)),
        nextPage(http));
  }

  private void goToProvider(Context http, OidcLogin provider) {
    OidcLogin.Redirect redirect = provider.begin(nextPage(http));
    access.setCookie(http, STATE_COOKIE, redirect.state(), Duration.ofMinutes(10));
    http.redirect(redirect.location().toString(), HttpStatus.SEE_OTHER);
  }

  private void comeBack(Context http, OidcLogin provider) {
    String state =
        Optional.ofNullable(http.cookie(access.cookieName(http, STATE_COOKIE))).orElse("");
    OidcLogin.Arrival arrival = provider.finish(Exchanges.parameters(http), state);
    enter(http, arrival.user(), arrival.nextPage());
  }

  private void enter(Context http, ConsoleUser user, String nextPage) {
    access.logIn(http, user);
    http.redirect(nextPage, HttpStatus.SEE_OTHER);
  }

  private void logOut(Context http) {
    access.logOut(http);
    http.redirect("/login", HttpStatus.SEE_OTHER);
  }

  private void describeSession(Context http) {
    ConsoleUser user = Exchanges.user(http).orElseThrow();
    responder.json(
        http,
        new SessionInfo(
            user.name(),
            user.role(),
            Exchanges.session(http).map(LoginSessions.Session::csrfToken)));
  }

  private Handler showingFailures(Handler handler) {
    return http -> {
      try {
        handler.handle(http);
      } catch (RequestException e) {
        showForm(http, Optional.of(Failure.of(e)), false);
      }
    };
  }

  private void showForm(Context http, Optional<Failure> failure, boolean linkPrinted) {
    failure.ifPresent(cause -> http.status(cause.status()));
    responder.show(
        http,
        "login",
        new LoginForm(
            config.isByLink(),
            !config.users().isEmpty(),
            oidc.isPresent(),
            linkPrinted,
            nextPage(http),
            failure));
  }

  private static String nextPage(Context http) {
    Optional<String> wanted = Optional.ofNullable(http.queryParam("next"));
    return wanted.filter(OWN_PAGE.asMatchPredicate()).orElse("/");
  }
}
