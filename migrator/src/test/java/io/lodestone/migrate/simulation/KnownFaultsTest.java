package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.testkit.simulation.Seeds;
import io.lodestone.testkit.simulation.Simulation;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows that the simulation can fail. Each case puts a fault back into a copy of the real code,
 * which the seeds of every check must then find.
 */
@Tag("slow")
@Tag("ci")
final class KnownFaultsTest {
  private static final int SEEDS = 1_000;

  @RegisterExtension static final QuietLog QUIET = new QuietLog();

  @TempDir Path folder;

  @Test
  void findsRestartThatCountsAsRetirement() throws Exception {
    assertFinds(
        "two holders",
        new EditedCode(folder)
            .replace(
                "leases/ClientCensus",
                "Math.max(SHORTEST_STOP_MILLIS, ttlMillis)",
                "SHORTEST_STOP_MILLIS"));
  }

  @Test
  void findsLeasesThatDependOnLivingProcess() throws Exception {
    assertFinds(
        "two holders",
        new EditedCode(folder)
            .replace(
                "leases/ActiveLease",
                "return !protect && !checkpointDeleted &&",
                "return !checkpointDeleted &&")
            .replace(
                "leases/ActiveLease",
                "return protect && isVerifiedAs(State.RUNNING) &&",
                "return false &&"));
  }

  @Test
  void findsRollbackThatNeedsRunningProcess() throws Exception {
    assertFinds(
        "a needless merge is advised",
        new EditedCode(folder)
            .replace(
                "cutover/ClusterTransition",
                "Rollback rollback = new Rollback(run, data, guard(), parts().recording());",
                "Rollback rollback = new Rollback(run, data, guard(), parts().recording()"
                    + ".filter(any -> tracker.isAsked(request)));"));
  }

  @Test
  void findsFullDiskThatEndsRun() throws Exception {
    assertFinds(
        "the run has ended after the cutover",
        new EditedCode(folder)
            .replace(
                "run/MigrationStateTracker",
                "log.atDebug().setCause(e).log(\"cannot store the migration's numbers\");",
                "throw new java.io.UncheckedIOException(e);")
            .replace(
                "control/AfterCutover",
                "} catch (IOException | UncheckedIOException e) {",
                "} catch (UncheckedIOException e) { throw e.getCause(); } catch (IOException e) {"));
  }

  @Test
  void findsUndoThatNeedsJournal() throws Exception {
    assertFinds(
        "both sides fenced",
        new EditedCode(folder)
            .replace(
                "rollback/Rollback",
                "      fenceSourceAgain(forced);",
                "      tracker.journal().record(Event.FENCING, Map.of()); fenceSourceAgain(forced);"));
  }

  private static void assertFinds(String violation, EditedCode code) throws Exception {
    Consumer<Simulation> scenario = code.instantiate(MigrationScenario.class);
    OptionalLong seed = Seeds.firstFailing(0, SEEDS, scenario);

    assertThat(seed).as("a seed that fails").isPresent();
    assertThatThrownBy(() -> Seeds.run(seed.orElseThrow(), 1, scenario))
        .hasMessageContaining(violation);
    System.out.println("seed " + seed.orElseThrow() + ": " + violation);
  }
}
