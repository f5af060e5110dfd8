package io.lodestone.testkit;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs one node of Garage, an S3 server that ignores the conditions of writes, on free loopback
 * ports and with one bucket. Confined to one thread.
 */
public final class GarageServer implements AutoCloseable {
  public static final String ACCESS_KEY = "GK" + "0123456789ab".repeat(2);
  public static final String SECRET_KEY = "0123456789abcdef".repeat(4);

  private static final String BUCKET = "backups";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long ASK_EVERY_MILLIS = 100;

  private static final String SETTINGS =
      """
      metadata_dir = "%1$s/meta"
      data_dir = "%1$s/data"
      db_engine = "sqlite"
      replication_factor = 1
      rpc_bind_addr = "127.0.0.1:%2$s"
      rpc_public_addr = "127.0.0.1:%2$s"
      rpc_secret = "%3$s"

      [s3_api]
      s3_region = "garage"
      api_bind_addr = "127.0.0.1:%4$s"
      """;

  private final Path directory;
  private final int port;
  private final ChildProcess process;

  private GarageServer(Path directory, int port) throws IOException {
    this.directory = directory;
    this.port = port;
    this.process = run(directory.resolve("garage.log"), "server");
  }

  public static boolean isInstalled() {
    return program().isPresent();
  }

  /** Starts a server; returns when its bucket can be used. Its log is {@code garage.log}. */
  public static GarageServer start(Path directory) throws IOException, InterruptedException {
    int port = FreePorts.take();
    Files.writeString(
        Files.createDirectories(directory).resolve("garage.toml"),
        SETTINGS.formatted(directory.toAbsolutePath(), FreePorts.take(), SECRET_KEY, port));
    GarageServer server = new GarageServer(directory, port);
    boolean up = false;
    try {
      server.setUp();
      up = true;
      return server;
    } finally {
      if (!up) {
        server.close();
      }
    }
  }

  private void setUp() throws IOException, InterruptedException {
    String node = administer("node", "id", "--quiet").strip().split("@", -1)[0];
    administer("layout", "assign", "--zone", "test", "--capacity", "10G", node);
    administer("layout", "apply", "--version", "1");
    administer("bucket", "create", BUCKET);
    administer("key", "import", "--yes", ACCESS_KEY, SECRET_KEY);
    administer("bucket", "allow", "--read", "--write", BUCKET, "--key", ACCESS_KEY);
  }

  /** Repeats a command until it succeeds, since the node may still be starting. */
  private String administer(String... arguments) throws IOException, InterruptedException {
    Path output = directory.resolve("command.log");
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      Files.deleteIfExists(output);
      try (ChildProcess command = run(output, arguments)) {
        if (command.waitFor(TIMEOUT.toSeconds()) == 0) {
          return command.output();
        }
        if (!process.isAlive() || System.nanoTime() > deadline) {
          throw new IOException("Garage did not come up: " + command.output() + process.output());
        }
      }
      TimeUnit.MILLISECONDS.sleep(ASK_EVERY_MILLIS);
    }
  }

  private ChildProcess run(Path output, String... arguments) throws IOException {
    Path program =
        program().orElseThrow(() -> new IOException("there is no Garage on this machine"));
    List<String> command = new ArrayList<>();
    command.addAll(List.of(program.toString(), "-c", directory.resolve("garage.toml").toString()));
    command.addAll(List.of(arguments));
    return ChildProcess.start(command, Map.of("RUST_LOG", "warn"), output);
  }

  private static Optional<Path> program() {
    return ProgramFolders.find("garage", "bin", "garage");
  }

  /** The address of a folder in the bucket, without the choice of ballots. */
  public String address(String folder) {
    return "s3://" + BUCKET + "/" + folder + "?region=garage&endpoint=http://127.0.0.1:" + port;
  }

  public long pid() {
    return process.pid();
  }

  @Override
  public void close() {
    process.kill();
  }
}
