package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.console.auth.PasswordLogin;
import io.lodestone.console.config.LoginConfig;
import io.lodestone.console.config.Role;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.server.EmbeddedStore;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.io.IOException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console as a process. The module {@code console} has the tests of its pages. */
@Tag("slow")
final class ConsoleCommandTest {
  private static final Pattern LINK =
      Pattern.compile("http://127\\.0\\.0\\.1:[0-9]+/login\\?token=[0-9a-f]+");
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path folder;
  private final HttpClient http =
      HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
  private URI console;

  private void logIn(ChildProcess process) throws Exception {
    String output =
        await()
            .atMost(PATIENCE)
            .until(process::output, text -> LINK.matcher(text).find() || !process.isAlive());
    console =
        URI.create(
            LINK.matcher(output)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(output))
                .group());
    assertThat(
            http.send(
                    HttpRequest.newBuilder(console).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode())
        .isEqualTo(303);
  }

  private JsonNode get(String path) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(console.resolve("/api/v1" + path)));
  }

  private JsonNode post(String path) throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(console.resolve("/api/v1" + path))
            .header("X-CSRF-Token", get("/session").path("csrfToken").asText())
            .POST(HttpRequest.BodyPublishers.noBody()));
  }

  private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
    return new ObjectMapper()
        .readTree(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
  }

  private ChildProcess start(String log, String options) throws IOException {
    return Cli.start(
        folder.resolve(log),
        Map.of("HOME", folder.toString(), "XDG_STATE_HOME", ""),
        Cli.words("console --listen 127.0.0.1:0 " + options));
  }

  @Test
  void aKilledConsoleLosesNothingAndItsRestoreCommandWorksAsItIsShown() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start()) {
      etcd.etcdctl("put", "old", "1");
      String options =
          "--endpoints "
              + etcd.member(0).endpoint()
              + " --repository file:"
              + folder.resolve("backups");
      Cli.run(Cli.words("backup snapshot " + options)).succeeded();
      try (ChildProcess killed = start("first.log", options)) {
        logIn(killed);
        assertThat(post("/clusters/etcd/key?key=new&value=2&revision=0").path("state").asText())
            .isEqualTo("done");
        killed.kill();
      }

      try (ChildProcess second = start("second.log", options + " --output json")) {
        logIn(second);
        assertThat(get("/activity").path("audit").findValuesAsText("subject"))
            .containsExactly("new", "new");
        assertThat(etcd.etcdctl("get", "new", "--print-value-only")).isEqualTo("2\n");
        String plan =
            "/clusters/etcd/restore?target=etcd&bumpRevision=true&path="
                + folder.resolve("restored");
        String command =
            await()
                .atMost(PATIENCE)
                .until(() -> get(plan), answer -> answer.has("command"))
                .path("command")
                .asText();
        Cli.run(command.replaceFirst("lodestone ", "").split("[ \\\\\n]+")).succeeded();
        assertThat(folder.resolve("restored/m1/member/snap/db")).exists();
      }
    }
  }

  @Test
  void aClusterWithClientCertificatesTellsItsQuotaAndRequests() throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("test", folder);
    Identity both = authority.issueEc("member");
    try (EmbeddedStore store =
            EmbeddedStore.builder()
                .tls()
                .flags(
                    "--cert-file=" + both.certificate(),
                    "--key-file=" + both.key(),
                    "--trusted-ca-file=" + authority.caFile(),
                    "--client-cert-auth",
                    "--quota-backend-bytes=123456789")
                .start();
        ChildProcess process =
            start(
                "console.log",
                "--endpoints "
                    + store.endpoint()
                    + " --cacert "
                    + authority.caFile()
                    + " --cert "
                    + both.certificate()
                    + " --key "
                    + both.key())) {
      logIn(process);

      JsonNode cluster =
          await()
              .atMost(PATIENCE)
              .until(() -> get("/clusters/etcd"), page -> !page.at("/charts/0/samples").isEmpty());

      assertThat(cluster.at("/charts/0/metric").asText()).isEqualTo("requests");
      assertThat(cluster.at("/summary/quotaBytes").asLong()).isEqualTo(123_456_789);
    }
  }

  @Test
  void theDemoHasClustersAReplicaAMigrationAndAnAccident() throws Exception {
    try (ChildProcess demo =
        ChildProcess.start(
            JavaProgram.command(Lodestone.class, List.of("-Xmx512m"), "demo", "--console"),
            Map.of(),
            folder.resolve("demo.log"))) {
      logIn(demo);

      assertThat(get("/clusters").path("clusters").findValuesAsText("name"))
          .containsExactlyInAnyOrder("shop", "staging", "sandbox");
      await()
          .atMost(PATIENCE)
          .until(
              () ->
                  get("/clusters/staging/migration")
                      .at("/migration/phase")
                      .asText()
                      .equals("steady"));
      await()
          .atMost(PATIENCE)
          .until(() -> get("/clusters/shop/replicas").at("/replicas/0/revision").asLong() > 0);
      await()
          .atMost(PATIENCE)
          .until(
              () ->
                  get("/clusters/shop/changes?at=28&prefix=/config/payments/")
                          .path("deleted")
                          .asLong()
                      == 3);
    }
  }

  @Test
  void mistakesAtTheStartAreNamed() throws IOException {
    Path migration = Files.writeString(folder.resolve("migration.yaml"), "to-runing: true");
    Path settings =
        Files.writeString(
            folder.resolve("agent.yaml"),
            "console: {clusters: {a: {source: {endpoints: a}, migration: " + migration + "}}}");
    Path empty =
        Files.writeString(
            folder.resolve("empty.yaml"), "console: {audit-log: " + folder.resolve("audit") + "}");

    assertThat(Cli.run("console", "--config", settings.toString()))
        .matches(run -> run.exitCode() == 2 && run.err().contains("to-runing"));
    assertThat(Cli.run("console", "--config", empty.toString(), "--endpoints", "a"))
        .matches(run -> run.exitCode() == 2 && run.err().contains("cannot be used with --config"));
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(
              Cli.run(
                  "console",
                  "--config",
                  empty.toString(),
                  "--listen",
                  "127.0.0.1:" + taken.getLocalPort()))
          .matches(run -> run.exitCode() == 1 && run.err().contains("cannot listen"));
    }
  }

  @Test
  void aPasswordFromAPipeGivesAHashThatTheSettingsTake() throws Exception {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "printf 'pass word\\r\\n' | \"$@\"", "sh"));
    command.addAll(JavaProgram.command(Lodestone.class, List.of(), "console", "hash-password"));

    String hash = ProgramRunner.run(command).strip();

    PasswordLogin login = new PasswordLogin(Map.of("ada", new LoginConfig.User(hash, Role.VIEWER)));
    assertThat(login.authenticate("ada", "pass word", "here").name()).isEqualTo("ada");
  }
}
