package io.lodestone.restore.machine.repair;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A machine's record that a migration has turned the automatic repair of a member off. See
 * docs/formats/recovery-journal.md. Immutable.
 */
@NullMarked
public record PausedRepair(Machine machine, String member) {
  private static final String FOLDER =
      Path.of(InstallationRecord.FOLDER).resolveSibling("paused-repairs").toString();

  public static List<PausedRepair> on(Machine machine) throws IOException {
    return machine.list(FOLDER).stream()
        .filter(name -> !name.startsWith("."))
        .map(name -> new PausedRepair(machine, name))
        .toList();
  }

  public String path() {
    return FOLDER + "/" + member;
  }

  /** Returns the member's cluster in the agent's settings, if it was known. */
  public Optional<String> cluster() throws IOException {
    return machine.text(path()).map(String::strip).filter(name -> !name.isEmpty());
  }

  /** When this returns, the record is on disk. */
  public void save(Optional<String> cluster) throws IOException {
    RootFiles.createOpenDirectories(machine.resolve("/var/lib"));
    RootFiles.createDirectories(machine.resolve(FOLDER));
    RootFiles.write(machine.resolve(path()), cluster.orElse("") + "\n", RootFiles.PRIVATE);
  }

  public void delete() throws IOException {
    if (machine.find(path()).isPresent()) {
      RootFiles.deleteDurably(machine.resolve(path()));
    }
  }
}
