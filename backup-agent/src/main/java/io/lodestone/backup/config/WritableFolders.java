package io.lodestone.backup.config;

import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks whether the agent can write to the folders that its settings name: the spool directory,
 * and repositories that are folders. Creates none of them. Stateless.
 */
public final class WritableFolders {
  private WritableFolders() {}

  /** Fails with a hint if this process cannot write to one of the folders. */
  public static void require(AgentConfig settings) {
    require("spool-directory", settings.spoolDirectory());
    for (ClusterSettings plan : settings.clusters()) {
      require(plan.name() + ": repository", plan.repository());
      plan.copyTo().ifPresent(place -> require(plan.name() + ": copy-to", place));
    }
  }

  private static void require(String setting, RepositorySettings place) {
    Optional<Path> folder = ObjectStores.folder(place.address());
    folder.ifPresent(path -> require(setting, path));
  }

  private static void require(String setting, Path folder) {
    Path existing = folder.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
      String user = System.getProperty("user.name");
      throw new InvalidConfigException(
          setting
              + " "
              + folder
              + " cannot be written: "
              + existing
              + (Files.isDirectory(existing)
                  ? " is not writable for user " + user
                  : " is not a directory"),
          "create it for the agent's user: install -d -m 700 -o USER " + folder);
    }
  }
}
