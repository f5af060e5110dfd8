package io.lodestone.restore.machine.systemd;

import com.google.common.io.Resources;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.os.StablePaths;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.StartHook;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Makes systemd run {@code recover --if-needed} before each start of etcd. The command has a unit
 * of its own, which etcd's {@code ExecStartPre} waits for. So etcd gets none of the backup's
 * variables, and its user, limits and timeout do not apply to a repair. Immutable.
 *
 * @param agent has the program and the settings to use
 */
public record RepairUnit(AgentUnit agent, String etcdUnit) implements StartHook {
  /** Holds what a repair remembers until the next boot. */
  public static final String RUNTIME_DIRECTORY = "/run/lodestone-repair/";

  public static final String GUARD = "start-guard";

  /** Names the member in a repair's unit, so that a lost drop-in is noticed. systemd ignores it. */
  public static final String MEMBER_OPTION = "X-LodestoneMember";

  @Override
  public void requireInstallable() throws IOException, InterruptedException {
    Installation found = SystemdPlatform.memberOf(agent.machine(), etcdUnit).installation();
    if (!Files.isWritable(agent.machine().resolve(UnitFile.FOLDER))) {
      throw new InvalidConfigException("only root can change " + etcdUnit, "run this as root");
    }
    if (agent.machine().find(found.dataDirectory() + "/member").isEmpty()) {
      throw new InvalidConfigException(
          etcdUnit + " has no data in " + found.dataDirectory(),
          "start it first; a unit that sees other paths than this machine does cannot be repaired");
    }
  }

  public static boolean wasSkipped(Machine machine, String etcdUnit) {
    return machine.find(RUNTIME_DIRECTORY + etcdUnit + ".unchecked").isPresent();
  }

  public static void requireLastCheckRan(Machine machine, String etcdUnit) {
    if (wasSkipped(machine, etcdUnit)) {
      String unit =
          machine.find(UnitFile.FOLDER + nameFor(etcdUnit)).isPresent()
              ? nameFor(etcdUnit)
              : etcdUnit;
      throw new LodestoneException(
          "the last check of " + etcdUnit + " could not run",
          "see 'journalctl -u "
              + unit
              + "', fix the cause, and run 'systemctl restart "
              + unit
              + "'");
    }
  }

  @Override
  public boolean isOn() {
    return agent.machine().find(UnitFile.FOLDER + etcdUnit + UnitFile.REPAIR_DROP_IN).isPresent();
  }

  @Override
  public void remove() throws IOException, InterruptedException {
    for (String file : List.of(etcdUnit + UnitFile.REPAIR_DROP_IN, name(), guardName())) {
      RootFiles.deleteIfExists(agent.machine().resolve(UnitFile.FOLDER + file));
    }
    RootFiles.deleteIfExists(agent.machine().resolve(RUNTIME_DIRECTORY + etcdUnit + ".unchecked"));
    new Systemctl(agent.machine()).reload();
  }

  @Override
  public String name() {
    return nameFor(etcdUnit);
  }

  public static String nameFor(String etcdUnit) {
    return "lodestone-repair-" + etcdUnit.replace('@', '-');
  }

  /**
   * Does not restart etcd. Runs the check once, which tests the unit and records the data's volume.
   */
  @Override
  public void install(String cluster) throws IOException, InterruptedException {
    write(
        guardName(),
        Resources.toString(Resources.getResource(RepairUnit.class, GUARD), StandardCharsets.UTF_8));
    write(name(), unitText(cluster));
    Systemctl systemctl = new Systemctl(agent.machine());
    systemctl.reload();
    systemctl.run("start", "--", name());
    requireLastCheckRan(agent.machine(), etcdUnit);
    boolean always = systemctl.property(etcdUnit, "Restart").equals("always");
    write(
        etcdUnit + UnitFile.REPAIR_DROP_IN,
        dropInText(always ? "always" : "on-failure") + optionalWorkingDirectoryText());
    systemctl.reload();
  }

  /** The unit has its own copy of the guard, which still works when the program is gone. */
  private String guardName() {
    return name() + ".d/" + GUARD;
  }

  private String unitText(String cluster) throws IOException {
    return String.join(
        "\n",
        "[Unit]",
        "Description=Lodestone check and repair of the data of " + etcdUnit,
        MEMBER_OPTION + "=" + etcdUnit,
        "ConditionPathExists=" + UnitFile.FOLDER + guardName(),
        "StartLimitIntervalSec=0",
        "",
        "[Service]",
        "Type=oneshot",
        "Environment=" + AgentUnit.quoted("JAVA_HOME=" + StablePaths.javaHome()),
        "EnvironmentFile=-" + agent.environmentFile().toString().replace("%", "%%"),
        "ExecStart=/bin/bash "
            + AgentUnit.argument(Path.of(UnitFile.FOLDER, guardName()))
            + " "
            + checkCommand(agent, etcdUnit, cluster),
        "OOMPolicy=continue",
        "NoNewPrivileges=true",
        "");
  }

  public static String checkCommand(AgentUnit agent, String member, String cluster)
      throws IOException {
    return agent.stableLauncher()
        + " recover --if-needed --installation "
        + AgentUnit.quoted(member)
        + " --config "
        + AgentUnit.argument(agent.settings())
        + " --cluster "
        + AgentUnit.quoted(cluster);
  }

  private String dropInText(String restart) {
    return String.join(
        "\n",
        "# To turn automatic repair off, delete this file and " + UnitFile.FOLDER + name() + ",",
        "# and run 'systemctl daemon-reload'.",
        "[Unit]",
        "StartLimitIntervalSec=0",
        "",
        "[Service]",
        "# Exit code 5 means that the unit is not installed, as on a machine that was just replaced.",
        "ExecStartPre=+/bin/sh -c 'systemctl start " + name() + " || [ $$? = 5 ]'",
        "# A rejoined member is ready only when it has the leader's data.",
        "TimeoutStartSec=30min",
        "Restart=" + restart,
        "RestartSec=5",
        "");
  }

  /**
   * systemd starts no command of a unit whose working directory is missing, not even the check. If
   * that directory is lost with the data, it is made optional, and a repair creates it. A relative
   * data directory is left alone, since this copy of the setting would hide a later change of it.
   */
  private String optionalWorkingDirectoryText() throws IOException, InterruptedException {
    Optional<Path> data =
        SystemdPlatform.memberOf(agent.machine(), etcdUnit)
            .settings()
            .get("data-dir")
            .map(Path::of)
            .filter(Path::isAbsolute);
    return UnitFile.ownWorkingDirectory(agent.machine(), etcdUnit)
        .filter(folder -> data.isPresent() && data.get().startsWith(folder))
        .map(
            folder ->
                "# The check must also run if this directory is gone.\nWorkingDirectory=-"
                    + folder.replace("%", "%%")
                    + "\n")
        .orElse("");
  }

  private void write(String name, String text) throws IOException {
    write(agent.machine(), name, text);
  }

  public static void write(Machine machine, String name, String text) throws IOException {
    RootFiles.write(machine.resolve(UnitFile.FOLDER + name), text, RootFiles.PUBLIC);
  }
}
