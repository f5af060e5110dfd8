package io.lodestone.console.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.console.config.OidcConfig;
import io.lodestone.tls.ReloadingSecret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The requests of a login, without the browser that {@code LoginInBrowserTest} needs. */
@NullMarked
final class OidcProviderTest {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final String issuer = "http://127.0.0.1:" + server.getAddress().getPort();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  OidcProviderTest() throws IOException {
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void redeemsCodeAndReadsUserInfo() throws Exception {
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    long now = Instant.now().getEpochSecond();
    SignedJWT token =
        new SignedJWT(
            new JWSHeader(JWSAlgorithm.ES256),
            JWTClaimsSet.parse(
                Map.<String, Object>of(
                    "iss", issuer, "sub", "ann", "aud", "console", "nonce", "once", "iat", now,
                    "exp", now + 600)));
    token.sign(new ECDSASigner(key));
    announce(issuer);
    answer(
        "/token",
        200,
        "{'access_token': 'access', 'token_type': 'Bearer', 'id_token': '"
            + token.serialize()
            + "'}");
    answer("/keys", 200, new JWKSet(key).toString());
    answer("/user", 200, "{'sub': 'ann', 'groups': ['sre']}");

    assertThat(logIn()).containsEntry("groups", List.of("sre"));
    assertThat(requests.get(1))
        .contains("POST", "Basic Y29uc29sZTpzZWNyZXQ=", "x-www-form-urlencoded", "code=abc");
    assertThat(requests.get(3)).contains("GET", "Bearer access");
  }

  @Test
  void reportsRejectedSecret() {
    announce(issuer);
    answer("/token", 401, "");

    assertThatThrownBy(this::logIn).hasMessageContaining("rejected the client ID");
  }

  @Test
  void rejectsMetadataOfAnotherIssuer() {
    announce(issuer + "/other");

    assertThatThrownBy(this::logIn).hasMessageContaining("another issuer");
  }

  private Map<String, Object> logIn() {
    OidcConfig config =
        new OidcConfig(
            URI.create(issuer),
            "console",
            Optional.of(ReloadingSecret.fixed("secret")),
            Optional.empty(),
            List.of(),
            "groups",
            List.of("sre"),
            List.of());
    return new OidcProvider(config)
        .claims(
            new AuthorizationCodeGrant(new AuthorizationCode("abc"), URI.create(issuer)),
            new Nonce("once"));
  }

  private void announce(String url) {
    answer(
        "/.well-known/openid-configuration",
        200,
        """
        {'issuer': 'URL', 'token_endpoint': 'URL/token', 'jwks_uri': 'URL/keys',
         'userinfo_endpoint': 'URL/user', 'subject_types_supported': ['public']}
        """
            .replace("URL", url));
  }

  private void answer(String path, int status, String json) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            requests.add(
                exchange.getRequestMethod()
                    + exchange.getRequestHeaders().values()
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
          }
        });
  }
}
