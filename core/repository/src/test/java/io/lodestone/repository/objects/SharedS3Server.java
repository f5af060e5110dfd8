package io.lodestone.repository.objects;

import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests one S3 server of a product for the whole run, started by the first that asks and
 * ended with the run. Every test takes a prefix of its own.
 */
public final class SharedS3Server implements ParameterResolver {

  /** The server, and how to reach a fresh place on it. */
  public static final class Running implements AutoCloseable {
    /** Few, so that listings have several pages without many objects. */
    private static final int PAGE_KEYS = 10;

    private final Path directory;
    private final S3Server server;

    private final S3Product product;

    private Running(S3Product product) throws IOException, InterruptedException {
      this.product = product;
      directory = Files.createTempDirectory("s3-server");
      server = S3Server.start(product, directory);
    }

    public S3Server server() {
      return server;
    }

    public ObjectStore freshS3() {
      return s3("test-" + UUID.randomUUID());
    }

    public ObjectStore s3(String prefix) {
      String address = "s3://" + server.bucket() + "/" + prefix + "?endpoint=" + server.endpoint();
      return client(address);
    }

    public ObjectStore freshMinio() {
      String host = server.endpoint().replaceFirst("http://", "");
      String address =
          "minio://" + host + "/" + server.bucket() + "/test-" + UUID.randomUUID() + "?tls=false";
      return client(address);
    }

    private ObjectStore client(String address) {
      return StorageBackends.parse(address).orElseThrow().clients(credentials()).apply(PAGE_KEYS);
    }

    private Optional<ObjectStoreCredentials> credentials() {
      return Optional.of(new ObjectStoreCredentials(server.accessKey(), server.secretKey()));
    }

    @Override
    public String toString() {
      return product.toString();
    }

    @Override
    public void close() throws IOException {
      server.close();
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Running.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return of(S3Product.S3PROXY, context);
  }

  /** The run's server of one product. */
  public static Running of(S3Product product, ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.create(SharedS3Server.class))
        .computeIfAbsent(product, SharedS3Server::start, Running.class);
  }

  private static Running start(S3Product product) {
    try {
      return new Running(product);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while " + product + " started", e);
    }
  }
}
