package io.lodestone.console.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.lodestone.console.config.OidcConfig;
import io.lodestone.console.request.RequestException;
import io.lodestone.repository.objects.ClientEnvironment;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes the console's requests to an OpenID Connect provider. Reads the provider's keys anew for
 * each login, so that they may change at any time. Thread-safe.
 */
final class OidcProvider {

  private final OidcConfig config;
  private final ClientID client;
  private final OidcTransport transport;
  private final Cache<String, OIDCProviderMetadata> discovered =
      CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(10)).build();

  OidcProvider(OidcConfig config) {
    this.config = config;
    this.client = new ClientID(config.clientId());
    this.transport = new OidcTransport(config.caFile(), ClientEnvironment.variables());
  }

  URI authorizationEndpoint() {
    try {
      return metadata().getAuthorizationEndpointURI();
    } catch (IOException | GeneralException e) {
      throw failure(e);
    }
  }

  /**
   * Redeems a code, and returns the claims of the validated ID token. Adds those of the UserInfo
   * endpoint if the token lacks the claim for roles.
   */
  Map<String, Object> claims(AuthorizationGrant grant, Nonce nonce) {
    try {
      OIDCProviderMetadata provider = metadata();
      OIDCTokens tokens = redeem(provider, grant);
      Map<String, Object> claims =
          validator(provider).validate(tokens.getIDToken(), nonce).toJSONObject();
      if (claims.containsKey(config.rolesClaim()) || provider.getUserInfoEndpointURI() == null) {
        return claims;
      }
      HTTPResponse answer =
          send(
              new UserInfoRequest(provider.getUserInfoEndpointURI(), tokens.getAccessToken())
                  .toHTTPRequest());
      answer.ensureStatusCode(HTTPResponse.SC_OK);
      Map<String, Object> info = answer.getBodyAsJSONObject();
      if (claims.get("sub").equals(info.get("sub"))) {
        claims.putAll(info);
      }
      return claims;
    } catch (IOException | GeneralException | ParseException | BadJOSEException | JOSEException e) {
      throw failure(e);
    }
  }

  private OIDCTokens redeem(OIDCProviderMetadata provider, AuthorizationGrant grant)
      throws IOException, GeneralException {
    URI endpoint = provider.getTokenEndpointURI();
    TokenRequest request =
        config
            .clientSecret()
            .map(
                secret ->
                    new TokenRequest(
                        endpoint,
                        new ClientSecretBasic(client, new Secret(secret.value())),
                        grant,
                        null))
            .orElseGet(() -> new TokenRequest(endpoint, client, grant, null));
    TokenResponse answer = OIDCTokenResponseParser.parse(send(request.toHTTPRequest()));
    if (!(answer instanceof OIDCTokenResponse success)) {
      throw new GeneralException(refusal(answer.toErrorResponse().getErrorObject()));
    }
    if (success.getOIDCTokens().getIDToken() == null) {
      throw new GeneralException("the provider sent no ID token");
    }
    return success.getOIDCTokens();
  }

  /** A 401 may arrive without an error code, so its status alone decides. */
  private static String refusal(ErrorObject error) {
    if (error.getHTTPStatusCode() == HTTPResponse.SC_UNAUTHORIZED) {
      return "the provider rejected the client ID or the client secret";
    }
    return "the provider rejected the code: "
        + Optional.ofNullable(error.getCode()).orElse("status " + error.getHTTPStatusCode())
        + Optional.ofNullable(error.getDescription()).map(text -> " (" + text + ")").orElse("");
  }

  private IDTokenValidator validator(OIDCProviderMetadata provider)
      throws IOException, ParseException {
    JWKSet keys =
        JWKSet.parse(
            String.valueOf(
                send(new HTTPRequest(HTTPRequest.Method.GET, provider.getJWKSetURI())).getBody()));
    return new IDTokenValidator(
        provider.getIssuer(),
        client,
        new JWSVerificationKeySelector<>(
            Set.copyOf(JWSAlgorithm.Family.SIGNATURE), new ImmutableJWKSet<>(keys)),
        null);
  }

  private OIDCProviderMetadata metadata() throws IOException, GeneralException {
    String issuer = config.issuer().toString();
    OIDCProviderMetadata known = discovered.getIfPresent(issuer);
    if (known == null) {
      known = discover(new Issuer(issuer));
      discovered.put(issuer, known);
    }
    return known;
  }

  private OIDCProviderMetadata discover(Issuer issuer) throws IOException, GeneralException {
    HTTPResponse answer =
        send(new HTTPRequest(HTTPRequest.Method.GET, OIDCProviderMetadata.resolveURL(issuer)));
    answer.ensureStatusCode(HTTPResponse.SC_OK);
    OIDCProviderMetadata provider = OIDCProviderMetadata.parse(answer.getBodyAsJSONObject());
    if (!issuer.equals(provider.getIssuer())) {
      throw new GeneralException("the provider names another issuer: " + provider.getIssuer());
    }
    return provider;
  }

  private HTTPResponse send(HTTPRequest request) throws IOException {
    return transport.send(request);
  }

  private RequestException failure(Exception cause) {
    return new RequestException(
        502,
        "the login at " + config.issuer() + " failed: " + cause.getMessage(),
        "try again; if the problem persists, check the provider and the settings under 'oidc'");
  }
}
