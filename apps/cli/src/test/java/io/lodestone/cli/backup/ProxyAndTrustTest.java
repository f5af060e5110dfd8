package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.cli.Cli;
import io.lodestone.cli.Lodestone;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.AzuriteServer;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.LoginProxy;
import io.lodestone.tls.ReloadingKeyManager;
import io.lodestone.tls.ReloadingTrustManager;
import io.lodestone.tls.TlsContexts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers with a private CA, which only a proxy with a login can reach. Variables name both. */
@NullMarked
@Tag("slow")
final class ProxyAndTrustTest {
  private final Path folder;
  private final CertificateAuthority authority;
  private final Map<String, String> variables =
      new HashMap<>(Map.of("AWS_EC2_METADATA_DISABLED", "true", "AWS_REGION", "us-east-1"));
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Closer servers = Closer.create();
  private volatile String response = "{}";

  ProxyAndTrustTest(@TempDir Path folder) throws Exception {
    this.folder = folder;
    authority = CertificateAuthority.named("private", folder);
  }

  @AfterEach
  void stop() throws IOException {
    servers.close();
  }

  @ParameterizedTest
  @CsvSource({
    "s3://BUCKET/a?endpoint=https://HOST",
    "s3://BUCKET/a?endpoint=http://HOST",
    "minio://HOST/BUCKET/a",
    "minio://HOST/BUCKET/a?tls=false"
  })
  @EnabledIf("io.lodestone.cli.backup.AttackedBucketTest#hasMinio")
  void backsUpToBucket(String address) throws Exception {
    try (S3Server s3 = S3Server.start(S3Product.MINIO, folder.resolve("s3"))) {
      String host = hide(URI.create(s3.endpoint()).getPort(), "AWS_CA_BUNDLE");
      variables.putAll(
          Map.of("AWS_ACCESS_KEY_ID", s3.accessKey(), "AWS_SECRET_ACCESS_KEY", s3.secretKey()));

      assertBacksUpOnlyWithLogin(address.replace("BUCKET", s3.bucket()).replace("HOST", host));
    }
  }

  @Test
  @EnabledIf("io.lodestone.testkit.AzuriteServer#isInstalled")
  void backsUpToAzure() throws Exception {
    try (AzuriteServer azure =
        AzuriteServer.start(Files.createDirectory(folder.resolve("azure")))) {
      String host = hide(URI.create(azure.endpoint()).getPort(), "SSL_CERT_FILE");
      variables.putAll(
          Map.of(
              "AZURE_STORAGE_ACCOUNT",
              AzuriteServer.ACCOUNT,
              "AZURE_STORAGE_KEY",
              AzuriteServer.KEYS.get(0)));

      assertBacksUpOnlyWithLogin(
          azure.address("a").replaceFirst("http://[^/]*", "https://" + host));
    }
  }

  @Test
  @EnabledIf("io.lodestone.cli.backup.AttackedBucketTest#hasMinio")
  void assumesRole() throws Exception {
    try (S3Server s3 = S3Server.start(S3Product.MINIO, folder.resolve("s3"))) {
      String url = "https://" + hide(URI.create(s3.endpoint()).getPort(), "AWS_CA_BUNDLE");
      Path profiles =
          Files.writeString(
              folder.resolve("credentials"),
              """
          [default]
          role_arn = arn:minio:iam:::role/any
          source_profile = base
          [base]
          aws_access_key_id = %s
          aws_secret_access_key = %s
          """
                  .formatted(s3.accessKey(), s3.secretKey()));
      variables.putAll(
          Map.of("AWS_SHARED_CREDENTIALS_FILE", profiles.toString(), "AWS_ENDPOINT_URL_STS", url));

      assertBacksUp("s3://" + s3.bucket() + "/a?endpoint=" + url);
    }
  }

  @Test
  void notifiesWebhook() throws Exception {
    Path url = Files.writeString(folder.resolve("url"), "https://" + hideRecorder() + "/hook");
    String line =
        "backup agent --test-notifications --config "
            + settings(", notify: {webhook-file: " + url + "}", "");

    assertSucceeds(line);

    assertThat(requests).containsExactly("POST /hook");
    assertReportsWrongLogin(line);
  }

  @Test
  void reachesVault() throws Exception {
    variables.put("VAULT_TOKEN", "token");
    String line =
        "backup keygen --file "
            + folder.resolve("keys")
            + " --wrap hcvault://"
            + hideRecorder()
            + "/transit/keys/a";

    assertThat(failureOf(line)).contains("responded to transit/encrypt/a with HTTP 200");
    assertReportsWrongLogin(line);
  }

  @Test
  void reachesKms() throws Exception {
    response = "no JSON";
    variables.putAll(
        Map.of(
            "AWS_ACCESS_KEY_ID",
            "a",
            "AWS_SECRET_ACCESS_KEY",
            "b",
            "AWS_ENDPOINT_URL_KMS",
            "https://" + hideRecorder()));
    variables.remove("HTTP_PROXY");

    String output =
        failureOf(
            "backup keygen --file "
                + folder.resolve("keys")
                + " --wrap aws-kms://arn:aws:kms:us-east-1:123456789012:key/a");

    assertThat(requests).as(output).contains("POST /");
  }

  @Test
  void discoversLoginProvider() throws Exception {
    String issuer = "https://" + hideRecorder();
    response =
        """
        {"issuer": "URL", "authorization_endpoint": "URL/auth", "jwks_uri": "URL/keys", "subject_types_supported": ["public"]}
        """
            .replace("URL", issuer);
    String listen = "127.0.0.1:" + FreePorts.take();
    Path settings =
        settings(
            "",
            "console: {listen: '%s', url: 'http://%s', oidc: {issuer: '%s', client-id: a, operators: sre}}"
                .formatted(listen, listen, issuer));

    try (ChildProcess console = start("console --config " + settings)) {
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () -> {
                var login =
                    (HttpURLConnection)
                        URI.create("http://" + listen + "/login/oidc")
                            .toURL()
                            .openConnection(Proxy.NO_PROXY);
                login.setInstanceFollowRedirects(false);
                assertThat(login.getHeaderField("Location"))
                    .as("%s", console.output())
                    .startsWith(issuer + "/auth?");
              });
    }
  }

  private Path settings(String ofCluster, String more) throws IOException {
    return Files.writeString(
        folder.resolve("agent.yaml"),
        "clusters: {a: {source: {endpoints: ['127.0.0.1:%s']}, repository: %s%s}}\n%s"
            .formatted(FreePorts.take(), folder.resolve("repository"), ofCluster, more));
  }

  /** Hides a server that records each request, and answers with {@link #response}. */
  private String hideRecorder() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(response.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    servers.register(() -> server.stop(0));
    return hide(server.getAddress().getPort(), "SSL_CERT_FILE");
  }

  /** Puts a server behind the proxy, and returns its address there. */
  private String hide(int port, String trustVariable) throws Exception {
    CertificateAuthority.Identity identity = authority.issueForAddress("server", "127.0.0.1");
    LoginProxy proxy =
        new LoginProxy(
            port,
            TlsContexts.of(
                Optional.of(new ReloadingKeyManager(identity.certificate(), identity.key())),
                new ReloadingTrustManager(authority.caFile())));
    servers.register(proxy::close);
    servers.register(() -> assertThat(proxy.sawLoginInTunnel()).isFalse());
    variables.putAll(
        Map.of(
            "HTTPS_PROXY",
            proxy.url(),
            "HTTP_PROXY",
            proxy.url(),
            trustVariable,
            authority.caFile().toString()));
    return proxy.hiddenAddress();
  }

  private void assertBacksUpOnlyWithLogin(String repository) throws Exception {
    assertBacksUp(repository);
    assertReportsWrongLogin("backup list --repository " + repository);
  }

  private void assertBacksUp(String repository) throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start()) {
      assertSucceeds(
          "backup snapshot --no-encryption --endpoints "
              + etcd.endpoints().get(0)
              + " --repository "
              + repository);
    }
  }

  private void assertReportsWrongLogin(String line) throws Exception {
    variables.replaceAll((name, value) -> value.replace("ann:", "ann:hunter2"));
    assertThat(failureOf(line)).contains("USER:PASSWORD@HOST").doesNotContain("hunter2");
  }

  private void assertSucceeds(String line) throws Exception {
    try (ChildProcess command = start(line)) {
      assertThat(command.waitFor(120)).as("%s", command.output()).isZero();
    }
  }

  private String failureOf(String line) throws Exception {
    try (ChildProcess command = start(line)) {
      assertThat(command.waitFor(120)).as("%s", command.output()).isNotZero();
      return command.output();
    }
  }

  /** Without a name server, even faulty code reaches only loopback. */
  private ChildProcess start(String line) throws IOException {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    List<String> options =
        List.of(
            "-Djdk.net.hosts.file=" + hosts, "-Duser.home=" + folder, "-XX:TieredStopAtLevel=1");
    ProcessBuilder builder =
        new ProcessBuilder(JavaProgram.command(Lodestone.class, options, Cli.words(line)));
    builder.environment().clear();
    builder.environment().putAll(variables);
    return ChildProcess.start(builder, Files.createTempFile(folder, "command", ".log"));
  }
}
