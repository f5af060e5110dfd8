package io.lodestone.cli.careless;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Where {@code init} was run for one cluster.
 *
 * @param port the client port in the settings, whichever cluster has it now
 */
record Machine(String name, Path home, int port, Backup backup) {
  Path settings() {
    return home.resolve("agent.yaml");
  }

  Path keyset() {
    return home.resolve(name + ".keyset.json");
  }

  /** The copy that the operator keeps elsewhere. */
  Path savedKeyset() {
    return home.resolveSibling(name + ".saved.json");
  }

  void saveKeyset() throws IOException {
    Files.copy(keyset(), savedKeyset(), StandardCopyOption.REPLACE_EXISTING);
  }

  /** The option that selects the saved endpoints, login, repository and keyset. */
  String saved() {
    return "--cluster " + name;
  }

  @Override
  public String toString() {
    return name;
  }
}
