package io.lodestone.migrate.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.migrate.cluster.LeaseTtl;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ActiveLeaseTest {
  private static final LeaseTtl RUNNING = new LeaseTtl(30, 29, 1, List.of());
  private static final LeaseTtl HELD = new LeaseTtl(30, LeaseTtl.HOLD_SECONDS, 1, List.of());
  private static final LeaseTtl EXPIRED = new LeaseTtl(30, -2, 1, List.of());
  private static final LeaseTtl REVOKED = new LeaseTtl(0, -1, 1, List.of());
  private static final long NOW = 1_000;
  private static final long LATER = 15_000;

  private final ActiveLease lease = new ActiveLease();

  private void poll(LeaseTtl answer) {
    lease.requestSent();
    lease.polled(answer, NOW, NOW);
  }

  private void renew() {
    assertThat(lease.needsRenewal(NOW)).isTrue();
    lease.requestSent();
    assertThat(lease.needsRenewal(NOW)).isFalse();
    lease.renewed(NOW);
  }

  private void release() {
    poll(HELD);
    assertThat(lease.needsCheckpointDeleted(NOW)).isFalse();
    lease.setGoal(false, false);
    assertThat(lease.needsCheckpointDeleted(NOW)).isTrue();
    lease.checkpointDeleted();
    renew();
  }

  @Test
  void countsAsHeldOnlyAfterCheckpointRenewalAndPoll() {
    assertThat(lease.needsCheckpoint()).isFalse();
    poll(RUNNING);
    assertThat(lease.needsCheckpoint()).isTrue();
    lease.checkpointSet();
    poll(HELD);
    assertThat(lease.isHeld()).isFalse();
    renew();
    assertThat(lease.isHeld()).isFalse();
    assertThat(lease.isBeingHeld()).isTrue();

    poll(HELD);
    assertThat(lease.hasAcceptedHold()).isTrue();
    assertThat(lease.isBeingHeld()).isFalse();
  }

  @Test
  void givesUpHoldAfterTwoAttemptsUntilElection() {
    poll(RUNNING);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(lease.hasRefusedHold()).isFalse();
      lease.checkpointSet();
      renew();
      assertThat(lease.hasRefusedHold()).isFalse();
      poll(RUNNING);
    }
    assertThat(lease.hasRefusedHold()).isTrue();
    assertThat(lease.needsCheckpoint()).isFalse();
    assertThat(lease.needsRenewal(NOW)).isFalse();
    assertThat(lease.needsRenewal(LATER)).isTrue();

    lease.leaderChanged();
    poll(RUNNING);
    assertThat(lease.needsCheckpoint()).isTrue();
  }

  @Test
  void distrustsPollThatOverlapsElection() {
    lease.requestSent();
    lease.leaderChanged();
    lease.polled(HELD, NOW, NOW);

    assertThat(lease.isHeld()).isFalse();
    assertThat(lease.needsPoll(NOW)).isTrue();
  }

  @Test
  void renewsAgainIfCheckpointOvertakesRenewal() {
    poll(RUNNING);
    lease.requestSent();
    lease.checkpointSet();
    lease.renewed(NOW);
    assertThat(lease.needsRenewal(NOW)).isTrue();

    lease.requestSent();
    lease.checkpointDeleted();
    lease.renewed(NOW);
    assertThat(lease.needsRenewal(NOW)).isTrue();
  }

  @Test
  void pollsHeldLeaseOnlyWhileItsClientIsElsewhere() {
    poll(HELD);
    assertThat(lease.hasAcceptedHold()).isFalse();
    assertThat(lease.needsPoll(LATER)).isFalse();

    lease.setGoal(true, true);
    assertThat(lease.needsPoll(NOW)).isFalse();
    assertThat(lease.needsPoll(LATER)).isTrue();
    assertThat(lease.dependsOnGuard()).isFalse();
  }

  @Test
  void countsAsReleasedOnlyAfterPoll() {
    release();
    assertThat(lease.isReleased()).isFalse();

    poll(RUNNING);
    assertThat(lease.isReleased()).isTrue();
    assertThat(lease.needsRenewal(LATER)).isFalse();
    assertThat(lease.needsCheckpoint()).isFalse();
  }

  @Test
  void deletesCheckpointThatOnlyElectionWouldShow() {
    lease.setGoal(false, false);
    poll(RUNNING);

    assertThat(lease.isReleased()).isFalse();
    assertThat(lease.needsCheckpointDeleted(NOW)).isTrue();
  }

  @Test
  void repeatsReleaseThatHadNoEffect() {
    release();
    poll(HELD);
    assertThat(lease.isStuck()).isTrue();
    assertThat(lease.needsCheckpointDeleted(NOW)).isFalse();
    assertThat(lease.needsCheckpointDeleted(LATER)).isTrue();

    poll(REVOKED);
    assertThat(lease.isStuck()).isFalse();
    assertThat(lease.needsCheckpointDeleted(LATER)).isFalse();
  }

  @Test
  void pollsExpiredLeaseButNeverRenewsIt() {
    lease.checkpointSet();
    poll(EXPIRED);

    assertThat(lease.isOver()).isTrue();
    assertThat(lease.isBeingHeld()).isFalse();
    assertThat(lease.needsRenewal(LATER)).isFalse();
    assertThat(lease.needsPoll(NOW)).isFalse();
    assertThat(lease.needsPoll(LATER)).isTrue();
  }

  @Test
  void pollsAfterFailedRenewal() {
    poll(RUNNING);
    lease.requestSent();
    lease.renewalFailed(NOW);

    assertThat(lease.isKnown()).isFalse();
    assertThat(lease.needsPoll(LATER)).isTrue();
  }

  @Test
  void inheritsOnlyHoldThatIsSeenAndStillWanted() {
    poll(RUNNING);
    assertThat(lease.hasInheritedHold()).isFalse();
    poll(HELD);
    assertThat(lease.hasInheritedHold()).isTrue();
    lease.setGoal(false, false);
    assertThat(lease.hasInheritedHold()).isFalse();
  }
}
