package io.lodestone.backup.setup;

import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.repository.LogTail;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.SystemdService;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The backup agent as a unit of systemd. It runs as root, since the certificates and files of etcd
 * are only root's to read. Immutable.
 *
 * @param launcher the program {@code lodestone}
 */
public record AgentService(Machine machine, Path launcher, Path settings) {
  public static final String UNIT = "lodestone-agent.service";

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
    if (Files.exists(file()) && !Files.readString(file()).equals(text())) {
      throw new InvalidConfigException(
          "a different " + file() + " already exists", "remove it, or start that one yourself");
    }
  }

  /** Starts the agent now, and with each start of the machine. */
  public void install() throws IOException, InterruptedException {
    requireInstallable();
    DurableFiles.replace(file(), text());
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));
    new SystemdService(UNIT, Optional.empty(), true).enableAndStart(machine);
  }

  /** The file with the unit's variables. */
  public Path environmentFile() {
    return settings.resolveSibling("agent.env");
  }

  /**
   * Waits until an agent has taken over the log that the setup has released. Fails with a hint if
   * none does.
   */
  public void awaitWriting(BackupSetup.Result setup, Duration timeout)
      throws IOException, InterruptedException {
    RepositorySettings stored = setup.settings().repository();
    try (ObjectStore store = stored.open()) {
      Repository repository = Repository.open(store, stored.cipher());
      Stopwatch waited = Stopwatch.createStarted();
      while (repository
          .tail(setup.lineage())
          .flatMap(LogTail::writer)
          .filter(
              writer ->
                  !writer.released() && writer.holder().pid() != ProcessHandle.current().pid())
          .isEmpty()) {
        if (waited.elapsed().compareTo(timeout) >= 0) {
          throw new LodestoneException(
              UNIT + " is installed, but has written nothing within " + timeout.toSeconds() + " s",
              "'journalctl -u "
                  + UNIT
                  + "' says why; add missing variables to "
                  + environmentFile()
                  + ", then restart the unit. The settings and the first backup are in place");
        }
        TimeUnit.MILLISECONDS.sleep(500);
      }
    }
  }

  private Path file() {
    return machine.resolve("/etc/systemd/system/" + UNIT);
  }

  private String text() {
    return String.join(
        "\n",
        "[Unit]",
        "Description=Lodestone backup agent",
        "Wants=network-online.target",
        "After=network-online.target",
        "",
        "[Service]",
        "Type=exec",
        "Environment=" + quoted("JAVA_HOME=" + System.getProperty("java.home")),
        "EnvironmentFile=-" + environmentFile().toString().replace("%", "%%"),
        "ExecStart=" + argument(launcher) + " backup agent --config " + argument(settings),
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

  private static String argument(Path path) {
    return quoted(path.toAbsolutePath().toString().replace("$", "$$"));
  }

  private static String quoted(String word) {
    return "\"" + word.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + "\"";
  }
}
