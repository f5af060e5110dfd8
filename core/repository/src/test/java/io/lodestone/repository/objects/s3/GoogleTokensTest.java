package io.lodestone.repository.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.settings.HttpProxy;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.LoginProxy;
import io.lodestone.tls.ReloadingKeyManager;
import io.lodestone.tls.ReloadingTrustManager;
import io.lodestone.tls.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Google's token service and metadata server are stand-ins on loopback. */
final class GoogleTokensTest {
  private static final String GOOGLE = "s3://backups?endpoint=https://storage.googleapis.com";

  @TempDir Path folder;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private ImitatedService bucket;
  private volatile int status = 200;
  private volatile long lifetimeSeconds = 3600;

  @BeforeEach
  void start() throws IOException {
    bucket = new ImitatedService(S3Dialect.GCS);
    bucket.requireToken("token-1");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() throws Exception {
    server.stop(0);
    bucket.close();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.add(
          String.join(
              " ",
              exchange.getRequestURI().getPath(),
              exchange.getRequestHeaders().getFirst("Metadata-Flavor"),
              new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
      String body =
          status == 200
              ? "{\"access_token\": \"token-%s\", \"expires_in\": %s}"
                  .formatted(requests.size(), lifetimeSeconds)
              : "{\"error\": \"invalid_grant\", \"error_description\": \"Invalid JWT Signature.\"}";
      exchange.sendResponseHeaders(status, body.length());
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private String standIn() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private static Optional<GoogleTokens> tokens(String address, Map<String, String> variables) {
    return GoogleTokens.of(BucketAddress.ofS3(address), variables);
  }

  private ObjectStore open(Map<String, String> variables) {
    String address = bucket.address() + "&dialect=gcs";
    return new S3ObjectStore(
        BucketAddress.ofS3(address), Optional.empty(), 10, tokens(address, variables));
  }

  private static void write(ObjectStore store) throws IOException {
    store.overwrite("part", ByteString.copyFromUtf8("value"));
  }

  private Map<String, String> keyFile(String type, KeyPair keys) throws IOException {
    return keyFile(type, keys, "http://" + standIn());
  }

  private Map<String, String> keyFile(String type, KeyPair keys, String tokenServer)
      throws IOException {
    String pem =
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(keys.getPrivate().getEncoded()));
    Path file = folder.resolve("key.json");
    JsonMappers.plain()
        .writeValue(
            file.toFile(),
            Map.of(
                "type",
                type,
                "client_email",
                "backup@example.com",
                "private_key",
                pem,
                "token_uri",
                tokenServer + "/token",
                "client_id",
                "1",
                "private_key_id",
                "2"));
    return Map.of(GoogleTokens.KEY_VARIABLE, file.toString());
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    return generator.generateKeyPair();
  }

  @Test
  void logsInWithKeyOfServiceAccount() throws Exception {
    KeyPair keys = newKeys();
    try (ObjectStore store = open(keyFile("service_account", keys))) {
      write(store);
      write(store);
    }

    assertThat(requests)
        .singleElement()
        .asString()
        .startsWith("/token ")
        .contains("jwt-bearer&assertion=");
    String[] parts = requests.get(0).replaceFirst(".*assertion=", "").split("\\.", -1);
    Signature rsa = Signature.getInstance("SHA256withRSA");
    rsa.initVerify(keys.getPublic());
    rsa.update((parts[0] + "." + parts[1]).getBytes(UTF_8));
    assertThat(rsa.verify(Base64.getUrlDecoder().decode(parts[2]))).isTrue();
    JsonNode claims = JsonMappers.plain().readTree(Base64.getUrlDecoder().decode(parts[1]));
    assertThat(claims.path("iss").asText()).isEqualTo("backup@example.com");
    assertThat(claims.path("scope").asText()).endsWith("/devstorage.read_write");
    assertThat(claims.path("exp").asLong() - claims.path("iat").asLong()).isEqualTo(3600);
  }

  @Test
  void asksThroughProxyWithLoginAndPrivateAuthority() throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("private", folder);
    CertificateAuthority.Identity identity = authority.issueEc("token-server");
    SSLContext tls =
        TlsContexts.of(
            Optional.of(new ReloadingKeyManager(identity.certificate(), identity.key())),
            ReloadingTrustManager.ofPlatform());
    try (LoginProxy proxy = new LoginProxy(server.getAddress().getPort(), tls)) {
      Map<String, String> variables =
          new HashMap<>(keyFile("service_account", newKeys(), "https://" + proxy.hiddenAddress()));
      variables.putAll(Map.of("https_proxy", proxy.url(), "no_proxy", ""));
      variables.put("SSL_CERT_FILE", authority.caFile().toString());
      // The JDK reads the property once.
      List<String> command =
          JavaProgram.command(
              PrintToken.class, List.of("-D" + HttpProxy.DISABLED_TUNNEL_LOGINS + "="));
      try (ChildProcess asking = ChildProcess.start(command, variables, folder.resolve("log"))) {
        assertThat(asking.waitFor(60)).as(asking.output()).isZero();
        assertThat(asking.output()).contains("token-1");
      }
      assertThat(proxy.sawLoginInTunnel()).isFalse();
    }
  }

  static final class PrintToken {
    public static void main(String[] arguments) {
      String address = "s3://backups?endpoint=http://127.0.0.1:1&dialect=gcs";
      System.out.println(tokens(address, System.getenv()).orElseThrow().token());
    }
  }

  @Test
  void quotesNothingOfDamagedKeyFile() throws Exception {
    for (String text :
        List.of("", "secret", "[\"secret\"]", "{\"type\": secret", "{\"type\": 1}")) {
      Path file = Files.writeString(folder.resolve("key.json"), text);

      assertThat(failureWith(Map.of(GoogleTokens.KEY_VARIABLE, file.toString())))
          .contains("not the key of a service account")
          .doesNotContain("secret");
    }
  }

  @Test
  void logsInWithIdentityFromNamedMetadataServer() throws Exception {
    try (ObjectStore store =
        open(
            Map.of(
                GoogleTokens.METADATA_VARIABLE, standIn(), "AWS_EC2_METADATA_DISABLED", "true"))) {
      write(store);
    }

    assertThat(requests)
        .containsExactly("/computeMetadata/v1/instance/service-accounts/default/token Google ");
  }

  @Test
  void replacesTokenBeforeItExpires() {
    GoogleTokens tokens =
        tokens(bucket.address() + "&dialect=gcs", Map.of(GoogleTokens.METADATA_VARIABLE, standIn()))
            .orElseThrow();
    lifetimeSeconds = 60;
    assertThat(tokens.token()).isEqualTo("token-1");
    lifetimeSeconds = 3600;

    assertThat(List.of(tokens.token(), tokens.token())).containsOnly("token-2");
  }

  @Test
  void explainsUnusableLogins() throws Exception {
    KeyPair keys = newKeys();
    status = 400;

    assertThat(failureWith(keyFile("service_account", keys)))
        .contains("refuses the key", "Invalid JWT Signature");
    assertThat(failureWith(keyFile("authorized_user", keys)))
        .contains("not the key of a service account");
    assertThat(failureWith(Map.of())).contains(GoogleTokens.KEY_VARIABLE);
    assertThat(failureWith(Map.of(GoogleTokens.METADATA_VARIABLE, standIn())))
        .contains(GoogleTokens.KEY_VARIABLE);
  }

  @Test
  void namesMissingAccessScope() throws Exception {
    bucket.deny("Provided scope(s) are not authorized");

    assertThat(failureWith(Map.of(GoogleTokens.METADATA_VARIABLE, standIn())))
        .contains("Provided scope(s) are not authorized", "storage-rw")
        .doesNotContain("roles/", "sse");
  }

  @Test
  void namesMissingRole() throws Exception {
    bucket.deny("Permission &apos;storage.objects.create&apos; denied");

    assertThat(failureWith(Map.of(GoogleTokens.METADATA_VARIABLE, standIn())))
        .contains("Permission 'storage.objects.create' denied", "roles/storage.objectUser")
        .doesNotContain("sse", "keys");
  }

  private String failureWith(Map<String, String> variables) throws IOException {
    try (ObjectStore store = open(variables)) {
      LodestoneException failure =
          catchThrowableOfType(LodestoneException.class, () -> write(store));
      return failure.getMessage() + "; " + failure.hint();
    }
  }

  /** Asks for no token, so nothing is contacted. */
  @Test
  void hasNoSourceIfMetadataIsDisabledOrBucketIsElsewhere() {
    Map<String, String> named = Map.of(GoogleTokens.METADATA_VARIABLE, standIn());

    assertThat(
            tokens(GOOGLE, Map.of("AWS_EC2_METADATA_DISABLED", "true")).orElseThrow().hasSource())
        .isFalse();
    assertThat(tokens(bucket.address() + "&dialect=gcs", Map.of()).orElseThrow().hasSource())
        .isFalse();
    assertThat(tokens(GOOGLE, named).orElseThrow().hasSource()).isTrue();
    assertThat(
            tokens("s3://backups?endpoint=https://googleapis.com.example.com&dialect=gcs", named))
        .isEmpty();
    assertThat(tokens(bucket.address(), named)).isEmpty();
  }

  @Test
  void givesServiceTheKeyFile() {
    Map<String, String> shell = Map.of(GoogleTokens.KEY_VARIABLE, "/etc/key.json");

    assertThat(new AwsServiceLogin(shell, folder).find().variables()).isEqualTo(shell);
  }
}
