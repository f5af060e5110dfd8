package io.lodestone.bench;

import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.AzuriteServer;
import io.lodestone.testkit.GarageServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** A server for the agent's objects, where the repository is not somewhere else already. */
@NullMarked
record BenchRepository(String repository, Map<String, String> environment, Runnable stop)
    implements AutoCloseable {
  static BenchRepository of(String kind, Path folder) throws IOException, InterruptedException {
    Path own = folder.resolve("objects");
    return switch (kind) {
      case "s3", "minio" -> minio(kind, Files.createDirectories(own));
      case "garage" -> garage(Files.createDirectories(own));
      case "azurite" -> azurite(Files.createDirectories(own));
      default -> new BenchRepository(kind, Map.of(), () -> {});
    };
  }

  private static BenchRepository minio(String client, Path folder)
      throws IOException, InterruptedException {
    S3Server server = S3Server.start(S3Product.MINIO, folder);
    String host = URI.create(server.endpoint()).getAuthority();
    return new BenchRepository(
        client.equals("s3")
            ? "s3://" + server.bucket() + "/bench?endpoint=" + server.endpoint()
            : "minio://" + host + "/" + server.bucket() + "/bench?tls=false",
        keys(server.accessKey(), server.secretKey()),
        server::close);
  }

  private static BenchRepository garage(Path folder) throws IOException, InterruptedException {
    GarageServer server = GarageServer.start(folder);
    return new BenchRepository(
        server.address("bench") + "&conditional-writes=false",
        keys(GarageServer.ACCESS_KEY, GarageServer.SECRET_KEY),
        server::close);
  }

  private static BenchRepository azurite(Path folder) throws IOException, InterruptedException {
    AzuriteServer server = AzuriteServer.start(folder);
    return new BenchRepository(
        server.address("bench"),
        Map.of(
            "AZURE_STORAGE_ACCOUNT",
            AzuriteServer.ACCOUNT,
            "AZURE_STORAGE_KEY",
            AzuriteServer.KEYS.get(0)),
        server::close);
  }

  private static Map<String, String> keys(String access, String secret) {
    return Map.of("AWS_ACCESS_KEY_ID", access, "AWS_SECRET_ACCESS_KEY", secret);
  }

  @Override
  public void close() {
    stop.run();
  }
}
