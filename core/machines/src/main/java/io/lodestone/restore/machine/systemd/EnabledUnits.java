package io.lodestone.restore.machine.systemd;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Enables the units that a recovery has started or put back, so that they survive a reboot, and
 * disables them again in an undo. Both may be repeated. Immutable.
 *
 * @param folder gets an empty file for each unit, before that is enabled
 */
@NullMarked
public record EnabledUnits(Machine machine, Installation installation, Path folder) {

  /**
   * Returns what was changed beyond the plan, or is left to do. A unit that was running although it
   * is disabled stays so, since something else may be meant to start it.
   */
  public List<Remark> enable() throws IOException, InterruptedException {
    List<Remark> remarks = new ArrayList<>();
    for (SystemdService service : units()) {
      // systemd calls a unit enabled once its alias is back, although no target wants it yet.
      boolean announced = isScheduled(service);
      if (announced || hasState(service, "disabled")) {
        String subject = service.unit() + " on " + machine.hostName();
        String hint = "to start it after a reboot, run 'systemctl enable " + service.unit() + "'";
        if (service.wanted()) {
          remarks.add(Remark.fact(subject + " is disabled; " + hint));
        } else if (!tryEnable(service)) {
          remarks.add(Remark.undone(subject + " is disabled, and could not be enabled", hint));
        } else if (!announced) {
          remarks.add(
              Remark.fact(
                  subject + " was disabled; it is enabled now, so that it starts after a reboot"));
        }
      }
    }
    return remarks;
  }

  /** Adds a unit to those that {@link #enable} enables, also in a run that is resumed. */
  public void schedule(String unit) throws IOException {
    RootFiles.replace(RootFiles.createDirectories(folder).resolve(unit), "");
  }

  private boolean isScheduled(SystemdService service) {
    return Files.exists(folder.resolve(service.unit()));
  }

  private boolean tryEnable(SystemdService service) throws IOException, InterruptedException {
    schedule(service.unit());
    return new Systemctl(machine).attempt("enable", "--", service.unit()).exitCode() == 0;
  }

  /** Disables only the units that {@link #enable} has enabled. */
  public void undo() throws IOException, InterruptedException {
    for (SystemdService service : units()) {
      if (isScheduled(service) && hasState(service, "enabled")) {
        new Systemctl(machine).disable(service.unit());
      }
    }
  }

  private boolean hasState(SystemdService service, String state)
      throws IOException, InterruptedException {
    return new Systemctl(machine).hasFileState(service.unit(), state);
  }

  private List<SystemdService> units() throws IOException {
    Map<String, SystemdService> units = new LinkedHashMap<>();
    for (Service service : installation.services()) {
      if (service instanceof SystemdService own) {
        units.put(own.unit(), own);
      }
    }
    if (Files.isDirectory(folder)) {
      for (Path scheduled : InPlaceDirectory.content(folder)) {
        String unit = scheduled.getFileName().toString();
        units.put(unit, new SystemdService(unit, Optional.empty(), false));
      }
    }
    return List.copyOf(units.values());
  }
}
