package io.lodestone.restore.machine.units;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.Systemctl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The agent's unit as a machine has it, whether a package, a setup or a person wrote it. Immutable.
 *
 * @param settings the file that the unit reads, which may not exist
 * @param variables those that the unit sets; they may be secret
 */
@NullMarked
public record InstalledAgent(Machine machine, Path settings, Map<String, String> variables) {

  /** Empty if the machine has no such unit. */
  public static Optional<InstalledAgent> find(Machine machine) throws IOException {
    return UnitFile.read(machine, AgentUnit.UNIT)
        .map(unit -> new InstalledAgent(machine, settingsOf(machine, unit), unit.environment()));
  }

  private static Path settingsOf(Machine machine, UnitFile unit) {
    return namedSettings(unit).orElseGet(() -> machine.resolve(AgentUnit.SETTINGS));
  }

  public static Optional<Path> namedSettings(UnitFile unit) {
    return EtcdSettings.flags(unit.command())
        .get("config")
        .or(() -> Optional.ofNullable(unit.environment().get("LODESTONE_CONFIG")))
        .map(Path.of(unit.workingDirectory())::resolve)
        .map(Path::normalize);
  }

  /** Empty unless the unit runs now, with these settings. */
  public static Optional<InstalledAgent> runningWith(Machine machine, Path settings)
      throws IOException, InterruptedException {
    Optional<InstalledAgent> agent =
        find(machine).filter(one -> one.settings().equals(settings.normalize()));
    return agent.isPresent() && agent.get().service().wanted() ? agent : Optional.empty();
  }

  /** Returns whether the agent runs, or starts with the machine. */
  public boolean isInUse() throws IOException, InterruptedException {
    return service().wanted() || new Systemctl(machine).isEnabled(AgentUnit.UNIT);
  }

  /** Returns whether a setup has installed the agent, and it runs only until the next boot. */
  public static boolean runsButIsDisabled(Machine machine)
      throws IOException, InterruptedException {
    Systemctl systemctl = new Systemctl(machine);
    return machine.find(AgentUnit.PATH).isPresent()
        && systemctl.hasFileState(AgentUnit.UNIT, "disabled")
        && systemctl.isActive(AgentUnit.UNIT);
  }

  /** Makes the agent read its settings again, if it runs. */
  public void reload() throws IOException, InterruptedException {
    new Systemctl(machine).run("try-reload-or-restart", "--", AgentUnit.UNIT);
  }

  /**
   * Starts an agent that is enabled and stopped, and returns whether it was. One that is disabled
   * has been moved or retired, or a package has only brought its unit.
   */
  public boolean startIfStopped() throws IOException, InterruptedException {
    SystemdService service = service();
    if (service.wanted() || !new Systemctl(machine).isEnabled(AgentUnit.UNIT)) {
      return false;
    }
    service.start(machine);
    return true;
  }

  public void enableAndStart() throws IOException, InterruptedException {
    service().enableAndStart(machine);
  }

  /** Returns when the agent has flushed its changes, released its lease and ended. */
  public void disableAndStop() throws IOException, InterruptedException {
    new Systemctl(machine).disable(AgentUnit.UNIT);
    service().stop(machine);
  }

  /** Stops the agent and deletes the unit that {@link AgentUnit} wrote. Its drop-ins stay. */
  public void remove() throws IOException, InterruptedException {
    disableAndStop();
    AgentUnit.deleteFiles(machine);
    new Systemctl(machine).reload();
  }

  private SystemdService service() throws IOException, InterruptedException {
    return SystemdService.found(machine, AgentUnit.UNIT, Optional.empty());
  }

  @Override
  public String toString() {
    return AgentUnit.UNIT + " with " + settings;
  }
}
