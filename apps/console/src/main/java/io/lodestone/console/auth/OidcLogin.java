package io.lodestone.console.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import io.lodestone.api.KeyText;
import io.lodestone.console.config.OidcConfig;
import io.lodestone.console.config.Role;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Logs users in at an OpenID Connect provider, by the authorization code flow with PKCE.
 * Thread-safe.
 */
public final class OidcLogin {
  /** The path to which the provider sends users back. */
  public static final String CALLBACK_PATH = "/login/oidc/callback";

  private static final int LONGEST_REASON = 400;

  private final OidcConfig config;
  private final URI callback;
  private final OidcProvider provider;
  private final Cache<String, Attempt> attempts =
      CacheBuilder.newBuilder().maximumSize(1000).expireAfterWrite(Duration.ofMinutes(10)).build();

  private record Attempt(Nonce nonce, CodeVerifier verifier, String nextPage) {}

  /**
   * Where the browser goes to log in.
   *
   * @param state must be kept by that browser, and come back with it
   */
  public record Redirect(URI location, String state) {}

  /** A user who has come back, and the page that was wanted. */
  public record Arrival(ConsoleUser user, String nextPage) {}

  /**
   * @param consoleUrl the console's address in browsers
   */
  public OidcLogin(OidcConfig config, URI consoleUrl) {
    this.config = config;
    this.callback = consoleUrl.resolve(CALLBACK_PATH);
    this.provider = new OidcProvider(config);
  }

  public Redirect begin(String nextPage) {
    String state = RandomTokens.next();
    Attempt attempt = new Attempt(new Nonce(), new CodeVerifier(), nextPage);
    Scope scope = new Scope("openid");
    config.scopes().forEach(scope::add);
    URI location =
        new AuthenticationRequest.Builder(
                ResponseType.CODE, scope, new ClientID(config.clientId()), callback)
            .endpointURI(provider.authorizationEndpoint())
            .state(new State(state))
            .nonce(attempt.nonce())
            .codeChallenge(attempt.verifier(), CodeChallengeMethod.S256)
            .build()
            .toURI();
    attempts.put(state, attempt);
    return new Redirect(location, state);
  }

  /**
   * Ends a login, once.
   *
   * @param answer what the provider has sent with the browser
   * @param keptState the state that this browser has kept
   */
  public Arrival finish(Parameters answer, String keptState) {
    Attempt attempt = attempts.asMap().remove(keptState);
    if (attempt == null || !RandomTokens.equal(keptState, answer.raw("state"))) {
      throw new RequestException(
          401, "this login was not started in this browser, or has expired", "log in again");
    }
    if (answer.text("error").isPresent()) {
      throw refusal(answer);
    }
    AuthorizationCodeGrant grant =
        new AuthorizationCodeGrant(
            new AuthorizationCode(answer.required("code")), callback, attempt.verifier());
    return new Arrival(identity(provider.claims(grant, attempt.nonce())), attempt.nextPage());
  }

  private RequestException refusal(Parameters answer) {
    String reason =
        answer.raw("error")
            + answer.text("error_description").map(text -> " (" + text + ")").orElse("");
    return new RequestException(
        401,
        "the identity provider refused the login: "
            + Formats.shortened(KeyText.visible(reason), LONGEST_REASON),
        answer.raw("error").equals("invalid_scope")
            ? "it does not know one of the scopes "
                + String.join(", ", config.scopes())
                + ": create it there, or take it out of 'scopes'"
            : "log in again, or contact the provider's administrator");
  }

  /** An address counts only if the provider has verified it, since users may type any. */
  private ConsoleUser identity(Map<String, Object> claims) {
    Map<String, Object> trusted = new HashMap<>(claims);
    if (!String.valueOf(claims.get("email_verified")).equals("true")) {
      trusted.remove("email");
    }
    String name = name(trusted);
    Object claim = trusted.getOrDefault(config.rolesClaim(), List.of());
    Stream<?> values = claim instanceof List<?> list ? list.stream() : Stream.of(claim);
    Role role =
        config
            .roleOf(values.map(String::valueOf).toList())
            .orElseThrow(
                () ->
                    RequestException.forbidden(
                        name + " is neither an operator nor a viewer of this console",
                        roleHint(claims, trusted)));
    return new ConsoleUser(name, role);
  }

  /**
   * The verified address, or else the preferred name with the subject. The subject stays, since
   * users may choose their preferred name, and two may have the same.
   */
  private static String name(Map<String, Object> trusted) {
    String subject = String.valueOf(trusted.get("sub"));
    return Optional.ofNullable(trusted.get("email"))
        .map(String::valueOf)
        .or(
            () ->
                Optional.ofNullable(trusted.get("preferred_username"))
                    .map(name -> name + " (" + subject + ")"))
        .orElse(subject);
  }

  private String roleHint(Map<String, Object> sent, Map<String, Object> trusted) {
    String claim = config.rolesClaim();
    if (trusted.containsKey(claim)) {
      return "the claim '" + claim + "' needs a value that the settings list";
    }
    return sent.containsKey(claim)
        ? "the provider does not mark the address as verified: set roles-claim to groups or roles"
        : "the provider did not send the claim '"
            + claim
            + "': configure the provider to send it, or correct roles-claim";
  }
}
