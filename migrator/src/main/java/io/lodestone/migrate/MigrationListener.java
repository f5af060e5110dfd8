package io.lodestone.migrate;

import io.lodestone.migrate.journal.Phase;
import java.time.Duration;
import org.slf4j.LoggerFactory;

/**
 * Receives the phases and the progress of a migration. The methods are called on the migration's
 * thread, and must return at once.
 */
public interface MigrationListener {
  /** A listener that does nothing. */
  MigrationListener SILENT =
      new MigrationListener() {
        @Override
        public void entered(Phase phase) {}

        @Override
        public void progress(MigrationStatus status) {}
      };

  /** Reports that {@code phase} begins. */
  void entered(Phase phase);

  /** Reports the progress now and then, while the destination follows the source. */
  void progress(MigrationStatus status);

  /**
   * Reports that the destination takes writes, so that clients may move. The cutover goes on for
   * {@code leaseGrace}, to keep the leases of those that are on their way.
   */
  default void opened(Duration leaseGrace) {}

  /** Reports that a stopped source had authentication on, which a cold migration does not move. */
  default void usersLeftBehind() {
    LoggerFactory.getLogger(MigrationListener.class)
        .atWarn()
        .addKeyValue("hint", "set up users and authentication on the destination, if it has none")
        .log("the source had authentication on, and its users and roles are not moved");
  }

  /** Reports that the migration waits for a person, at most once in each phase. */
  default void paused(Phase phase) {}
}
