package io.lodestone.migrate.run;

import io.lodestone.migrate.MigrationRequest;
import io.lodestone.migrate.RemainingClients;
import java.io.IOException;

/**
 * The time in which clients can be on either side. Confined to the migration's thread, except for
 * {@link #clients}.
 */
public interface Transition {
  /** Begins to protect and to watch the clients. Writers may be waiting. */
  void begin() throws IOException, InterruptedException;

  /** Called several times a second once the clients were switched. */
  void refreshStatus() throws IOException, InterruptedException;

  /** Leaves the leases to their clients, and completes the proof. */
  void endGrace() throws IOException, InterruptedException;

  /** Who still uses the side that was left. Does not block. */
  RemainingClients clients();

  /**
   * Takes the cutover back, switches the clients, and records the outcome. If this fails before the
   * outcome is recorded, the destination stays in use.
   *
   * @param request {@code ROLLBACK} or {@code MERGE}
   */
  void rollBack(MigrationRequest request) throws IOException, InterruptedException;

  /** Makes the destination independent of the source's members, which may then be stopped. */
  void detachSource() throws IOException, InterruptedException;

  /** Ends the protection. A client that was cut off notices that before its lease expires. */
  void end() throws IOException, InterruptedException;
}
