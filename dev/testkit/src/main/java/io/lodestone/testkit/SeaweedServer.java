package io.lodestone.testkit;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Runs SeaweedFS with its S3 gateway on free loopback ports, with one user and no bucket. Confined
 * to one thread.
 */
@NullMarked
public final class SeaweedServer implements AutoCloseable {
  private static final String USERS =
      """
      {"identities": [{"name": "owner", "credentials": [{"accessKey": "%s", "secretKey": "%s"}],
        "actions": ["Admin", "Read", "Write", "List"]}]}
      """;

  private final ChildProcess process;
  private final int httpPort;
  private final int httpsPort;
  private final List<Path> sockets;

  private SeaweedServer(ChildProcess process, int httpPort, int httpsPort, List<Path> sockets) {
    this.sockets = sockets;
    this.process = process;
    this.httpPort = httpPort;
    this.httpsPort = httpsPort;
  }

  public static boolean isInstalled() {
    return program().isPresent();
  }

  private static Optional<Path> program() {
    return ProgramFolders.find("seaweedfs", "bin", "weed");
  }

  /** Starts a server, which answers some seconds later. Its log is {@code weed.log}. */
  public static SeaweedServer start(
      Path directory, Identity tls, String accessKey, String secretKey) throws IOException {
    Path program =
        program().orElseThrow(() -> new IOException("there is no SeaweedFS on this machine"));
    Path data = Files.createDirectories(directory.resolve("data"));
    int httpPort = FreePorts.take();
    int httpsPort = FreePorts.take();
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "-logtostderr",
                "server",
                "-dir=" + data,
                "-ip=127.0.0.1",
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=100",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.localSocket=s3.sock",
                "-s3.config="
                    + Files.writeString(
                        directory.resolve("users.json"), USERS.formatted(accessKey, secretKey)),
                "-s3.port=" + httpPort,
                "-s3.port.https=" + httpsPort,
                "-s3.port.iceberg=0",
                "-s3.cert.file=" + tls.certificate(),
                "-s3.key.file=" + tls.key()));
    for (String service : List.of("master", "volume", "filer")) {
      command.add("-" + service + ".port=" + FreePorts.take());
    }
    List<Path> sockets = new ArrayList<>();
    for (String service : List.of("master", "volume", "filer", "s3")) {
      int port = FreePorts.take();
      command.add("-" + service + ".port.grpc=" + port);
      // The server has no option for these paths.
      sockets.add(Path.of("/tmp/seaweedfs-" + service + "-grpc-" + port + ".sock"));
    }
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    return new SeaweedServer(
        ChildProcess.start(builder, directory.resolve("weed.log")), httpPort, httpsPort, sockets);
  }

  /** The gateway's URL for {@code http} or {@code https}. */
  public String endpoint(String scheme) {
    return scheme + "://127.0.0.1:" + (scheme.equals("https") ? httpsPort : httpPort);
  }

  @Override
  public void close() throws IOException {
    process.kill();
    for (Path socket : sockets) {
      Files.deleteIfExists(socket);
    }
  }
}
