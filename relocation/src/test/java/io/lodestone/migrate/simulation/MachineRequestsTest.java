package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.migrate.journal.MachineHistory;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.simulation.Operator.Command;
import io.lodestone.migrate.simulation.ReplacementWorld.State;
import io.lodestone.testkit.simulation.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a request to a simulated replacement while it changes a machine. */
@NullMarked
final class MachineRequestsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @RegisterExtension static final QuietLog QUIET = new QuietLog();

  @Test
  void rollbackKeepsNewMembersWhileClientIsConnected() {
    Seeds.run(
        0,
        5,
        simulation -> {
          ReplacementWorld world = new ReplacementWorld(simulation);
          Operator operator = new Operator(simulation, world::control);
          operator.start(Command.CUTOVER);
          simulation.runUntil(
              () ->
                  world.states.get(new MachineChange(Kind.MOVE_API_SERVER, "old1"))
                      == State.HALFWAY,
              PATIENCE);
          world.clientAtNewMembers = true;

          operator.start(Command.ROLLBACK);
          simulation.runUntil(() -> operator.running().isEmpty(), PATIENCE);
          assertThat(world.stage()).isEqualTo(Stage.REMOVING_NEW_MEMBERS);

          world.clientAtNewMembers = false;
          simulation.runUntil(() -> operator.running().isEmpty(), PATIENCE);
          assertThat(world.stage()).isEqualTo(Stage.ROLLED_BACK);
        });
  }

  @ParameterizedTest
  @CsvSource({"ABORT, START_AGENT, new1, ABORTED", "ROLLBACK, MOVE_API_SERVER, old1, ROLLED_BACK"})
  void beginsNoChangeAfterRequest(Command request, Kind kind, String member, Stage end) {
    Seeds.run(
        0,
        5,
        simulation -> {
          ReplacementWorld world = new ReplacementWorld(simulation);
          Operator operator = new Operator(simulation, world::control);
          MachineChange current = new MachineChange(kind, member);
          operator.start(Command.CUTOVER);
          simulation.runUntil(() -> world.states.get(current) == State.HALFWAY, PATIENCE);

          Operator.Invocation invocation = operator.start(request);
          simulation.runUntil(() -> operator.running().isEmpty(), PATIENCE);

          assertThat(invocation.failure).isEmpty();
          assertThat(world.stage()).isEqualTo(end);
          assertThat(world.states.values()).containsOnly(State.ORIGINAL);
          assertThat(world.journal())
              .filteredOn(entry -> entry.event() == Event.CHANGED_MACHINE)
              .last()
              .extracting(JournalEntry::facts)
              .isEqualTo(MachineHistory.facts(current, Map.of()));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"old1", "old3", "new2"})
  void forcedFinishMovesHealthyApiServersPastDeadMachine(String dead) {
    whileFirstApiServerMoves(
        (world, operator) -> {
          world.crash(dead);

          run(world, operator, Command.FORCE_FINISH);

          assertThat(world.stage()).isEqualTo(Stage.DONE);
          assertThat(world.oldNames)
              .filteredOn(name -> !name.equals(dead))
              .allMatch(name -> apiServer(world, name) == State.CHANGED);
        });
  }

  @Test
  void forcedFinishKeepsOldMembersForRunningMachineWithoutSsh() {
    whileFirstApiServerMoves(
        (world, operator) -> {
          world.withoutSsh.add("old3");

          run(world, operator, Command.FORCE_FINISH);
          assertThat(world.members.names()).containsAll(world.oldNames);

          world.withoutSsh.clear();
          run(world, operator, Command.FORCE_FINISH);
          assertThat(world.stage()).isEqualTo(Stage.DONE);
          assertThat(apiServer(world, "old3")).isEqualTo(State.CHANGED);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forcedFinishKeepsOldMembersIfSilentMemberIsOnAnotherMachine(boolean thatMachineRuns) {
    whileFirstApiServerMoves(
        (world, operator) -> {
          world.clientStays = false;
          world.simulation.runUntil(() -> apiServer(world, "old2") == State.HALFWAY, PATIENCE);
          world.withoutSsh.add("old3");
          if (thatMachineRuns) {
            world.members.stop("old1");
          } else {
            world.crash("old1");
          }

          run(world, operator, Command.FORCE_FINISH);
          assertThat(world.members.names()).containsAll(world.oldNames);

          world.crash("old3");
          run(world, operator, Command.FORCE_FINISH);
          assertThat(world.stage()).isEqualTo(Stage.DONE);
        });
  }

  @ParameterizedTest
  @CsvSource({"old2, FINISH, DONE", "old1, ROLLBACK, ROLLED_BACK"})
  void forceKeepsMembersWhileApiServerOutlivesItsOwnMember(
      String machine, Command request, Stage end) {
    whileFirstApiServerMoves(
        (world, operator) -> {
          world.members.stop(machine);
          assertForceWaitsForShutdown(world, operator, machine, request, end);
        });
  }

  @Test
  void forcedRollbackKeepsNewMembersForRunningMachineWithoutSsh() {
    whileFirstApiServerMoves(
        (world, operator) -> {
          world.withoutSsh.add("old1");

          run(world, operator, Command.ROLLBACK);
          run(world, operator, Command.FORCE_FINISH);
          assertThat(world.members.names()).containsAll(world.newNames);

          world.crash("old1");
          run(world, operator, Command.FORCE_FINISH);
          assertThat(world.stage()).isEqualTo(Stage.ROLLED_BACK);
        });
  }

  @ParameterizedTest
  @CsvSource({"old2, FINISH, DONE", "old1, ROLLBACK, ROLLED_BACK"})
  void forceKeepsMembersWhileControlPlaneWithoutMemberOrSshRuns(
      String machine, Command request, Stage end) {
    whileFirstApiServerMoves(
        List.of(machine),
        (world, operator) -> assertForceWaitsForShutdown(world, operator, machine, request, end));
  }

  private static void assertForceWaitsForShutdown(
      ReplacementWorld world, Operator operator, String machine, Command request, Stage end) {
    world.withoutSsh.add(machine);
    world.clientStays = true;
    world.clientAtNewMembers = true;

    run(world, operator, request);
    run(world, operator, Command.FORCE_FINISH);
    assertThat(world.members.names()).containsAll(world.oldNames).containsAll(world.newNames);

    world.crash(machine);
    run(world, operator, Command.FORCE_FINISH);
    assertThat(world.stage()).isEqualTo(end);
  }

  @Test
  void forcedFinishSkipsNoApiServerOnReachableMachine() {
    whileFirstApiServerMoves(
        (world, operator) -> {
          world.failingChanges = Integer.MAX_VALUE;

          run(world, operator, Command.FORCE_FINISH);

          assertThat(MachineHistory.of(world.journal()).leftToDo())
              .noneMatch(step -> step.contains("API server"));
        });
  }

  @Test
  void rollbackKeepsNewMembersWhileTheirClientsAreUnknown() {
    whileFirstApiServerMoves(
        (world, operator) -> {
          world.clientAtNewMembers = true;
          world.crash("new2");

          run(world, operator, Command.ROLLBACK);
          assertThat(world.members.names()).containsAll(world.newNames);

          run(world, operator, Command.FORCE_FINISH);
          assertThat(world.stage()).isEqualTo(Stage.ROLLED_BACK);
        });
  }

  @ParameterizedTest
  @CsvSource({"FINISH", "FORCE_FINISH"})
  void finishingProcessCarriesOutLaterRollback(Command end) {
    whileFirstApiServerMoves(
        (world, operator) -> {
          operator.running().forEach(invocation -> invocation.process.kill());
          Operator.Invocation finish = operator.start(end);
          world.simulation.runUntil(() -> apiServer(world, "old2") == State.HALFWAY, PATIENCE);

          Operator.Invocation rollback = operator.start(Command.ROLLBACK);
          world.simulation.runUntil(() -> operator.running().isEmpty(), PATIENCE);

          assertThat(rollback.failure).isEmpty();
          assertThat(world.stage()).isEqualTo(Stage.ROLLED_BACK);
          assertThat(finish.failure.orElseThrow()).hasMessageContaining("rolled back meanwhile");
        });
  }

  @Test
  void waitingRollbackCarriesOutForcedFinish() {
    whileFirstApiServerMoves(
        (world, operator) -> {
          operator.running().forEach(invocation -> invocation.process.kill());
          world.clientAtNewMembers = true;
          Operator.Invocation rollback = operator.start(Command.ROLLBACK);
          world.simulation.runFor(PATIENCE);
          assertThat(world.stage()).isEqualTo(Stage.REMOVING_NEW_MEMBERS);

          world.forced = true;
          Operator.Invocation finish = operator.start(Command.FORCE_FINISH);
          world.simulation.runUntil(() -> operator.running().isEmpty(), PATIENCE);

          assertThat(finish.failure).isEmpty();
          assertThat(rollback.failure).isEmpty();
          assertThat(world.stage()).isEqualTo(Stage.ROLLED_BACK);
        });
  }

  /** Runs {@code test} in moves from three machines to three. */
  private static void whileFirstApiServerMoves(BiConsumer<ReplacementWorld, Operator> test) {
    whileFirstApiServerMoves(List.of(), test);
  }

  private static void whileFirstApiServerMoves(
      List<String> withoutMember, BiConsumer<ReplacementWorld, Operator> test) {
    Seeds.run(
        0,
        3,
        simulation -> {
          ReplacementWorld world =
              Stream.generate(() -> new ReplacementWorld(simulation))
                  .filter(drawn -> drawn.oldNames.size() == 3 && drawn.newNames.size() == 3)
                  .findFirst()
                  .orElseThrow();
          world.withoutMember.addAll(withoutMember);
          Operator operator = new Operator(simulation, world::control);
          operator.start(Command.CUTOVER);
          simulation.runUntil(() -> apiServer(world, "old1") == State.HALFWAY, PATIENCE);
          test.accept(world, operator);
        });
  }

  private static void run(ReplacementWorld world, Operator operator, Command command) {
    world.forced |= command == Command.FORCE_FINISH;
    Operator.Invocation invocation = operator.start(command);
    world.simulation.runUntil(() -> !invocation.process.isRunning(), PATIENCE);
  }

  private static State apiServer(ReplacementWorld world, String machine) {
    return Objects.requireNonNull(
        world.states.get(new MachineChange(Kind.MOVE_API_SERVER, machine)));
  }

  @Test
  void forcesRollbackNeitherByEarlierFinishNorByResuming() {
    Seeds.run(
        0,
        3,
        simulation -> {
          ReplacementWorld world = new ReplacementWorld(simulation);
          Operator operator = new Operator(simulation, world::control);
          operator.start(Command.CUTOVER);
          simulation.runUntil(
              () ->
                  world.states.get(new MachineChange(Kind.MOVE_API_SERVER, "old1"))
                      == State.HALFWAY,
              PATIENCE);
          world.clientAtNewMembers = true;

          Operator.Invocation finish = operator.start(Command.FORCE_FINISH);
          operator.start(Command.ROLLBACK);
          simulation.runFor(PATIENCE);
          assertThat(finish.failure.orElseThrow()).hasMessageContaining("rolled back meanwhile");
          operator.running().forEach(invocation -> invocation.process.kill());
          operator.start(Command.RUN);
          simulation.runFor(PATIENCE);

          assertThat(world.stage()).isEqualTo(Stage.REMOVING_NEW_MEMBERS);
        });
  }

  @ParameterizedTest
  @CsvSource({"FINISH, CHANGED", "ROLLBACK, ORIGINAL"})
  void skipsNoChangeWithoutFaults(Command end, State expected) {
    whileFirstApiServerMoves(
        (world, operator) -> {
          world.clientStays = false;
          world.backupIsBroken = false;
          run(world, operator, end);
          assertThat(world.states.values()).containsOnly(expected);
        });
  }
}
