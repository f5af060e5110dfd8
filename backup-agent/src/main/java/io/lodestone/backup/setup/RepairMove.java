package io.lodestone.backup.setup;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.platform.StartHook;
import io.lodestone.restore.machine.repair.PausedRepair;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Turns a member's automatic repair off and on for a migration. Each change may be repeated.
 * Immutable.
 */
@NullMarked
public record RepairMove(Machine machine, Installation member) {
  public boolean isOn() throws IOException, InterruptedException {
    return Platforms.of(member).supports(Operation.AUTO_REPAIR) && hook().isOn();
  }

  /**
   * Returns the name under which this machine's settings back up the whole cluster. Fails with a
   * hint if they do not.
   *
   * @param members the client URLs of all old and new members
   */
  public String backupName(List<String> members) throws IOException {
    Path settings = settings();
    return findBackup(members)
        .orElseThrow(
            () ->
                new LodestoneException(
                    "automatic repair cannot follow the member, since "
                        + settings
                        + " on "
                        + machine.hostName()
                        + " has no backup of this cluster",
                    "turn automatic repair off there, and set it up again after the migration"));
  }

  private Optional<String> findBackup(List<String> members) throws IOException {
    Path settings = settings();
    if (!Files.exists(settings)) {
      return Optional.empty();
    }
    Optional<InstalledAgent> agent = InstalledAgent.find(machine);
    Map<String, String> variables =
        agent.isPresent() ? ServiceEnvironment.of(agent.get()) : Map.of();
    return AgentSettings.read(settings).clusters().stream()
        .filter(cluster -> ClusterValues.prefix(cluster).isEmpty())
        .filter(cluster -> MemberUrls.of(members).matches(cluster, variables))
        .map(AgentSettings.Cluster::name)
        .findFirst();
  }

  public void turnOn(String backupName) throws IOException, InterruptedException {
    Platforms.of(member).startHook(AgentUnit.of(machine, settings()), member).install(backupName);
    pauseRecord().delete();
  }

  /**
   * Turns the repair off until the migration ends, and leaves a record that {@code status} and the
   * agent report.
   */
  public void pause(List<String> members) throws IOException, InterruptedException {
    if (isOn()) {
      pauseRecord().save(findBackup(members));
      hook().remove();
    }
  }

  public PausedRepair pauseRecord() {
    return new PausedRepair(machine, member.member().name());
  }

  public void turnOff() throws IOException, InterruptedException {
    if (isOn()) {
      hook().remove();
    }
  }

  /** Only installing a hook needs the real launcher. */
  private StartHook hook() throws IOException, InterruptedException {
    return Platforms.of(member)
        .startHook(new AgentUnit(machine, Path.of("lodestone"), settings()), member);
  }

  private Path settings() throws IOException {
    return InstalledAgent.find(machine)
        .map(InstalledAgent::settings)
        .orElse(machine.resolve(AgentUnit.SETTINGS));
  }
}
