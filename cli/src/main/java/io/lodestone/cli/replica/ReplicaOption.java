package io.lodestone.cli.replica;

import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.client.EtcdConnection;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --replica}: the address of the replica that a command asks. */
final class ReplicaOption {
  @Option(
      names = "--replica",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:2389",
      description = "where the replica serves; default: 127.0.0.1:2389")
  private String endpoint = "127.0.0.1:2389";

  /** Connects to the replica, with the TLS settings and the user of its cluster. */
  EtcdConnection connect(ClusterOptions cluster) throws IOException {
    return EtcdConnection.open(cluster.toClientOptions("--replica", List.of(endpoint)));
  }
}
