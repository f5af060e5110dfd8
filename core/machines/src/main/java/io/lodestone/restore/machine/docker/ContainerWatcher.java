package io.lodestone.restore.machine.docker;

import com.google.common.io.Resources;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.os.StablePaths;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.StartHook;
import io.lodestone.restore.machine.systemd.RepairUnit;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Automatic repair for a container. Docker runs nothing before a start, so a unit beside the engine
 * runs the script {@code watch-container}, which checks the data when etcd fails. Nothing waits for
 * that unit's result. Immutable.
 */
public record ContainerWatcher(AgentUnit agent, Installation installation) implements StartHook {
  private static final String ENGINE = "docker.service";
  public static final String SCRIPT = "watch-container";

  public static String unitOf(String container) {
    return "lodestone-repair-docker-" + container + ".service";
  }

  /** Returns the file below {@link UnitFile#FOLDER} that turns the repair on. */
  public static String dropIn(String container) {
    return ENGINE + ".d/lodestone-repair-" + container + ".conf";
  }

  private static String scriptOf(String container) {
    return unitOf(container) + ".d/" + SCRIPT;
  }

  /**
   * Returns the file that tells the script to start the container if the repair that stopped it
   * dies.
   */
  static String restartFile(String container) {
    return Path.of(InstallationRecord.FOLDER).resolveSibling("restart-" + container).toString();
  }

  /** Returns the names of the containers for which the repair is on. */
  public static List<String> watchedOn(Machine machine) throws IOException {
    String folder = UnitFile.FOLDER + ENGINE + ".d/";
    return machine.list(folder).stream()
        .flatMap(file -> containerOf(folder + file).stream())
        .toList();
  }

  /** Returns the container whose repair this file turns on, if it does. */
  public static Optional<String> containerOf(String path) {
    return Optional.of(Pattern.compile(UnitFile.FOLDER + dropIn("(.+)")).matcher(path))
        .filter(Matcher::matches)
        .map(name -> name.group(1));
  }

  /** Whether an installed unit runs, and guards the directory that the member uses now. */
  public static boolean isWatching(Machine machine, UnitFile unit, Installation member)
      throws IOException, InterruptedException {
    return walDirectory(member).equals(unit.environment().get("WAL_DIR"))
        && new Systemctl(machine).property(unit.name(), "ActiveState").equals("active");
  }

  private static String walDirectory(Installation member) {
    return member.walDirectory().orElse(member.dataDirectory() + "/member/wal");
  }

  private String container() {
    return installation.member().name();
  }

  @Override
  public String name() {
    return unitOf(container());
  }

  @Override
  public String occasion() {
    return "whenever etcd fails in its container";
  }

  @Override
  public void requireInstallable() throws IOException, InterruptedException {
    if (!Files.isWritable(agent.machine().resolve(UnitFile.FOLDER))
        || !new Systemctl(agent.machine()).isActive(ENGINE)) {
      throw new InvalidConfigException(
          "automatic repair of a container needs root, and Docker as " + ENGINE + " under systemd",
          "run this as root, or add the repair to the compose file, as docs/guides/docker.md shows");
    }
  }

  @Override
  public boolean isOn() throws IOException {
    return watchedOn(agent.machine()).contains(container());
  }

  @Override
  public void install(String cluster) throws IOException, InterruptedException {
    Machine machine = agent.machine();
    RepairUnit.write(
        machine,
        scriptOf(container()),
        Resources.toString(
            Resources.getResource(ContainerWatcher.class, SCRIPT), StandardCharsets.UTF_8));
    RepairUnit.write(machine, name(), unitText(cluster));
    String container = container();
    RepairUnit.write(
        machine,
        dropIn(container),
        "# To turn automatic repair off, stop the unit below, and delete it and this file.\n[Unit]\nWants="
            + unitOf(container)
            + "\n");
    Systemctl systemctl = new Systemctl(machine);
    systemctl.reload();
    systemctl.run("restart", "--", unitOf(container));
  }

  @Override
  public void remove() throws IOException, InterruptedException {
    remove(agent.machine(), container());
  }

  static void remove(Machine machine, String container) throws IOException, InterruptedException {
    List<Path> files =
        Stream.of(dropIn(container), scriptOf(container), unitOf(container))
            .map(file -> machine.resolve(UnitFile.FOLDER + file))
            .filter(Files::exists)
            .toList();
    if (!files.isEmpty()) {
      new Systemctl(machine).stop(unitOf(container));
      for (Path file : files) {
        RootFiles.deleteIfExists(file);
      }
      new Systemctl(machine).reload();
    }
  }

  private String unitText(String cluster) throws IOException {
    String script =
        "/bin/bash " + AgentUnit.argument(Path.of(UnitFile.FOLDER, scriptOf(container())));
    return String.join(
        "\n",
        "[Unit]",
        "Description=Lodestone check and repair of the data of container " + container(),
        RepairUnit.MEMBER_OPTION + "=" + container(),
        "ConditionPathExists=" + UnitFile.FOLDER + dropIn(container()),
        "Before=" + ENGINE,
        "PartOf=" + ENGINE,
        "StartLimitIntervalSec=0",
        "",
        "[Service]",
        variable("JAVA_HOME", StablePaths.javaHome()),
        variable("CONTAINER", container()),
        variable("DATA_DIR", installation.dataDirectory()),
        variable("WAL_DIR", walDirectory(installation)),
        variable("DATA_OWNER", installation.user().orElse("0")),
        variable("RESTART_FILE", restartFile(container())),
        "EnvironmentFile=-" + agent.environmentFile().toString().replace("%", "%%"),
        "ExecStartPre=-" + script,
        "ExecStart=" + script + " " + RepairUnit.checkCommand(agent, container(), cluster),
        "# The script has to be faster than a container that starts. The check runs at the usual priority.",
        "Nice=-10",
        "Restart=always",
        "RestartSec=2",
        "OOMPolicy=continue",
        "NoNewPrivileges=true",
        "");
  }

  private static String variable(String name, Object value) {
    return "Environment=" + AgentUnit.quoted(name + "=" + value);
  }
}
