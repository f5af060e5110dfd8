package io.lodestone.cli.replica;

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

  List<String> endpoints() {
    return List.of(endpoint);
  }
}
