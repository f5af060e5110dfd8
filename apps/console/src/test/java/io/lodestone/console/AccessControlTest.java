package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.console.auth.PasswordLogin;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import io.lodestone.tls.ReloadingTrustManager;
import io.lodestone.tls.TlsContexts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the console lets in, and what it refuses, over plain HTTP requests. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AccessControlTest {
  private static final String KEY = "/api/v1/clusters/prod/key";
  private static final Map<String, String> PUT =
      Map.of("key", "forged", "value", "x", "revision", "0");

  private Stage stage;
  private URI console;
  private Client store;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    stage = new Stage(folder);
    String endpoint = stage.store("store").endpoint();
    store = stage.client(endpoint);
    // The second hash is that of 'htpasswd -B'.
    stage.settings(
        """
        console:
          trusted-proxies: [127.0.0.0/8]
          users:
            ada: {password-hash: %s, role: operator}
            bob: {password-hash: %s}
          clusters: {prod: {source: {endpoints: %s}}}
        """,
        PasswordLogin.hash("of ada"),
        PasswordLogin.hash("of bob").replace("$2a$", "$2y$"),
        endpoint);
    console = stage.console().url();
  }

  @AfterAll
  void stop() throws IOException {
    stage.close();
  }

  private Script session(String name) throws Exception {
    Script script = new Script(console);
    assertThat(script.post("/login", Map.of("name", name, "password", "of " + name)).statusCode())
        .isEqualTo(303);
    return script;
  }

  private static Script withToken(Script session) throws Exception {
    return session.with("X-CSRF-Token", session.json("/session").path("csrfToken").asText());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/",
        "/clusters/prod/keys",
        "/clusters/prod/value?key=k",
        "/activity",
        "/assets/../clusters",
        "/login/../clusters",
        "/login?token="
      })
  void noPageIsShownWithoutALogin(String path) throws Exception {
    HttpResponse<String> answer = new Script(console).get(console + path.substring(1));

    assertThat(answer.body()).doesNotContain("prod");
    assertThat(answer.headers().firstValue("Location").orElse("/login")).startsWith("/login");
    assertThat(answer.headers().firstValue("Content-Security-Policy"))
        .get()
        .asString()
        .contains("default-src 'none'")
        .doesNotContain("unsafe");
  }

  @Test
  void theApiTakesASessionOrAPasswordAndNothingElse() throws Exception {
    assertThat(new Script(console).get("/api/v1/clusters").statusCode()).isEqualTo(401);
    assertThat(new Script(console).get("/api/v1/clusters/prod/events").statusCode()).isEqualTo(401);
    assertThat(new Script(console).as("nobody", "of ada").get("/api/v1/clusters").statusCode())
        .isEqualTo(401);
    assertThat(
            new Script(console)
                .with("Authorization", "Basic !")
                .get("/api/v1/clusters")
                .statusCode())
        .isEqualTo(400);
    assertThat(new Script(console).post("/login/link", Map.of()).statusCode()).isEqualTo(404);
    assertThat(new Script(console).as("bob", "of bob").json("/session").path("role").asText())
        .isEqualTo("viewer");
  }

  @Test
  void aChangeNeedsTheSessionsTokenAndTheConsolesOwnOrigin() throws Exception {
    assertThat(session("ada").post(KEY, PUT).statusCode()).isEqualTo(403);
    assertThat(
            session("ada")
                .with("X-CSRF-Token", session("ada").json("/session").path("csrfToken").asText())
                .post(KEY, PUT)
                .statusCode())
        .isEqualTo(403);
    assertThat(
            withToken(session("ada"))
                .with("Origin", "http://127.0.0.1:1")
                .post(KEY, PUT)
                .statusCode())
        .isEqualTo(403);
    assertThat(
            withToken(session("ada"))
                .with("Sec-Fetch-Site", "same-site")
                .post(KEY, PUT)
                .statusCode())
        .isEqualTo(403);
    assertThat(
            new Script(console)
                .as("ada", "of ada")
                .with("Origin", "null")
                .post(KEY, PUT)
                .statusCode())
        .isEqualTo(403);
    assertThat(store.get("forged")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/registry/secrets/shop/db", "/other/secrets/shop/db"})
  void aViewerChangesNothingAndSeesNoSecret(String key) throws Exception {
    long revision =
        store.put(
            key, "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"data\":{\"p\":\"c3dvcmRmaXNo\"}}");
    String secret = "?key=" + key;
    Script viewer = withToken(session("bob"));

    assertThat(viewer.post(KEY, PUT).statusCode()).isEqualTo(403);
    assertThat(viewer.post("/clusters/prod/edit", PUT).statusCode()).isEqualTo(403);
    assertThat(
            viewer
                .post("/api/v1/clusters/prod/actions/compact", Map.of("revision", "2"))
                .statusCode())
        .isEqualTo(403);
    for (String page :
        List.of(
            "key" + secret + "&reveal=true",
            "value" + secret,
            "value" + secret + "&reveal=1",
            "edit" + secret,
            "compare" + secret + "&from=1&reveal=true",
            "actions/delete-key" + secret + "&revision=" + revision)) {
      assertThat(viewer.get("/clusters/prod/" + page).statusCode()).as(page).isEqualTo(403);
    }
    for (String page :
        List.of(
            "key" + secret,
            "key" + secret + "&format=text",
            "key" + secret + "&format=hex",
            "compare" + secret + "&from=1")) {
      assertThat(viewer.json("/clusters/prod/" + page).toString())
          .as(page)
          .contains("<masked>")
          .doesNotContain("c3dv");
    }
    assertThat(session("ada").get("/clusters/prod/value" + secret + "&reveal=true").body())
        .contains("c3dvcmRmaXNo");
    assertThat(stage.audit())
        .anyMatch(entry -> entry.action().equals("reveal") && entry.user().equals("ada"));
  }

  @Test
  void aSessionEndsWithItsLogout() throws Exception {
    HttpResponse<String> login =
        new Script(console).post("/login", Map.of("name", "ada", "password", "of ada"));
    String cookie = login.headers().firstValue("Set-Cookie").orElseThrow();
    assertThat(cookie).contains("HttpOnly", "SameSite=Lax");
    String value = cookie.substring(0, cookie.indexOf(';'));

    withToken(new Script(console).with("Cookie", value)).post("/logout", Map.of());

    assertThat(new Script(console).with("Cookie", value).get("/api/v1/clusters").statusCode())
        .isEqualTo(401);
  }

  @ParameterizedTest
  @CsvSource({
    "/activity,/activity",
    "//example.com,/",
    "https://example.com/clusters,/",
    "/%5Cexample.com,/",
    "/clusters%0D%0AX:%20y,/"
  })
  void aLoginLeadsOnlyToPagesOfTheConsole(String wanted, String reached) throws Exception {
    HttpResponse<String> answer =
        new Script(console)
            .post("/login?next=" + wanted, Map.of("name", "ada", "password", "of ada"));

    assertThat(answer.headers().firstValue("Location")).contains(reached);
  }

  @Test
  void guessingIsStoppedAfterFiveAttempts() throws Exception {
    List<Integer> statuses = new ArrayList<>();
    for (int attempt = 0; attempt < 6; attempt++) {
      statuses.add(
          new Script(console)
              .post("/login", Map.of("name", "eve", "password", "x".repeat(50 * attempt)))
              .statusCode());
    }

    assertThat(statuses).containsExactly(401, 401, 401, 401, 401, 429);
  }

  @Test
  void behindATrustedProxyEachClientHasItsOwnAddress() throws Exception {
    Script guesser = new Script(console).with("X-Forwarded-For", "192.0.2.1").as("ada", "wrong");
    for (int attempt = 0; attempt < 5; attempt++) {
      assertThat(guesser.get("/api/v1/session").statusCode()).isEqualTo(401);
    }
    Script ada = new Script(console).with("X-Forwarded-For", "192.0.2.2").as("ada", "of ada");

    assertThat(guesser.get("/api/v1/session").statusCode()).isEqualTo(429);
    assertThat(ada.post(KEY, Map.of("key", "proxied", "value", "x", "revision", "0")).statusCode())
        .isEqualTo(200);
    assertThat(stage.audit().get(0).address()).isEqualTo("192.0.2.2");
  }

  @Test
  void nothingIsChangedWithoutAnEntryInTheAuditLog(@TempDir Path folder) throws Exception {
    try (Stage own = new Stage(folder)) {
      own.settings(
          "console: {clusters: {prod: {source: {endpoints: %s}}}}", store.connection().endpoints());
      own.console();
      Script script = Script.loggedIn(own.link());
      Files.delete(own.path("audit.jsonl"));
      Files.createDirectory(own.path("audit.jsonl"));

      assertThat(script.post(KEY, PUT).body()).contains("the audit log", "cannot be written");
      assertThat(store.get("forged")).isEmpty();
    }
  }

  @Test
  void aNewCertificateIsServedWithoutARestart(@TempDir Path folder) throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("test", folder);
    Identity first = authority.issueEc("first");
    Identity second = authority.issueRsa("second");
    try (Stage own = new Stage(folder)) {
      own.settings("console: {cert: %s, key: %s}", first.certificate(), first.key());
      own.console();
      URI link = own.link();
      HttpResponse<String> before = trusting(authority, link).get(link.toString());
      Files.copy(second.certificate(), first.certificate(), StandardCopyOption.REPLACE_EXISTING);
      Files.copy(second.key(), first.key(), StandardCopyOption.REPLACE_EXISTING);

      HttpResponse<String> after = trusting(authority, link).get("/healthz");

      assertThat(before.headers().firstValue("Set-Cookie"))
          .get()
          .asString()
          .startsWith("__Host-")
          .contains("Secure");
      assertThat(before.sslSession().orElseThrow().getPeerPrincipal().getName())
          .isEqualTo("CN=first");
      assertThat(after.sslSession().orElseThrow().getPeerPrincipal().getName())
          .isEqualTo("CN=second");
    }
  }

  private static Script trusting(CertificateAuthority authority, URI console) {
    return new Script(
        console,
        HttpClient.newBuilder()
            .sslContext(
                TlsContexts.of(Optional.empty(), new ReloadingTrustManager(authority.caFile()))));
  }
}
