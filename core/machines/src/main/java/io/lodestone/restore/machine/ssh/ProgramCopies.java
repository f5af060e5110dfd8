package io.lodestone.restore.machine.ssh;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.os.StablePaths;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The builds that {@link RemoteProgram} has copied to a machine. Each has a folder of its own, and
 * the link {@code /opt/lodestone} leads to the default one. A package or an archive in that place
 * is never touched. Immutable.
 */
@NullMarked
public record ProgramCopies(Machine machine) {
  /** Where the packages install the program. Their class cache is valid only there. */
  static final String HOME = "/opt/lodestone";

  static final String PREFIX = HOME + "-copy-";

  private static final String UNITS = "/etc/systemd/system/";

  /** Returns the default copy, if this process runs from another one. */
  public Optional<Path> outdatedDefault() throws IOException {
    Path link = machine.resolve(HOME);
    if (running().isEmpty() || !Files.isSymbolicLink(link)) {
      return Optional.empty();
    }
    return Optional.of(link.resolveSibling(Files.readSymbolicLink(link)))
        .filter(target -> isCopy(target) && !running().equals(Optional.of(target)));
  }

  /** Returns the copy from which this process runs. */
  public Optional<Path> running() {
    return StablePaths.ownLauncher().map(DurableFiles::parent).filter(this::isCopy);
  }

  private boolean isCopy(Path folder) {
    return folder.toString().startsWith(machine.resolve(PREFIX).toString());
  }

  /** Moves the link in one step. */
  public void makeDefault(Path copy) throws IOException {
    RootFiles.installLink(machine.resolve(HOME), copy.getFileName());
  }

  /** Deletes a copy that is no longer the default, unless a unit runs it by its own path. */
  public void deleteUnlessUsed(Path copy) throws IOException {
    for (String unit : machine.list(UNITS)) {
      if (unit.endsWith(".service")
          && machine.text(UNITS + unit).orElse("").contains(copy + "/lodestone")) {
        return;
      }
    }
    RootFiles.deleteTree(copy);
  }
}
