package io.lodestone.migrate.simulation;

import static io.lodestone.migrate.simulation.ScriptedMigration.LEASE;
import static io.lodestone.migrate.simulation.ScriptedMigration.LOCK;
import static io.lodestone.migrate.simulation.ScriptedMigration.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.simulation.Operator.Command;
import io.lodestone.migrate.simulation.Operator.Invocation;
import io.lodestone.migrate.simulation.ScriptedMigration.Option;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a rollback must refuse, and what it leaves behind if it fails. */
final class RollbackGuardsTest {
  @RegisterExtension static final QuietLog QUIET = new QuietLog();
  @RegisterExtension final ScriptedMigration move = new ScriptedMigration();

  private void cutOverAndWrite(Option... options) {
    move.cutOver(options);
    move.destination.put("new", "");
    move.pass(2);
  }

  private void assertDestinationIsLive() {
    assertThat(move.destination.isFenced()).isFalse();
    assertThat(move.source.isFenced()).isTrue();
    assertThat(move.stage()).isEqualTo(Stage.SWITCHED);
  }

  private void assertSourceIsLive() {
    assertThat(move.destination.isFenced()).isTrue();
    assertThat(move.source.isFenced()).isFalse();
    assertThat(move.source.keys().keySet()).containsAll(move.destination.keys().keySet());
    assertThat(move.source.leases()).containsAll(move.destination.leases());
    assertThat(move.source.revision()).isGreaterThanOrEqualTo(move.destination.revision());
  }

  private void forbidStoppingWriters() {
    move.forbid("the destination is fenced", move.destination::isFenced);
  }

  /** No process renews the source's leases for a while, so they run out behind the fence. */
  private void letSourceLeaseRunOut() {
    move.killAll();
    move.moveClientTo(move.destination);
    move.pass(2 * TTL);
  }

  @ParameterizedTest
  @EnumSource(names = {"ROLLBACK", "MERGE"})
  void replaysExactlyAndHoldsLeasesOfClientsThatStay(Command command) {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    LeaseId later = new LeaseId(2);
    move.destination.grant(later, TTL);
    move.moveClientTo(move.destination);
    move.forbid(
        "the source is open early", () -> !move.source.isFenced() && !move.stage().awaitsReturn());

    move.run(command);
    move.killAll();

    assertSourceIsLive();
    assertThat(move.source.history()).isEqualTo(move.destination.history());
    assertThat(move.source.leases()).allMatch(move.source::isHeld);
    assertThat(move.position().leasesHeld()).isTrue();
    assertThat(move.runsOf("rollback")).isOne();
    assertThat(move.count(Event.PROVED)).isEqualTo(2);
  }

  @Test
  void releasesHoldsOnceClientsAreBack() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);

    move.run(Command.ROLLBACK);
    move.awaitSuccess(move.runner);

    assertThat(move.stage()).isEqualTo(Stage.ROLLED_BACK);
    assertThat(move.phase()).isEqualTo(Phase.DONE);
    assertThat(move.source.isHeld(LEASE)).isFalse();
  }

  @Test
  void recordsThatLeasesAreNotHeldWithoutPeerPort() {
    cutOverAndWrite(Option.KEEP_ROLLBACK, Option.SOURCE_PEER_PORT_CLOSED);

    move.start(Command.ROLLBACK);
    move.pass(10);

    assertSourceIsLive();
    assertThat(move.position().leasesHeld()).isFalse();
  }

  @Test
  void fencesNothingUnlessJournalHasIntent() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    forbidStoppingWriters();
    move.when(() -> move.source.isHeld(LEASE), () -> move.world.disk.failWrites(true));
    Invocation rollback = move.start(Command.ROLLBACK);
    move.pass(5);
    move.world.disk.failWrites(false);

    assertThat(move.awaitFailure(rollback)).isNotNull();
    assertDestinationIsLive();
  }

  @Test
  void sendsNoClientBackUnlessJournalHasDecision() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.when(move.destination::isFenced, () -> move.world.disk.failWrites(true));
    move.start(Command.ROLLBACK);
    move.pass(5);
    move.world.disk.failWrites(false);
    move.pass(1);

    assertThat(move.runsOf("rollback")).isZero();
    assertDestinationIsLive();
  }

  @Test
  void stopsNoWriterWhileSourceIsDown() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    forbidStoppingWriters();
    move.source.stop();

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageNotContaining("may still be fenced");
  }

  @Test
  void stopsNoWriterIfRecordingHasFailed() throws IOException {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    assertThat(move.awaitWarnings()).isEmpty();
    move.world.diskIsFull = true;
    assertThat(move.awaitWarnings()).contains("an exact rollback is impossible");

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("recording");
    assertThat(move.count(Event.FENCING_DESTINATION)).isZero();

    move.world.diskIsFull = false;
    move.run(Command.ROLLBACK);
    assertSourceIsLive();
  }

  @Test
  void stopsNoWriterIfUnrecordedWritesExist() {
    cutOverAndWrite();
    forbidStoppingWriters();

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has written 1 revision");
  }

  @Test
  void raisesDisarmedSourceFenceAfterRefusal() {
    cutOverAndWrite();
    move.source.unfence();

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has written");
    assertDestinationIsLive();
  }

  @Test
  void refusesUnrecordedWriteJustBeforeFence() {
    move.cutOver();
    move.when(() -> move.stage() == Stage.ROLLING_BACK, () -> move.destination.put("late", ""));

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has written 1 revision");
    assertDestinationIsLive();
  }

  @Test
  void reopensUnchangedSourceWithLeasesGrantedSince() {
    move.cutOver();
    move.destination.grant(new LeaseId(2), 60);

    move.run(Command.ROLLBACK);

    assertSourceIsLive();
    assertThat(move.source.revision()).isEqualTo(move.destination.revision());
  }

  @Test
  void restoresLockThatRanOutAtUnchangedSource() {
    move.cutOver();
    letSourceLeaseRunOut();

    move.start(Command.ROLLBACK);
    move.awaitStage(Stage.RETURNED);
    move.pass(TTL);

    assertSourceIsLive();
    assertThat(move.source.keys()).containsKey(LOCK);
  }

  @Test
  void revivesExpiredLeaseByOneElection() {
    cutOverAndWrite(Option.KEEP_ROLLBACK, Option.THREE_MEMBERS);
    letSourceLeaseRunOut();
    long term = move.source.term();

    move.start(Command.ROLLBACK);
    move.awaitStage(Stage.RETURNED);

    assertSourceIsLive();
    assertThat(move.source.term()).isEqualTo(term + 1);
  }

  @Test
  void needsMergeIfLockRanOutAtLoneSource() throws IOException {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    letSourceLeaseRunOut();
    move.start(Command.RUN);
    assertThat(move.awaitWarnings()).contains("leases have run out");

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("leases have run out");
    assertThat(move.count(Event.FENCING_DESTINATION)).isZero();
    move.run(Command.MERGE);
    move.killAll();
    move.pass(2 * TTL);

    assertSourceIsLive();
    assertThat(move.source.keys()).containsKey(LOCK);
  }

  @Test
  void replaysExpiryOfLeaseThatEndedOnBothSides() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    letSourceLeaseRunOut();
    move.destination.revoke(LEASE);

    move.run(Command.ROLLBACK);

    assertThat(move.source.history()).isEqualTo(move.destination.history());
  }

  @Test
  void grantsExpiredLeaseWithoutKeysAgain() {
    move.create(Option.KEEP_ROLLBACK);
    move.source.delete(LOCK);
    move.start(Command.CUTOVER);
    move.awaitStage(Stage.SWITCHED);
    letSourceLeaseRunOut();

    move.start(Command.ROLLBACK);
    move.awaitStage(Stage.RETURNED);

    assertThat(move.source.isHeld(LEASE)).isTrue();
  }

  @Test
  void warnsOfChangedSourceAndMergesBothSides() throws IOException {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    for (int i = 0; i < 20; i++) {
      move.destination.put("new", "version " + i);
    }
    ScriptedMigration.writeThroughFence(move.source);
    assertThat(move.awaitWarnings()).contains("the source has changed");
    move.killAll();
    move.start(Command.RUN);
    assertThat(move.awaitWarnings()).contains("the source has changed");

    move.run(Command.MERGE);

    assertSourceIsLive();
    assertThat(move.source.keys()).containsKey("stray");
  }

  @Test
  void refusesIfSourceTakesWriteAfterReplay() {
    cutOverAndWrite(Option.KEEP_ROLLBACK, Option.SOURCE_PEER_PORT_CLOSED);
    move.when(() -> move.source.keys().containsKey("new"), () -> move.source.put("stray", ""));

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("the source differs");
    assertDestinationIsLive();
  }

  @Test
  void refusesIfSourceHasOtherDataAtSameRevision() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    SimulatedEtcd other =
        new SimulatedEtcd(move.world.simulation, "other", 3, move.source.settings());
    other.seedFrom(move.source);
    other.put("stray", "");
    move.when(() -> move.source.keys().containsKey("new"), () -> move.source.seedFrom(other));

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("the source differs");
    assertDestinationIsLive();
  }

  @Test
  void refusesIfLiveLeaseEndsAtSourceDuringReplay() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    LeaseId keyless = new LeaseId(2);
    move.destination.grant(keyless, 60);
    move.when(() -> move.source.hasLease(keyless), () -> move.source.removeLease(keyless));

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has run out at the source");
    assertDestinationIsLive();
  }

  @Test
  void repeatsMergeIfLeaseEndsMeanwhile() {
    cutOverAndWrite();
    move.when(() -> move.source.keys().containsKey("new"), () -> move.source.removeLease(LEASE));

    move.run(Command.MERGE);

    assertSourceIsLive();
  }

  @Test
  void givesUpMergeIfLeasesKeepEnding() {
    cutOverAndWrite();
    move.world.simulation.afterEachStep(
        () -> {
          if (!move.source.isFenced() && move.source.keys().containsKey(LOCK)) {
            move.source.removeLease(LEASE);
          }
        });

    assertThat(move.runFailing(Command.MERGE)).hasMessageContaining("keep running out");
    assertDestinationIsLive();
  }

  @Test
  void undoesKilledRollbackAndRepeatsItExactly() {
    killRollbackWithOpenSource();
    move.forbid(
        "both sides take writes",
        () -> move.source.takesWrites() && move.destination.takesWrites());
    move.start(Command.RUN);
    move.pass(3);
    assertDestinationIsLive();
    assertThat(move.runsOf("cutover")).isOne();

    move.run(Command.ROLLBACK);

    assertThat(move.source.history()).isEqualTo(move.destination.history());
  }

  @Test
  void keepsDestinationFencedWhileOpenSourceIsDownUnlessForced() throws IOException {
    killRollbackWithOpenSource();
    move.source.stop();
    move.start(Command.RUN);
    move.pass(15);
    assertThat(move.destination.isFenced()).isTrue();
    assertThat(move.awaitWarnings()).contains("may still be fenced");

    move.run(Command.FORCE_FINISH);

    assertThat(move.destination.takesWrites()).isTrue();
  }

  @Test
  void reopensDestinationIfSourceStopsWithoutHavingOpened() {
    move.cutOver();
    move.destination.beforeNextFence(
        () -> {
          move.destination.put("late", "");
          move.source.stop();
        });

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageNotContaining("may still be fenced");
    assertDestinationIsLive();
  }

  @Test
  void undoesKilledRollbackWithoutSourceIfDestinationIsOpen() {
    killRollbackWithOpenSource();
    move.source.fence();
    move.destination.unfence();
    move.source.stop();

    move.start(Command.RUN);
    move.pass(15);

    assertDestinationIsLive();
  }

  private void killRollbackWithOpenSource() {
    cutOverAndWrite(Option.KEEP_ROLLBACK, Option.SOURCE_PEER_PORT_CLOSED);
    move.start(Command.ROLLBACK);
    move.await(() -> move.source.keys().containsKey("new"));
    move.killAll();
  }

  @Test
  void refusesFinishThatWasAskedBeforeRollbackEnded() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.moveClientTo(move.destination);
    move.start(Command.ROLLBACK);
    move.awaitStage(Stage.ROLLING_BACK);

    assertThat(move.runFailing(Command.FORCE_FINISH)).hasMessageContaining("rolled back meanwhile");
    assertThat(move.source.isHeld(LEASE)).isTrue();
  }

  @Test
  void repeatsOnlyFailedRollbackCommand() throws IOException {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.moveClientTo(move.destination);
    move.world.failingHooks = 2;
    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("rollback command exited");
    assertThat(move.awaitWarnings()).contains("roll back again");

    move.run(Command.ROLLBACK);

    assertThat(move.runsOf("rollback")).isEqualTo(3);
    assertThat(move.count(Event.FENCING_DESTINATION)).isOne();
  }

  @Test
  void stopsNoWriterUntilRecordingHasCaughtUp() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.world.recordingStopsAt = move.source.revision();
    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("did not arrive in time");
    Invocation second = move.start(Command.ROLLBACK);
    move.pass(5);
    assertThat(move.count(Event.FENCING_DESTINATION)).isZero();

    move.world.recordingStopsAt = Long.MAX_VALUE;
    move.awaitSuccess(second);
  }

  @Test
  void keepsWatchingRecordingAfterFailedRollback() throws IOException {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.world.recordingStopsAt = move.source.revision();
    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("did not arrive in time");

    move.source.stop();
    move.pass(5);

    assertThat(move.awaitWarnings()).contains("an exact rollback is impossible");
  }

  @Test
  void replaysRecordedWritesThatDestinationHasCompacted() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.destination.put("newer", "");
    move.destination.compact(move.destination.revision());
    move.pass(2);

    move.run(Command.ROLLBACK);

    assertSourceIsLive();
  }

  @Test
  void needsMergeIfLiftedFenceWouldLetEndedLeaseExpire() {
    cutOverAndWrite(Option.KEEP_ROLLBACK, Option.SOURCE_PEER_PORT_CLOSED);
    letSourceLeaseRunOut();
    move.destination.revoke(LEASE);
    forbidStoppingWriters();

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("leases have run out");
  }

  @Test
  void reopensUnchangedSourceOnlyAfterDecision() {
    move.cutOver(Option.THREE_MEMBERS);
    letSourceLeaseRunOut();
    move.forbid(
        "the source is open early", () -> !move.source.isFenced() && !move.stage().awaitsReturn());

    move.start(Command.ROLLBACK);
    move.awaitStage(Stage.RETURNED);

    assertSourceIsLive();
  }

  @Test
  void beginsNoMergeAfterStopRequest() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.world.recordingStopsAt = move.source.revision();
    forbidStoppingWriters();
    move.start(Command.MERGE);
    move.pass(3);

    move.runner.control.stop();

    assertThat(move.awaitFailure(move.runner)).hasMessageContaining("the destination takes writes");
  }

  @Test
  void completesRollbackThatWasKilledAfterDecision() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.start(Command.ROLLBACK);
    move.awaitStage(Stage.RETURNING);
    move.killAll();

    move.run(Command.ROLLBACK);

    assertSourceIsLive();
  }

  @Test
  void runsRollbackCommandOnceIfJournalFailsAfterDecision() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.start(Command.ROLLBACK);
    move.await(() -> !move.source.isFenced());
    move.world.disk.failWrites(true);

    move.pass(5);

    assertThat(move.runsOf("rollback")).isOne();
  }

  @Test
  void staysFinishedAfterFailedRollback() {
    move.cutOver();
    move.run(Command.FORCE_FINISH);
    move.when(() -> move.stage() == Stage.ROLLING_BACK, () -> move.destination.put("late", ""));

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has written");
    assertThat(move.stage()).isEqualTo(Stage.DONE);
  }

  @Test
  void stillOwesCutoverCommandAfterFailedRollback() {
    move.create();
    move.world.failingHooks = Integer.MAX_VALUE;
    move.start(Command.CUTOVER);
    move.awaitStage(Stage.SWITCHING);
    move.when(() -> move.stage() == Stage.ROLLING_BACK, () -> move.destination.put("late", ""));

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has written");
    assertThat(move.stage()).isEqualTo(Stage.SWITCHING);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void needsEveryMemberForExactRollbackButNotForMerge(boolean atSource) {
    cutOverAndWrite(Option.KEEP_ROLLBACK, Option.THREE_MEMBERS);
    (atSource ? move.source : move.destination).stopFollower();

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("Range");
    assertThat(move.count(Event.FENCING_DESTINATION)).isZero();
    move.run(Command.MERGE);
  }

  @Test
  void revivesNoLeaseThatRanOutBehindDestinationFence() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    LeaseId abandoned = new LeaseId(2);
    move.destination.beforeNextFence(
        () -> {
          move.destination.grant(abandoned, 2);
          move.destination.put("abandoned", "", abandoned);
          move.destination.stall(Duration.ofSeconds(4));
        });

    move.run(Command.ROLLBACK);

    assertThat(move.source.keys()).doesNotContainKey("abandoned");
  }

  @Test
  void needsMergeIfDestinationHasChangedItsUsers() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.world.facts.addedUser = true;

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("changed its users");
    assertDestinationIsLive();
    move.run(Command.MERGE);
  }

  @Test
  void raisesSourceIndexBeforeAndAfterClientsReturn() {
    cutOverAndWrite(Option.KEEP_ROLLBACK);
    move.start(Command.ROLLBACK);
    move.awaitStage(Stage.ROLLING_BACK);
    assertThat(move.world.facts.indexRaises).isOne();

    move.awaitStage(Stage.ROLLED_BACK);
    assertThat(move.world.facts.indexRaises).isEqualTo(2);
  }

  @Test
  void comparesBothSidesWithoutWaitingForSlowCleanUp() {
    cutOverAndWrite(Option.KEEP_ROLLBACK, Option.LATE_PROOF);
    move.world.cleanUpTime = Optional.of(Duration.ofSeconds(40));
    move.run(Command.ROLLBACK);

    move.pass(10);
    writeAndCompactSource();

    move.awaitSuccess(move.runner);
  }

  @Test
  void advisesNoFinishIfRollbackEndsWithoutComparison() {
    cutOverAndWrite(Option.KEEP_ROLLBACK, Option.LATE_PROOF);
    move.when(() -> !move.source.isFenced(), this::writeAndCompactSource);
    move.start(Command.ROLLBACK);

    assertThat(move.awaitFailure(move.runner)).hasMessageContaining("is compacted");
    assertThat(move.stage()).isEqualTo(Stage.ROLLED_BACK);
    assertThat(move.runner.advice()).isEmpty();
  }

  private void writeAndCompactSource() {
    move.source.put("later", "");
    move.source.compact(move.source.revision());
  }
}
