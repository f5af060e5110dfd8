package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.tls.ReloadingSecret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An open store signs each request with the credentials that its files have at that moment. */
final class RotatedCredentialsTest {
  @TempDir Path folder;
  private HttpServer server;

  /** The access key and the session token of each request. */
  private final List<String> signers = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          Headers headers = exchange.getRequestHeaders();
          String key =
              headers.getFirst("Authorization").replaceFirst(".*Credential=(\\w+)/.*", "$1");
          signers.add(key + " " + headers.getFirst("X-Amz-Security-Token"));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private String address(String kind) {
    String host = "127.0.0.1:" + server.getAddress().getPort();
    return kind.equals("s3")
        ? "s3://bucket?region=us-east-1&endpoint=http://" + host
        : "minio://" + host + "/bucket?region=us-east-1&tls=false";
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void keysAndSessionTokenInFilesOfTheirOwn(String kind) throws IOException {
    Path access = Files.writeString(folder.resolve("access"), "old");
    Path token = Files.writeString(folder.resolve("token"), "old-token");
    ObjectStoreCredentials keys =
        new ObjectStoreCredentials(
            ReloadingSecret.inFile(access),
            ReloadingSecret.fixed("secret"),
            Optional.of(ReloadingSecret.inFile(token)));
    try (ObjectStore store = ObjectStores.open(address(kind), keys)) {
      store.delete("name");
      Files.writeString(access, "newer");
      Files.writeString(token, "newer-token");
      store.delete("name");
    }

    assertThat(signers).containsExactly("old old-token", "newer newer-token");
  }

  @Test
  void aProfileInTheCredentialsFileOfAws() throws Exception {
    Path file = Files.writeString(folder.resolve("credentials"), profile("old"));
    Map<String, String> environment =
        Map.of(
            "AWS_SHARED_CREDENTIALS_FILE", file.toString(),
            "AWS_CONFIG_FILE", folder.resolve("config").toString(),
            "AWS_EC2_METADATA_DISABLED", "true");
    List<String> command =
        JavaProgram.command(Rotator.class, List.of(), address("s3"), file.toString());
    try (ChildProcess rotator = ChildProcess.start(command, environment, folder.resolve("log"))) {
      assertThat(rotator.waitFor(60)).as(rotator.output()).isZero();
    }

    assertThat(signers).containsExactly("old old-token", "newer newer-token");
  }

  private static String profile(String key) {
    return String.join(
        "\n",
        "[default]",
        "aws_access_key_id = " + key,
        "aws_secret_access_key = secret",
        "aws_session_token = " + key + "-token");
  }

  static final class Rotator {
    public static void main(String[] arguments) throws IOException {
      try (ObjectStore store = ObjectStores.open(arguments[0])) {
        store.delete("name");
        Files.writeString(Path.of(arguments[1]), profile("newer"));
        store.delete("name");
      }
    }
  }
}
