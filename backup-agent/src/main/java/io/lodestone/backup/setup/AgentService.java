package io.lodestone.backup.setup;

import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.repository.LogTail;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.restore.machine.AgentUnit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
              AgentUnit.UNIT
                  + " is installed, but has written nothing within "
                  + timeout.toSeconds()
                  + " s",
              "'journalctl -u "
                  + AgentUnit.UNIT
                  + "' says why; add missing variables to "
                  + unit.environmentFile()
                  + ", then restart the unit. The settings and the first backup are in place");
        }
        TimeUnit.MILLISECONDS.sleep(500);
      }
    }
  }

  /**
   * Installs the unit with the variables that it needs from {@code environment}, and waits until it
   * writes.
   */
  public void start(
      BackupSetup.Result setup, Map<String, String> environment, Consumer<String> steps)
      throws IOException, InterruptedException {
    List<String> saved =
        ServiceEnvironment.save(unit.environmentFile(), environment, setup.keyset());
    if (!saved.isEmpty()) {
      steps.accept("saved " + String.join(", ", saved) + " in " + unit.environmentFile());
    }
    unit.install();
    awaitWriting(setup, START_TIMEOUT);
    steps.accept("started " + AgentUnit.UNIT + ", which now writes the backup");
  }
}
