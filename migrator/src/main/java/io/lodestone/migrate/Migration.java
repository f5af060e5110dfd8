package io.lodestone.migrate;

import io.lodestone.api.Consent;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.Operation;
import io.lodestone.api.Outcome;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.RunningJob;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Moves a running cluster to a new one. Move into a cluster that runs and is empty:
 *
 * <pre>{@code
 * Migration.builder("10.0.0.1:2379", "10.0.1.1:2379")
 *     .directory(Path.of("/var/lib/migration"))
 *     .toRunning()
 *     .cutoverWhenSteady()
 *     .build()
 *     .run();
 * }</pre>
 *
 * <p>Follow the source in the background, and choose the moment of the cutover:
 *
 * <pre>{@code
 * Migration migration = Migration.builder(source, destination).toRunning().listener(events).build();
 * try (RunningJob job = migration.start()) {
 *   awaitPhaseSteadyAndMaintenanceWindow();
 *   migration.requestCutover();
 * }
 * }</pre>
 *
 * <p>The migration is a state machine with a journal. If a run is killed in any phase, the next run
 * continues. If a run fails before the cutover, the source accepts writes again.
 *
 * <p>Only one process at a time runs the migration. If another process calls {@link #cutOver} or
 * {@link #abort}, it sends a request to the running one.
 */
public abstract class Migration {

  /** What is left to do after a cutover, which no migration does by itself. */
  public static final String BACKUP_REMINDER =
      "point the backup agent at the destination: an agent on the source will not see"
          + " new writes";

  /**
   * Makes migrations. The packages below this one use its types, so {@link MigrationBuilder} finds
   * their implementation as a service. Not for applications.
   */
  public interface Provider {
    /** Without {@code ownSwitch}, the commands in the options move the clients. */
    Migration create(
        MigrationOptions options, MigrationListener listener, Optional<ClientSwitch> ownSwitch);
  }

  private final Consent consent;

  protected Migration(Consent consent) {
    this.consent = consent;
  }

  /**
   * Begins to describe a migration between clusters that need no login and no TLS settings. Each
   * argument has the client addresses of the members, separated by commas.
   */
  public static MigrationBuilder builder(String source, String destination) {
    return builder(
        ClientOptions.of(source.split(",", -1)), ClientOptions.of(destination.split(",", -1)));
  }

  /** Begins to describe a migration. The destination need not run yet. */
  public static MigrationBuilder builder(ClientOptions source, ClientOptions destination) {
    return new MigrationBuilder(source, destination);
  }

  /** Returns a builder that has these options already. */
  public static MigrationBuilder builder(MigrationOptions options) {
    return new MigrationBuilder(options);
  }

  /** Summarizes the journal, without asking a cluster. Fails if the migration has not begun. */
  public abstract MigrationReport report() throws IOException;

  /** Works out from the two clusters alone which one is live, as when the directory is lost. */
  public abstract LiveSide findLiveSide() throws InterruptedException;

  /** Checks whether the migration can succeed. Changes nothing. */
  public abstract List<PreflightCheck> plan() throws IOException, InterruptedException;

  /**
   * Begins, or continues where the last run ended, until the clients use the destination. Fails
   * with a message for the operator; the source then accepts writes, unless the cutover had begun.
   * From then on, a failed step or a full disk does not end the run.
   *
   * @throws HarmNotAcceptedException unless {@link MigrationBuilder#accept} covers each harm
   * @throws PreflightException if the migration cannot succeed
   * @throws VerificationException if both sides cannot be proved equal
   * @throws UnavailableException if a cluster cannot be reached
   * @throws SourceFencedException if the run has failed, and could not let the source take writes
   *     again
   * @throws AbortedException after {@link #abort}
   * @throws StoppedException after {@link #stop}; another run continues
   * @throws InterruptedException if the thread is interrupted; another run continues
   */
  public void run() throws IOException, InterruptedException {
    perform(MigrationStep.RUN);
  }

  /**
   * Returns a step as an operation, whose plan names the clusters and the harms, and whose outcome
   * has the shortfalls. The other methods run these with the consent of the options.
   */
  public abstract Operation<Plan, MigrationReport> operation(MigrationStep step);

  /** Returns the work that has failed, was skipped, or is not proved. Asks no cluster. */
  public abstract List<Shortfall> shortfalls() throws IOException;

  private void perform(MigrationStep step) throws IOException, InterruptedException {
    Outcome<MigrationReport> outcome = operation(step).run(consent);
    for (Shortfall shortfall : outcome.shortfalls()) {
      LoggerFactory.getLogger(Migration.class)
          .atError()
          .addKeyValue("reason", shortfall.description())
          .addKeyValue("hint", shortfall.hint())
          .log("the migration has left work undone");
    }
  }

  /**
   * Calls {@link #run} on a new thread. Closing the job stops the migration and waits for that; a
   * {@link StoppedException} then is no failure.
   */
  public RunningJob start() {
    return RunningJob.start("migration", this::runUntilStopped, this::stop);
  }

  private void runUntilStopped() throws IOException, InterruptedException {
    try {
      run();
    } catch (StoppedException expected) {
      // The caller has asked for this end, and the journal says where the next run continues.
    }
  }

  /** Makes {@link #run} end soon, so that another run can continue. From any thread. */
  public abstract void stop();

  /**
   * Continues to the cutover: asks the process that runs the migration, or runs it in this process
   * if there is none.
   */
  public void cutOver() throws IOException, InterruptedException {
    perform(MigrationStep.CUT_OVER);
  }

  /** Like {@link #cutOver}, but fails if no other process runs the migration. */
  public void requestCutover() throws IOException, InterruptedException {
    perform(MigrationStep.REQUEST_CUTOVER);
  }

  /**
   * Aborts the migration; when this returns, the source accepts writes. Refused once the cutover
   * has begun.
   */
  public void abort() throws IOException, InterruptedException {
    perform(MigrationStep.ABORT);
  }

  /**
   * Takes a cutover back: when this returns, the source takes writes and the destination does not.
   * With {@link MigrationBuilder#keepRollback}, the destination's changes are repeated on the
   * source; without it, this is refused once the destination has been written to. If no other
   * process runs the migration, this one waits until no client renews a lease at the destination.
   */
  public void rollback() throws IOException, InterruptedException {
    perform(MigrationStep.ROLLBACK);
  }

  /**
   * Like {@link #rollback}, but also works if the source cannot repeat the destination's revisions.
   * The source then gets the destination's changes key by key. Its revision continues above the
   * destination's, and the history below that is marked as compacted.
   *
   * @return a report of the merged changes; empty if no merge was needed
   */
  public Optional<MergeReport> rollbackMerging() throws IOException, InterruptedException {
    perform(MigrationStep.ROLLBACK_MERGING);
    return mergeReport();
  }

  /** Returns what a merging rollback has changed; empty if there was no merge. */
  public abstract Optional<MergeReport> mergeReport() throws IOException;

  /**
   * Ends the migration, and retires the source if the options say how. Refused while clients renew
   * leases or watch keys on the side that was left.
   */
  public void finish() throws IOException, InterruptedException {
    perform(MigrationStep.FINISH);
  }

  /**
   * Like {@link #finish}, although clients remain. Unless the source is retired, they keep trusting
   * leases that then expire.
   */
  public void forceFinish() throws IOException, InterruptedException {
    perform(MigrationStep.FORCE_FINISH);
  }
}
