package io.lodestone.repository.objects;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LodestoneException;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.testkit.OwnThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A proxy on loopback that answers every request with 403, before a store that is down. */
@Tag("slow")
final class ProxyRefusalTest {
  @TempDir Path folder;
  private final String store = "127.0.0.1:" + FreePorts.take();
  private final AtomicInteger requests = new AtomicInteger();
  private volatile String furtherHeaders = "";
  private ServerSocket proxy;
  private CompletableFuture<Void> serving;

  @BeforeEach
  void start() throws IOException {
    proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    serving = OwnThread.run(this::refuseUntilClosed);
  }

  @AfterEach
  void stop() throws IOException {
    proxy.close();
    serving.join();
  }

  private void refuseUntilClosed() {
    while (!proxy.isClosed()) {
      try (Socket client = proxy.accept()) {
        BufferedReader in =
            new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
        if (in.lines().anyMatch(String::isEmpty)) {
          requests.incrementAndGet();
          String answer =
              "HTTP/1.1 403 Forbidden\r\n%sConnection: close\r\nContent-Length: 0\r\n\r\n";
          client.getOutputStream().write(answer.formatted(furtherHeaders).getBytes(US_ASCII));
        }
      } catch (IOException e) {
        if (!proxy.isClosed()) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  @Test
  void blamesProxyWithEachClient() throws Exception {
    List<String> failures =
        failures(
            Map.of(),
            "s3://bucket?endpoint=https://" + store,
            "s3://bucket?endpoint=http://" + store,
            "minio://" + store + "/bucket",
            "minio://" + store + "/bucket?tls=false",
            "azure://container?endpoint=https://" + store + "/account",
            "azure://container?endpoint=http://" + store + "/account");

    assertThat(failures)
        .hasSize(12)
        .allSatisfy(
            failure -> assertThat(failure).contains("403", "NO_PROXY").doesNotContain("key"));
  }

  @Test
  void blamesKeysForRefusalThatProxyPassesOn() throws Exception {
    furtherHeaders = "x-amz-request-id: 1\r\n";

    assertThat(failures(Map.of(), "s3://bucket?endpoint=http://" + store))
        .hasSize(2)
        .allSatisfy(failure -> assertThat(failure).contains("check the keys"));
  }

  @Test
  void bypassesProxyForNetwork() throws Exception {
    List<String> failures =
        failures(
            Map.of("no_proxy", ".svc,127.0.0.0/8", "AWS_ENDPOINT_URL_S3", "https://" + store),
            "s3://bucket?endpoint=https://" + store,
            "s3://bucket?region=us-east-1&path-style=true",
            "minio://" + store + "/bucket");

    assertThat(failures).hasSize(6).allMatch(failure -> failure.contains("does not answer"));
    assertThat(requests).hasValue(0);
  }

  private List<String> failures(Map<String, String> variables, String... addresses)
      throws Exception {
    String url = "http://127.0.0.1:" + proxy.getLocalPort();
    Map<String, String> environment =
        new HashMap<>(Map.of("https_proxy", url, "http_proxy", url, "no_proxy", ""));
    environment.putAll(variables);
    List<String> command = JavaProgram.command(Asking.class, List.of(), addresses);
    try (ChildProcess asking = ChildProcess.start(command, environment, folder.resolve("log"))) {
      assertThat(asking.waitFor(180)).as(asking.output()).isZero();
      return asking.output().lines().filter(line -> line.startsWith("failed: ")).toList();
    }
  }

  /** Sends one request whose answer has no body, and one whose answer may have one. */
  static final class Asking {
    public static void main(String[] addresses) throws Exception {
      for (String address : addresses) {
        try (ObjectStore store =
            ObjectStores.open(address, new ObjectStoreCredentials("account", "a2V5"))) {
          report(() -> store.size("name"));
          report(() -> store.list("", "").hasNext());
        }
      }
    }

    private static void report(Callable<?> request) throws Exception {
      try {
        System.out.println("answered: " + request.call());
      } catch (LodestoneException e) {
        System.out.println("failed: " + e.getMessage() + "; " + e.hint());
      }
    }
  }
}
