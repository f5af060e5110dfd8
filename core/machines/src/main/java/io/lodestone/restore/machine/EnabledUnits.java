package io.lodestone.restore.machine;

import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Enables the units that a recovery has started, so that they survive a reboot, and disables them
 * again in an undo. Both may be repeated. Immutable.
 *
 * @param folder gets an empty file for each unit, before that is enabled
 */
@NullMarked
public record EnabledUnits(Machine machine, Installation installation, Path folder) {

  /**
   * Returns warnings about what was changed or is left to do. A unit that was running although it
   * is disabled stays so, since something else may be meant to start it.
   */
  public List<String> enable() throws IOException, InterruptedException {
    List<String> warnings = new ArrayList<>();
    for (SystemdService service : units()) {
      if (hasState(service, "disabled")) {
        String subject = service.unit() + " on " + machine.hostName();
        warnings.add(
            !service.wanted() && tryEnable(service)
                ? subject + " was disabled; it is enabled now, so that it starts after a reboot"
                : subject
                    + " is disabled; to start it after a reboot, run 'systemctl enable "
                    + service.unit()
                    + "'");
      }
    }
    return warnings;
  }

  private boolean tryEnable(SystemdService service) throws IOException, InterruptedException {
    DurableFiles.replace(PrivateFiles.createDirectories(folder).resolve(service.unit()), "");
    return new Systemctl(machine).attempt("enable", "--", service.unit()).exitCode() == 0;
  }

  /** Disables only the units that {@link #enable} has enabled. */
  public void undo() throws IOException, InterruptedException {
    for (SystemdService service : units()) {
      if (Files.exists(folder.resolve(service.unit())) && hasState(service, "enabled")) {
        new Systemctl(machine).disable(service.unit());
      }
    }
  }

  private boolean hasState(SystemdService service, String state)
      throws IOException, InterruptedException {
    return new Systemctl(machine).hasFileState(service.unit(), state);
  }

  private List<SystemdService> units() {
    return installation.services().stream()
        .filter(SystemdService.class::isInstance)
        .map(SystemdService.class::cast)
        .toList();
  }
}
