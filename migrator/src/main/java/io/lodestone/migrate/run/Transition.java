package io.lodestone.migrate.run;

import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.directory.MigrationRequest;
import java.io.IOException;
import java.util.Optional;

/**
 * The time in which clients can be on either side. Confined to the migration's thread, except for
 * {@link #clients}.
 */
public interface Transition {
  /** Begins to protect and to watch the clients. Writers may be waiting. */
  void begin() throws IOException, InterruptedException;

  /** Fails if clients must not be sent to the destination, although an earlier attempt began to. */
  void requireSourceUnchanged() throws IOException, InterruptedException;

  /**
   * Points what runs on the members' machines at the destination, before the cutover command.
   *
   * @param forced whether to skip a machine that fails
   */
  default void switchMachines(boolean forced) throws IOException, InterruptedException {}

  /** Sets whether all leases are kept alive, since their clients are on their way. */
  void setGrace(boolean inGrace);

  /** Called several times a second while the run waits. */
  void refresh() throws IOException, InterruptedException;

  /** Whether both sides are still being compared. */
  boolean isProving();

  /** Why both sides do not count as equal. */
  Optional<VerificationException> proofFailure();

  /** Begins the comparison again, if it could not be completed. */
  void retryProof();

  /** Who still uses the side that was left. Does not block. */
  RemainingClients clients();

  /** What happens to the remaining clients if the migration ends without them. */
  String adviceOnRemainingClients();

  /**
   * Makes the source the live side again. If this fails, the destination stays in use; if even that
   * fails, the stage is {@code ROLLING_BACK}.
   *
   * @param request {@code ROLLBACK} or {@code MERGE}; or {@code FORCE_FINISH}, to complete the
   *     removal of new members without the machines that fail
   */
  void rollBack(MigrationRequest request) throws IOException, InterruptedException;

  /** Lets the source take writes after {@link #rollBack}. May be repeated. */
  void reopenSource() throws IOException, InterruptedException;

  /**
   * Reopens the destination after a rollback that did not finish.
   *
   * @param forced whether to do so although the source cannot be fenced
   */
  void undoRollback(boolean forced) throws IOException, InterruptedException;

  /** Makes the destination independent of the source's members, which may then be stopped. */
  void detachSource(boolean forced) throws IOException, InterruptedException;

  /** Ends the protection. A client that was cut off notices that before its lease expires. */
  void end(boolean forced) throws IOException, InterruptedException;
}
