package io.lodestone.cli.migrate;

import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.journal.Phase;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows a progress bar while the destination of a migration follows the source. Confined to the
 * migration's thread.
 */
final class MigrationProgress implements MigrationListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MigrationProgress.class);

  private final ProgressDisplay bar = ProgressDisplay.of("migrate", " revisions", 1);

  @Override
  public void entered(Phase phase) {
    // The log already shows the phase. The result must not be printed into the bar.
    if (phase == Phase.DONE) {
      close();
    }
  }

  @Override
  public void progress(MigrationStatus status) {
    bar.at(status.destinationRevision(), status.sourceRevision());
  }

  @Override
  public void opened(Duration leaseGrace) {
    LOG.atInfo()
        .addKeyValue("leaseGraceSeconds", leaseGrace.toSeconds())
        .log(
            "the destination accepts writes and clients can switch; keeping their leases"
                + " alive meanwhile");
  }

  @Override
  public void close() {
    bar.close();
  }
}
