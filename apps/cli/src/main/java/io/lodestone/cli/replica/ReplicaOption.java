package io.lodestone.cli.replica;

import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.EtcdConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --replica}: the address of the replica that a command asks. */
final class ReplicaOption {
  @Option(
      names = "--replica",
      paramLabel = "HOST:PORT",
      description = "where the replica serves; default: http://127.0.0.1:2389")
  private String endpoint = "http://127.0.0.1:2389";

  @Option(
      names = "--replica-cacert",
      paramLabel = "FILE",
      description = "the replica's CA; default: --cacert")
  private Optional<Path> caFile = Optional.empty();

  @Option(
      names = "--replica-cert",
      paramLabel = "FILE",
      description = "the client certificate for the replica; default: --cert")
  private Optional<Path> certificateFile = Optional.empty();

  @Option(
      names = "--replica-key",
      paramLabel = "FILE",
      description = "its private key; default: --key")
  private Optional<Path> keyFile = Optional.empty();

  /** Connects to the replica, with the TLS settings and the user of its cluster. */
  EtcdConnection connect(ClusterOptions cluster) throws IOException {
    return EtcdConnection.open(
        cluster
            .choice()
            .toClientOptions(
                "--replica",
                List.of(endpoint),
                ClusterAccess.Tls.of(caFile, certificateFile, keyFile)));
  }
}
