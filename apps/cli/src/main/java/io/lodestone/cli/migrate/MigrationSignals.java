package io.lodestone.cli.migrate;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Shutdown;
import io.lodestone.cli.process.StandardOutput;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.journal.MigrationState;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a migration to the signals of its process. SIGTERM and SIGINT stop it. SIGHUP stops it
 * only until the source is fenced: from then on clients depend on the process, and a closed
 * terminal must not end it. Thread-safe.
 */
@NullMarked
final class MigrationSignals {
  private static final Logger LOG = LoggerFactory.getLogger(MigrationSignals.class);

  private final Migration migration;
  private final AtomicBoolean hungUp = new AtomicBoolean();

  private MigrationSignals(Migration migration) {
    this.migration = migration;
  }

  static MigrationSignals listen(Shutdown shutdown, Migration migration) {
    MigrationSignals signals = new MigrationSignals(migration);
    shutdown.onStop(migration::stop);
    shutdown.outliveHangupIf(signals::goesOnAfterHangup);
    return signals;
  }

  /** Prints the command's result. A terminal that is gone does not make the command fail. */
  void print(OutputOption output, Report result) {
    try {
      output.print(result);
    } catch (StandardOutput.Failure e) {
      if (!hungUp.get()) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the terminal is gone; 'lodestone migrate status' shows the result");
    }
  }

  private boolean goesOnAfterHangup() {
    if (!isNeeded()) {
      return false;
    }
    // A closed terminal sends the signal twice: once through the shell, and once by itself.
    if (!hungUp.getAndSet(true)) {
      LOG.atWarn()
          .addKeyValue("pid", ProcessHandle.current().pid())
          .log("going on after SIGHUP, because the cutover has begun; SIGTERM stops this process");
    }
    return true;
  }

  private boolean isNeeded() {
    try {
      MigrationState state = migration.report().state();
      return state.fenced() || state.opened();
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("the migration has no journal to go on with");
      return false;
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot read the journal, so the source may be fenced");
      return true;
    }
  }
}
