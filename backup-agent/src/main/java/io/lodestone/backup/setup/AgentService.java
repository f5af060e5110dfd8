package io.lodestone.backup.setup;

import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.backup.config.SettingsWriter;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.machine.find.AgentInstaller;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.root.FileOwners;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Starts the agent of a {@link BackupSetup} as a service. Immutable. */
public record AgentService(AgentUnit unit) {
  static final Duration START_TIMEOUT = Duration.ofSeconds(90);

  /**
   * Waits until an agent has taken over the log that the setup has released. Fails with a hint if
   * none does.
   */
  public void awaitWriting(BackupSetup.Result setup, Duration timeout)
      throws IOException, InterruptedException {
    awaitWritingAfter(Instant.MIN, setup, timeout);
  }

  private void awaitWritingAfter(Instant time, BackupSetup.Result setup, Duration timeout)
      throws IOException, InterruptedException {
    RepositorySettings stored = setup.settings().repository();
    try (ObjectStore store = stored.open()) {
      Repository repository = Repository.open(store, stored.cipher());
      Stopwatch waited = Stopwatch.createStarted();
      while (LogTail.read(repository.log(setup.lineage()))
          .filter(tail -> tail.at().isAfter(time))
          .flatMap(LogTail::writer)
          .filter(
              writer ->
                  !writer.released() && writer.holder().pid() != ProcessHandle.current().pid())
          .isEmpty()) {
        if (waited.elapsed().compareTo(timeout) >= 0) {
          throw new LodestoneException(
              AgentUnit.UNIT
                  + " is installed, but has written nothing within "
                  + timeout.toSeconds()
                  + " s",
              "'journalctl -u "
                  + AgentUnit.UNIT
                  + "' says why; add missing variables to "
                  + unit.environmentFile()
                  + ", then restart the unit, and repeat this command. The settings and the first backup are in place");
        }
        TimeUnit.MILLISECONDS.sleep(500);
      }
    }
  }

  /**
   * Installs the unit, and waits until it writes. May be repeated.
   *
   * @param hasNewVariables whether a unit that runs already must be restarted to get them
   */
  void start(BackupSetup.Result setup, boolean hasNewVariables, Consumer<String> steps)
      throws IOException, InterruptedException {
    boolean existed = Files.exists(unit.machine().resolve(AgentUnit.PATH));
    // An agent that was killed still counts as the writer, so only a new entry shows that it works.
    Instant since = existed ? Instant.now() : Instant.MIN;
    Optional<InstalledAgent> running = InstalledAgent.runningWith(unit.machine(), unit.settings());
    if (running.isPresent()) {
      refresh(running.get(), setup, hasNewVariables);
    } else if (existed && hasNewVariables) {
      new SystemdService(AgentUnit.UNIT, Optional.empty(), true).stop(unit.machine());
    }
    new AgentInstaller(unit).install();
    awaitWritingAfter(since, setup, START_TIMEOUT);
    steps.accept("started " + AgentUnit.UNIT + ", which now writes the backup");
  }

  /**
   * Makes a running agent take up a cluster, and waits until it writes. Its unit stays as it is.
   * May be repeated.
   */
  void reload(
      InstalledAgent running,
      BackupSetup.Result setup,
      boolean hasNewVariables,
      Consumer<String> steps)
      throws IOException, InterruptedException {
    Instant since = Instant.now();
    refresh(running, setup, hasNewVariables);
    awaitWritingAfter(since, setup, START_TIMEOUT);
    steps.accept("reloaded " + AgentUnit.UNIT + ", which now writes the backup");
  }

  /**
   * A reload does not interrupt the other clusters, but it changes neither variables nor
   * capabilities.
   */
  private void refresh(InstalledAgent running, BackupSetup.Result setup, boolean hasNewVariables)
      throws IOException, InterruptedException {
    Optional<String> user = UnitFile.read(unit.machine(), AgentUnit.UNIT).flatMap(UnitFile::user);
    if (user.isPresent()) {
      giveSecretsTo(user.get(), setup.settings().name());
    }
    if (new AgentInstaller(unit).allowObservation() || hasNewVariables) {
      SystemdService.restartIfActive(unit.machine(), AgentUnit.UNIT);
    } else {
      running.reload();
    }
  }

  private void giveSecretsTo(String user, String cluster) throws IOException {
    String own = SettingsDraft.secretFile(unit.settings(), cluster, "").toString();
    for (String path : SettingsWriter.of(unit.settings()).namedFiles(cluster)) {
      if (path.startsWith(own)) {
        FileOwners.setOwner(Path.of(path), user, Optional.empty());
      }
    }
  }
}
