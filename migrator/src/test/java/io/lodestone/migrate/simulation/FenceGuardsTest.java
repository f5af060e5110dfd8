package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.fence.Fence;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.simulation.Operator.Command;
import io.lodestone.migrate.simulation.Operator.Invocation;
import io.lodestone.migrate.simulation.ScriptedMigration.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fences that stop only the clients, as kine needs one, and interrupts while a fence changes. */
@NullMarked
final class FenceGuardsTest {
  @RegisterExtension static final QuietLog QUIET = new QuietLog();
  @RegisterExtension final ScriptedMigration move = new ScriptedMigration();

  private final List<String> changes = new ArrayList<>();
  private Runnable afterRaising = () -> {};
  private Runnable afterLowering = () -> {};

  private final class ClientFence implements Fence {
    @Override
    public void prepare() {}

    @Override
    public long raise() throws InterruptedException {
      change("raise");
      afterRaising.run();
      return move.source.revision();
    }

    @Override
    public void lower() throws InterruptedException {
      change("lower");
      afterLowering.run();
    }

    private void change(String name) throws InterruptedException {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      changes.add(name);
    }

    @Override
    public boolean stopsReplay() {
      return false;
    }
  }

  private void create(Option... options) {
    move.create(options);
    move.world.fence = FenceKind.NONE;
    move.world.otherFence = Optional.of(new ClientFence());
  }

  private void cutOver() {
    move.runner = move.start(Command.CUTOVER);
    move.awaitStage(Stage.SWITCHED);
  }

  private static void fail(boolean interrupted) {
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    throw new LodestoneException("the fence has failed", "fix it");
  }

  @Test
  void replaysBehindFence() {
    create(Option.KEEP_ROLLBACK);
    cutOver();
    move.destination.put("new", "");
    move.forbid(
        "the source is open early",
        () -> changes.contains("lower") && !move.stage().awaitsReturn());

    move.run(Command.ROLLBACK);

    assertThat(move.source.history()).isEqualTo(move.destination.history());
    assertThat(changes).containsExactly("raise", "lower");
  }

  @Test
  void leavesSourceAloneAfterRefusedRollback() {
    create();
    cutOver();
    move.destination.put("new", "");

    Invocation rollback = move.start(Command.ROLLBACK);

    assertThat(move.awaitFailure(rollback)).hasMessageContaining("has written");
    assertThat(rollback.advice()).contains(Command.MERGE);
    assertThat(changes).containsExactly("raise");
    assertThat(move.source.isFenced()).as("the alarm").isFalse();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void lowersFenceAfterFailedCutoverAndKeepsInterrupt(boolean interrupted, boolean loweringFails) {
    create();
    afterRaising = () -> fail(interrupted);
    if (loweringFails) {
      afterLowering = () -> fail(false);
    }

    Invocation cutover = move.start(Command.CUTOVER);

    assertThat(move.awaitFailure(cutover)).hasMessageContaining("the fence has failed");
    assertThat(changes).containsExactly("raise", "lower");
    assertThat(cutover.endedInterrupted).isEqualTo(interrupted);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoesInterruptedMergeAndEndsRun(boolean raisingFails) {
    create();
    cutOver();
    afterLowering = () -> fail(true);
    if (raisingFails) {
      afterRaising = () -> fail(false);
    }

    move.start(Command.MERGE);

    assertThat(move.awaitFailure(move.runner)).hasMessageContaining("the fence has failed");
    assertThat(changes).containsExactly("raise", "lower", "raise");
    assertThat(move.destination.isFenced()).isEqualTo(raisingFails);
    assertThat(move.runner.endedInterrupted).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"ROLLBACK", "MERGE"})
  void returnsToKineWithoutAlarmsHoldsOrRaftIndex(Command command) {
    create();
    move.source.revoke(ScriptedMigration.LEASE);
    move.source.actAsKine();
    move.run(Command.CUTOVER);

    move.run(command);

    assertThat(move.stage()).isEqualTo(Stage.ROLLED_BACK);
    assertThat(move.position().leasesHeld()).isFalse();
    assertThat(move.world.facts.indexRaises).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"ROLLBACK", "MERGE"})
  void keepsKineClosedOnceDestinationHasWritten(Command command) {
    create();
    move.source.actAsKine();
    move.run(Command.CUTOVER);
    move.destination.put("new", "");
    move.forbid("writers are stopped", move.destination::isFenced);

    Invocation back = move.start(command);

    assertThat(move.awaitFailure(back)).hasMessageContaining("has written");
    assertThat(back.advice()).isEmpty();
    assertThat(changes).containsExactly("raise");
  }
}
