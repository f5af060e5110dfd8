package io.lodestone.backup.setup;

import io.lodestone.revisions.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A new text for an agent's settings, which lies beside them until it has been tried. Closing it
 * drops a text that was not published.
 */
@NullMarked
record SettingsEdit(Path file, Path untried) implements Closeable {
  /** Follows a link, which may belong to a configuration management. */
  static SettingsEdit of(Path settings, String text) throws IOException {
    Path file = Files.exists(settings) ? settings.toRealPath() : settings;
    Path untried = file.resolveSibling(file.getFileName() + ".untried");
    DurableFiles.replace(untried, text, BackupSetup.OWNER_ONLY);
    return new SettingsEdit(file, untried);
  }

  /** Creates or replaces one of the agent's files in one step. */
  static void write(Path file, String text) throws IOException {
    try (SettingsEdit edit = of(file, text)) {
      if (Files.exists(file)) {
        edit.replace();
      } else {
        edit.create();
      }
    }
  }

  /** Fails if there are settings already. */
  void create() throws IOException {
    DurableFiles.publish(untried, file);
  }

  /** Keeps the file's owner and mode, since the agent may run as another user. */
  void replace() throws IOException {
    for (String attribute : List.of("posix:owner", "posix:group", "posix:permissions")) {
      Files.setAttribute(untried, attribute, Files.getAttribute(file, attribute));
    }
    Files.move(untried, file, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(DurableFiles.parent(file));
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(untried);
  }
}
