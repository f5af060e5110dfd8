package io.lodestone.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Runs Azurite, Microsoft's emulator of Azure Blob Storage, on a free loopback port, with one
 * account and one container. It checks signatures. Confined to one thread.
 */
public final class AzuriteServer implements AutoCloseable {
  public static final String ACCOUNT = "lodestone";

  /** The two keys of the account. */
  public static final List<String> KEYS =
      List.of(base64("the first key"), base64("the second key"));

  private static final String CONTAINER = "backups";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long ASK_EVERY_MILLIS = 200;

  private final int port;
  private final ChildProcess process;

  private AzuriteServer(int port, ChildProcess process) {
    this.port = port;
    this.process = process;
  }

  public static boolean isInstalled() {
    return program().isPresent();
  }

  /** Starts a server; returns when its container exists. Its log is {@code azurite.log}. */
  public static AzuriteServer start(Path directory) throws IOException, InterruptedException {
    int port = FreePorts.take();
    List<String> command =
        List.of(
            program()
                .orElseThrow(() -> new IOException("there is no Azurite on this machine"))
                .toString(),
            "--silent",
            "--disableTelemetry",
            "--blobHost",
            "127.0.0.1",
            "--blobPort",
            Integer.toString(port),
            "--location",
            Files.createDirectories(directory).toString());
    Map<String, String> accounts =
        Map.of("AZURITE_ACCOUNTS", ACCOUNT + ":" + String.join(":", KEYS));
    AzuriteServer server =
        new AzuriteServer(
            port, ChildProcess.start(command, accounts, directory.resolve("azurite.log")));
    boolean up = false;
    try {
      server.createContainer();
      up = true;
      return server;
    } finally {
      if (!up) {
        server.close();
      }
    }
  }

  private void createContainer() throws IOException, InterruptedException {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    URI container =
        URI.create(endpoint() + "/" + CONTAINER + "?restype=container&" + signature("cw"));
    HttpRequest request =
        HttpRequest.newBuilder(container)
            .PUT(HttpRequest.BodyPublishers.noBody())
            .timeout(TIMEOUT)
            .build();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!process.output().contains("successfully listens")) {
      if (!process.isAlive() || System.nanoTime() > deadline) {
        throw new IOException("Azurite did not come up: " + process.output());
      }
      TimeUnit.MILLISECONDS.sleep(ASK_EVERY_MILLIS);
    }
    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 201) {
      throw new IOException("Azurite has made no container: " + response.body());
    }
  }

  /** A shared access signature for the account, with permissions such as {@code rl}. */
  public static String signature(String permissions) {
    String version = "2019-12-12";
    String expiry = "2099-01-01T00:00:00Z";
    String signed =
        String.join("\n", ACCOUNT, permissions, "b", "co", "", expiry, "", "", version, "");
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(Base64.getDecoder().decode(KEYS.get(0)), "HmacSHA256"));
      String proof = Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
      return "sv=%s&ss=b&srt=co&sp=%s&se=%s&sig=%s"
          .formatted(
              version,
              permissions,
              URLEncoder.encode(expiry, UTF_8),
              URLEncoder.encode(proof, UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has HmacSHA256", e);
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static Optional<Path> program() {
    return ProgramFolders.find("azurite", "node_modules/.bin", "azurite-blob");
  }

  /** The URL of the account. */
  public String endpoint() {
    return "http://127.0.0.1:" + port + "/" + ACCOUNT;
  }

  /** The address of a folder in the container. */
  public String address(String folder) {
    return "azure://" + CONTAINER + "/" + folder + "?endpoint=" + endpoint();
  }

  @Override
  public void close() {
    process.kill();
  }
}
