package io.lodestone.migrate.simulation;

import static io.lodestone.migrate.simulation.ScriptedMigration.LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.follow.FastSource;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.simulation.Operator.Command;
import io.lodestone.migrate.simulation.Operator.Invocation;
import io.lodestone.migrate.simulation.ScriptedMigration.Option;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands at the wrong time, failures around the cutover, and a lost directory. */
final class ControlGuardsTest {
  @RegisterExtension static final QuietLog QUIET = new QuietLog();
  @RegisterExtension final ScriptedMigration move = new ScriptedMigration();

  @ParameterizedTest
  @CsvSource({
    "PREPARING, ROLLBACK, no cutover to undo",
    "PREPARING, FINISH, no process is recording",
    "SWITCHED, ABORT, the cutover has started",
    "RETURNED, ABORT, is over",
    "RETURNED, ROLLBACK, no cutover to undo",
    "DONE, RUN, is over",
    "DONE, ABORT, is over",
    "DONE, FINISH, no process is recording",
    "ABORTED, CUTOVER, is over"
  })
  void refusesCommandInWrongStage(Stage stage, Command command, String message) {
    advanceTo(stage);
    move.killAll();
    List<JournalEntry> before = move.journal();

    assertThat(move.runFailing(command)).hasMessageContaining(message);
    assertThat(move.journal()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({
    "PREPARING, ROLLBACK, no cutover to undo",
    "RETURNED, CUTOVER, is over",
    "RETURNED, MERGE, no cutover to undo"
  })
  void refusesRequestInWrongStage(Stage stage, Command command, String message) {
    advanceTo(stage);

    assertThat(move.runFailing(command)).hasMessageContaining(message);
  }

  private void advanceTo(Stage stage) {
    move.create(Option.KEEP_ROLLBACK);
    move.runner = move.start(Command.RUN);
    move.await(() -> move.phase() == Phase.STEADY);
    if (!stage.isBeforeCutover()) {
      move.run(Command.CUTOVER);
      move.moveClientTo(move.destination);
      move.destination.put("new", "");
    }
    switch (stage) {
      case ABORTED -> move.run(Command.ABORT);
      case RETURNED -> move.run(Command.ROLLBACK);
      case DONE -> move.run(Command.FINISH);
      case FENCED -> {
        move.start(Command.CUTOVER);
        move.await(move.source::isFenced);
      }
      case ROLLING_BACK -> {
        move.start(Command.ROLLBACK);
        move.await(move.destination::isFenced);
      }
      default -> {}
    }
    assertThat(move.stage()).isEqualTo(stage);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUTOVER", "ABORT"})
  void refusesJournalOfOtherCluster(Command command) throws IOException {
    advanceTo(Stage.PREPARING);
    move.killAll();
    Journal.replace(
        move.directory().journalFile(),
        List.of(Journal.beginning(move.world.simulation.now(), "abc")));

    assertThat(move.runFailing(command)).hasMessageContaining("moves cluster abc");
  }

  @Test
  void ignoresRequestThatDeadProcessLeft() throws IOException {
    advanceTo(Stage.PREPARING);
    move.killAll();
    move.directory().ask(MigrationRequest.CUTOVER);

    move.start(Command.RUN);
    move.pass(5);

    assertThat(move.phase()).isEqualTo(Phase.STEADY);
  }

  @Test
  void fencesNothingUnlessJournalHasIntent() {
    move.create();
    move.when(() -> move.phase() == Phase.STEADY, () -> move.world.disk.failWrites(true));
    move.forbid("the source is fenced", move.source::isFenced);

    assertThat(move.runFailing(Command.CUTOVER)).isInstanceOf(IOException.class);
  }

  @Test
  void journalsOnFullDisk() {
    move.cutOver();
    move.destination.put("new", "");
    move.world.disk.fill();

    // These refusals need more than the rest of the journal's last block.
    for (int i = 0; i < 15; i++) {
      assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has written");
    }
    assertThat(move.position().leasesHeld()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"15, true", "600, false"})
  void keepsTryingToReopenSourceUntilTimeout(int downSeconds, boolean reopened) {
    advanceTo(Stage.FENCED);
    move.source.stop();
    move.world.simulation.after(Duration.ofSeconds(downSeconds), move.source::start);

    assertThat(move.awaitFailure(move.runner)).isNotNull();
    assertThat(move.source.isFenced()).isEqualTo(!reopened);
    assertThat(move.count(Event.FAILED)).isOne();
  }

  @Test
  void answersCutoverOnceClientIsKnownToStay() {
    move.create();
    move.start(Command.RUN);
    move.await(() -> move.phase() == Phase.STEADY);

    move.run(Command.CUTOVER);

    assertThat(move.phase()).isEqualTo(Phase.AWAIT_CLIENTS);
  }

  @Test
  void tellsRequesterOfCutoverIfItsEndFails() {
    move.create(Option.RETIRE_SOURCE);
    move.source.revoke(LEASE);
    move.start(Command.RUN);
    move.await(() -> move.phase() == Phase.STEADY);
    move.when(() -> move.stage() == Stage.SWITCHED, () -> move.world.failingHooks = 1);

    assertThat(move.runFailing(Command.CUTOVER)).hasMessageContaining("retire command");
  }

  @Test
  void refusesAbortThatCutoverOvertakes() {
    advanceTo(Stage.FENCED);
    move.await(() -> !move.destination.hasPlaceholders());

    assertThat(move.runFailing(Command.ABORT)).hasMessageContaining("the cutover has started");
  }

  @Test
  void ignoresRefusalOfOtherRequest() {
    move.cutOver();
    move.destination.put("new", "");
    move.stopClient();
    Invocation finish = move.start(Command.FINISH);

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has written");
    move.awaitSuccess(finish);
  }

  @Test
  void reportsNoSuccessForRollbackThatFinishOvertakes() {
    move.cutOver();
    move.pass(2);
    move.start(Command.FORCE_FINISH);
    move.await(() -> !move.destination.isHeld(LEASE));

    move.run(Command.ROLLBACK);

    assertThat(move.source.takesWrites()).isTrue();
  }

  @Test
  void startsNothingOnFencedSourceIfDestinationIsDownAndJournalLost() {
    advanceTo(Stage.SWITCHED);
    loseDirectory();
    move.destination.stop();

    assertThat(move.runFailing(Command.RUN)).hasMessageContaining("no migration found");
  }

  @Test
  void treatsJournalOfFailedChecksAsLost() throws IOException {
    advanceTo(Stage.SWITCHED);
    move.killAll();
    Instant now = move.world.simulation.now();
    Journal.replace(
        move.directory().journalFile(),
        List.of(
            Journal.beginning(now, "1"),
            new JournalEntry(now, Event.ENTERED, Map.of("phase", "PREFLIGHT")),
            new JournalEntry(now, Event.FAILED, Map.of("message", "a check has failed")),
            new JournalEntry(now, Event.ENDED, Map.of("outcome", "ABORTED"))));

    move.run(Command.FINISH);

    assertThat(move.stage()).isEqualTo(Stage.DONE);
  }

  @Test
  void reopensSourceAndTellsRequesterIfProofFails() {
    advanceTo(Stage.PREPARING);
    move.when(
        () -> move.phase() == Phase.CONSISTENCY_CHECK,
        () -> ScriptedMigration.writeThroughFence(move.source));

    assertThat(move.runFailing(Command.CUTOVER)).hasMessage("the sides differ");
    assertThat(move.source.takesWrites()).isTrue();
    assertThat(move.stage()).isEqualTo(Stage.PREPARING);
  }

  @Test
  void tellsRequesterIfLateProofFails() {
    move.create(Option.LATE_PROOF, Option.KEEP_ROLLBACK);
    move.start(Command.RUN);
    move.await(() -> move.phase() == Phase.STEADY);
    move.world.diskIsFull = true;

    assertThat(move.runFailing(Command.CUTOVER)).hasMessageContaining("could not be compared");
  }

  @ParameterizedTest
  @EnumSource(names = {"PREPARING", "FENCED", "SWITCHED"})
  void stopsOnRequestWithOneSideOpen(Stage stage) {
    advanceTo(stage);

    move.runner.control.stop();

    assertThat(move.awaitFailure(move.runner)).hasMessageContaining("takes writes");
    assertThat(move.source.takesWrites()).isEqualTo(stage.isBeforeCutover());
  }

  @Test
  void fencesNothingIfStoppedWhileStarting() {
    move.create(Option.KEEP_ROLLBACK);
    move.forbid("the source is fenced", move.source::isFenced);
    Invocation cutover = move.start(Command.CUTOVER);

    cutover.control.stop();

    assertThat(move.awaitFailure(cutover)).hasMessageContaining("the source takes writes");
  }

  @Test
  void stopsWaitingForOtherProcess() {
    advanceTo(Stage.SWITCHED);
    Invocation finish = move.start(Command.FINISH);
    move.pass(1);

    finish.control.stop();

    assertThat(move.awaitFailure(finish)).hasMessageContaining("stopped waiting");
  }

  @ParameterizedTest
  @CsvSource({"FINISH, DONE", "ROLLBACK, ROLLED_BACK"})
  void carriesRequestOutIfRunnerDies(Command command, Stage end) {
    advanceTo(Stage.SWITCHED);
    move.stopClient();
    Invocation request = move.start(command);
    move.world.simulation.runFor(Duration.ofMillis(50));

    move.runner.process.kill();
    move.awaitSuccess(request);

    assertThat(move.stage()).isEqualTo(end);
  }

  @Test
  void abortReopensSourceOfKilledCutoverAndMayBeRepeated() {
    advanceTo(Stage.FENCED);
    move.killAll();

    move.run(Command.ABORT);
    move.run(Command.ABORT);

    assertThat(move.source.takesWrites()).isTrue();
    assertThat(move.stage()).isEqualTo(Stage.ABORTED);
  }

  @Test
  void abortLeavesAlarmThatEtcdHasRaised() {
    advanceTo(Stage.PREPARING);
    move.source.fence();

    move.run(Command.ABORT);

    assertThat(move.source.isFenced()).isTrue();
  }

  @Test
  void sendsNoClientAgainIfSourceHasTakenWrites() throws IOException {
    failCutoverCommand();
    move.source.unfence();
    move.source.put("stray", "");
    move.world.failingHooks = 0;

    assertThat(move.runFailing(Command.CUTOVER)).hasMessageContaining("has taken writes");
    assertThat(move.awaitWarnings()).contains("has taken writes");
    assertThat(move.runsOf("cutover")).isOne();
  }

  @Test
  void backsOffFromFailingSwitchAndSkipsItOnlyByForce() {
    failCutoverCommand();
    move.pass(20);
    assertThat(move.stage()).isEqualTo(Stage.SWITCHING);
    assertThat(move.runsOf("cutover")).isBetween(3L, 6L);

    move.run(Command.FORCE_FINISH);

    assertThat(move.stage()).isEqualTo(Stage.DONE);
  }

  private void failCutoverCommand() {
    move.create();
    move.world.failingHooks = Integer.MAX_VALUE;
    move.start(Command.CUTOVER);
    move.await(() -> move.world.failingHooks < Integer.MAX_VALUE);
  }

  @Test
  void assumesNoCutoverFromInvisibleFence() {
    move.create();
    move.world.fence = FenceKind.NONE;
    move.start(Command.CUTOVER);
    move.awaitStage(Stage.SWITCHED);
    assertThat(move.position().leasesHeld()).isFalse();
    move.destination.put("new", "");
    move.source.unfence();
    loseDirectory();
    move.moveClientTo(move.source);

    assertThat(move.runFailing(Command.RUN)).hasMessageContaining("no migration found");
    move.run(Command.FORCE_FINISH);
  }

  private void loseDirectory() {
    move.killAll();
    move.world.disk.lose();
    move.stopClient();
  }

  @ParameterizedTest
  @CsvSource({
    "PREPARING, FINISH",
    "PREPARING, ROLLBACK",
    "FENCED, RUN",
    "FENCED, FINISH",
    "SWITCHED, ABORT",
    "ROLLING_BACK, ABORT",
    "RETURNED, RUN",
    "RETURNED, ABORT"
  })
  void refusesHarmfulCommandWithoutJournal(Stage stage, Command command) {
    advanceTo(stage);
    loseDirectory();

    assertThat(move.runFailing(command)).hasMessageContaining("no migration found");
    assertThat(move.journal()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "FENCED, ABORT, ABORTED",
    "SWITCHED, RUN, SWITCHED",
    "SWITCHED, FINISH, DONE",
    "SWITCHED, ROLLBACK, ROLLED_BACK",
    "ROLLING_BACK, FINISH, DONE",
    "RETURNED, FINISH, ROLLED_BACK"
  })
  void continuesWithoutJournal(Stage stage, Command command, Stage end) {
    advanceTo(stage);
    loseDirectory();

    move.start(command);
    move.awaitStage(end);

    assertThat(move.source.takesWrites()).isEqualTo(end.live() == Stage.Live.SOURCE);
    assertThat(move.destination.takesWrites()).isEqualTo(end.live() == Stage.Live.DESTINATION);
  }

  @Test
  void abortWithoutJournalFencesDestinationThatIsBehind() {
    loseDirectoryWithSourceAhead();

    move.run(Command.ABORT);

    assertThat(move.source.takesWrites()).isTrue();
    assertThat(move.destination.isFenced()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void abortWithoutJournalNoticesLastWritesAtDestination(int writes) {
    loseDirectoryWithSourceAhead();
    // The request that raises the fence reports the revision, so the writes go just before it.
    move.destination.beforeNextFence(
        () -> {
          for (int i = 0; i < writes; i++) {
            move.destination.put("late", "");
          }
        });

    assertThat(move.runFailing(Command.ABORT)).hasMessageContaining("has just written");
    assertThat(move.destination.takesWrites()).isTrue();
    assertThat(move.source.isFenced()).isTrue();
  }

  @Test
  void abortWithoutJournalLeavesNoHoldOfRollback() {
    loseDirectoryWithSourceAhead();
    move.source.checkpoint(Set.of(LEASE), LeaseTtl.HOLD_SECONDS);
    move.source.renew(LEASE);

    assertThat(move.runFailing(Command.ABORT)).hasMessageContaining("a rollback had begun");
    move.run(Command.FINISH);

    assertThat(move.source.takesWrites()).isTrue();
    assertThat(move.source.isHeld(LEASE)).isFalse();
  }

  private void loseDirectoryWithSourceAhead() {
    move.cutOver();
    loseDirectory();
    ScriptedMigration.writeThroughFence(move.source);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fallsBackToLateSeedOnlyIfJournalHasThatDecision(boolean diskFails) {
    move.create();
    AtomicInteger seeds = new AtomicInteger();
    move.world.beforeSeed =
        () -> {
          if (seeds.incrementAndGet() == 1) {
            move.world.disk.failWrites(diskFails);
            throw FastSource.failure();
          }
        };

    move.start(Command.CUTOVER);
    move.pass(10);

    assertThat(seeds).hasValue(diskFails ? 1 : 2);
    assertThat(move.count(Event.SEEDING_LATE)).isEqualTo(diskFails ? 0 : 1);
    assertThat(move.stage()).isEqualTo(diskFails ? Stage.PREPARING : Stage.SWITCHED);
  }
}
