package io.lodestone.migrate.run;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/**
 * One way to bring the source's data to the destination. The state machine calls the steps in this
 * order, and each continues where an earlier run has ended. Confined to the migration's thread.
 */
public interface TransferMethod extends Closeable {
  /** Checks both sides, and gives the destination its initial data. */
  void seed() throws IOException, InterruptedException;

  /** Returns when the destination is close behind the source. */
  void catchUp() throws IOException, InterruptedException;

  /** Keeps the destination up to date until the cutover is requested. */
  void followUntilCutover() throws IOException, InterruptedException;

  /** Does all that writers need not wait for. Returns the rest; nothing if they need not stop. */
  Optional<FencedSteps> prepareCutover() throws IOException, InterruptedException;

  /** The steps from the cutover on. A run that begins after it calls none of the steps above. */
  Transition transition();

  /** Undoes what was done to the source before the cutover, apart from the fence. */
  void abort() throws IOException, InterruptedException;
}
