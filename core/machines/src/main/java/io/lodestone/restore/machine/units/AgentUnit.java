package io.lodestone.restore.machine.units;

import com.google.common.io.Resources;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.os.StablePaths;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The backup agent as a unit of systemd. It runs as root, since the certificates and files of etcd
 * are only root's to read. A drop-in, which the packages' unit shares, sandboxes it. Immutable.
 *
 * @param launcher the program {@code lodestone}
 */
public record AgentUnit(Machine machine, Path launcher, Path settings) {
  /** The default path of the agent's settings. */
  public static final String SETTINGS = "/etc/lodestone/agent.yaml";

  /** The name of the file with the unit's variables, beside the settings. */
  public static final String ENVIRONMENT = "agent.env";

  public static final String UNIT = "lodestone-agent.service";
  public static final String PATH = "/etc/systemd/system/" + UNIT;

  private static final String SANDBOX = "10-sandbox.conf";
  private static final String OBSERVATION = PATH + ".d/20-observe-etcd.conf";
  private static final String PACKAGED_SANDBOX =
      "/usr/lib/systemd/system/" + UNIT + ".d/" + SANDBOX;

  /** Describes a unit that runs this program. Fails with a hint if no launcher has started it. */
  public static AgentUnit of(Machine machine, Path settings) {
    return new AgentUnit(
        machine,
        StablePaths.ownLauncher()
            .orElseThrow(
                () ->
                    new InvalidConfigException(
                        "the agent's unit needs the launcher script", "run this as 'lodestone'")),
        settings);
  }

  /** Fails with a hint if the unit could not be installed, or if another one is in its place. */
  public void requireInstallable() throws IOException {
    if (!Files.isDirectory(machine.resolve("/run/systemd/system"))) {
      throw new InvalidConfigException(
          "systemd is not running on this machine",
          "start the agent with this machine's service manager");
    }
    if (!Files.isWritable(DurableFiles.parent(file()))) {
      throw new InvalidConfigException("only root can install a service", "run this as root");
    }
    if (Files.exists(file()) && !isOwn(Files.readString(file()))) {
      throw new InvalidConfigException(
          "a different " + file() + " already exists", "remove it, or start that one yourself");
    }
  }

  /** Writes the unit and its sandbox, and starts it. {@code AgentInstaller} calls this. */
  public void writeAndStart() throws IOException, InterruptedException {
    requireInstallable();
    installSandbox();
    if (!machine.text(PATH).equals(Optional.of(text()))) {
      writeReadable(file(), text());
    }
    new SystemdService(UNIT, Optional.empty(), true).enableAndStart(machine);
  }

  /**
   * Keeps a drop-in that the user may have edited, and does not hide one that a package updates.
   */
  private void installSandbox() throws IOException {
    Path folder = machine.resolve(PATH + ".d");
    if (Files.exists(folder.resolve(SANDBOX)) || Files.exists(machine.resolve(PACKAGED_SANDBOX))) {
      return;
    }
    writeReadable(folder.resolve(SANDBOX), sandboxText());
  }

  /**
   * Lets the agent read a wrapped etcd's variables, and returns whether that is new. Repeats the
   * sandbox's capabilities, since this one would be the only one without the sandbox.
   */
  public boolean writeObservationDropIn() throws IOException {
    boolean existed = machine.find(OBSERVATION).isPresent();
    writeReadable(
        machine.resolve(OBSERVATION),
        sandboxText()
            .lines()
            .filter(line -> line.startsWith("CapabilityBoundingSet="))
            .collect(
                Collectors.joining(
                    "\n",
                    "# A wrapper starts etcd, so the agent reads etcd's variables from /proc.\n[Service]\n",
                    "\nCapabilityBoundingSet=CAP_SYS_PTRACE\n")));
    return !existed;
  }

  private static String sandboxText() throws IOException {
    return Resources.toString(
        Resources.getResource(AgentUnit.class, SANDBOX), StandardCharsets.UTF_8);
  }

  /** Whether an installation writes this drop-in. */
  public static boolean isOwnDropIn(String path) {
    return path.equals(OBSERVATION) || path.equals(PATH + ".d/" + SANDBOX);
  }

  /** Deletes the unit, and its sandbox unless the user has edited that. */
  static void deleteFiles(Machine machine) throws IOException {
    String sandbox = PATH + ".d/" + SANDBOX;
    if (machine.text(sandbox).equals(Optional.of(sandboxText()))) {
      RootFiles.deleteIfExists(machine.resolve(sandbox));
    }
    RootFiles.deleteIfExists(machine.resolve(OBSERVATION));
    RootFiles.deleteIfExists(machine.resolve(PATH));
  }

  private static void writeReadable(Path file, String text) throws IOException {
    RootFiles.write(file, text, RootFiles.PUBLIC);
  }

  /** The file with the unit's variables. */
  public Path environmentFile() {
    return settings.resolveSibling(ENVIRONMENT);
  }

  /** Returns whether the machine neither runs an agent nor is set up to. */
  public static boolean isMissingOn(Machine machine) throws IOException {
    return machine.find(PATH).isEmpty()
        && machine.find("/etc/systemd/system/multi-user.target.wants/" + UNIT).isEmpty()
        && !machine.runsBackupAgent();
  }

  private Path file() {
    return machine.resolve(PATH);
  }

  /** Whether a setup has written the unit, but for another installation of Lodestone. */
  public boolean runsOtherProgram() throws IOException {
    String installed = machine.text(PATH).orElse("");
    return isOwn(installed) && !installed.contains(stableLauncher());
  }

  /** Also accepts a unit that names another Java, or another installation of Lodestone. */
  private boolean isOwn(String installed) throws IOException {
    String paths = "(?m)^Environment=\"JAVA_HOME=.*|^ExecStart=\"[^\"]*\"";
    return installed.replaceAll(paths, "").equals(text().replaceAll(paths, ""));
  }

  /** Returns the launcher as a word of a unit's command. */
  public String stableLauncher() throws IOException {
    return argument(StablePaths.launcher(machine, launcher));
  }

  private String text() throws IOException {
    return String.join(
        "\n",
        "[Unit]",
        "Description=Lodestone backup agent",
        "Wants=network-online.target",
        "After=network-online.target",
        "",
        "[Service]",
        "Type=exec",
        "Environment=" + quoted("JAVA_HOME=" + StablePaths.javaHome()),
        "EnvironmentFile=-" + environmentFile().toString().replace("%", "%%"),
        "ExecStart=" + stableLauncher() + " backup agent --config " + argument(settings),
        "ExecReload=/bin/sh -c 'kill -HUP $MAINPID'",
        "NoNewPrivileges=true",
        "Restart=always",
        "RestartSec=2",
        "TimeoutStopSec=60",
        "",
        "[Install]",
        "WantedBy=multi-user.target",
        "");
  }

  public static String argument(Path path) {
    return quoted(path.toAbsolutePath().toString().replace("$", "$$"));
  }

  public static String quoted(String word) {
    return "\"" + word.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + "\"";
  }
}
