package io.lodestone.repository.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A profile of IAM Identity Center. One server on loopback imitates its portal and the bucket. */
final class SingleSignOnTest {
  private static final String PROFILE =
      """
      [profile laptop]
      sso_session = work
      sso_account_id = 111122223333
      sso_role_name = Backups
      region = us-east-1
      [sso-session work]
      sso_region = us-east-1
      sso_start_url = http://127.0.0.1/start
      """;

  /** 'aws sso login' names the token's file by the SHA-1 of the session's name. */
  private static final String TOKEN_FILE =
      ".aws/sso/cache/e274eeff768c6396088ec6eb091f4bf4d47ab1e0.json";

  private static final byte[] ROLE =
      """
      {"roleCredentials": {"accessKeyId": "OFTHEROLE", "secretAccessKey": "secret",
                           "sessionToken": "token", "expiration": 4102444800000}}
      """
          .getBytes(UTF_8);

  @TempDir Path home;
  private HttpServer server;
  private final List<String> signatures = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    if (exchange.getRequestURI().getPath().equals("/federation/credentials")) {
      exchange.sendResponseHeaders(200, ROLE.length);
      exchange.getResponseBody().write(ROLE);
    } else {
      signatures.add(exchange.getRequestHeaders().getFirst("Authorization"));
      exchange.sendResponseHeaders(204, -1);
    }
    exchange.close();
  }

  @Test
  void aSessionGivesTheCredentialsOfItsRole() throws Exception {
    Files.createDirectories(home.resolve(TOKEN_FILE).getParent());
    Files.writeString(
        home.resolve(TOKEN_FILE),
        "{\"accessToken\": \"session\", \"expiresAt\": \"2100-01-01T00:00:00Z\"}");

    assertThat(deleteAnObject(PROFILE)).contains("deleted");
    assertThat(signatures).singleElement().asString().contains("Credential=OFTHEROLE/");
  }

  @Test
  void withoutASessionTheHintSaysHowToLogIn() throws Exception {
    assertThat(deleteAnObject(PROFILE)).contains("aws sso login --profile laptop");
  }

  @Test
  void understandsProfileOfAwsLogin() throws Exception {
    String profile =
        "[profile laptop]\nregion = us-east-1\nlogin_session = arn:aws:iam::111122223333:user/ann\n";

    assertThat(deleteAnObject(profile))
        .contains("aws login --profile laptop")
        .doesNotContain("class path");
  }

  /** Returns the output of a program that has the profile and no other credentials. */
  private String deleteAnObject(String profile) throws Exception {
    String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    Map<String, String> environment =
        Map.of(
            "HOME",
            home.toString(),
            "AWS_CONFIG_FILE",
            Files.writeString(home.resolve("config"), profile).toString(),
            "AWS_SHARED_CREDENTIALS_FILE",
            home.resolve("credentials").toString(),
            "AWS_PROFILE",
            "laptop",
            "AWS_ENDPOINT_URL",
            endpoint,
            "AWS_EC2_METADATA_DISABLED",
            "true");
    List<String> command =
        JavaProgram.command(
            Deleter.class, List.of(), "s3://bucket?region=us-east-1&endpoint=" + endpoint);
    try (ChildProcess deleter = ChildProcess.start(command, environment, home.resolve("log"))) {
      assertThat(deleter.waitFor(60)).as(deleter.output()).isZero();
      return deleter.output();
    }
  }

  static final class Deleter {
    public static void main(String[] arguments) throws IOException {
      try (ObjectStore store = ObjectStores.open(arguments[0])) {
        store.delete("name");
        System.out.println("deleted");
      } catch (LodestoneException e) {
        System.out.println(e.getMessage() + ": " + e.hint() + "\n" + e.getCause());
      }
    }
  }
}
