package io.lodestone.migrate.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.leases.RenewalSchedule.Lane;
import io.lodestone.revisions.LeasePolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RenewalScheduleTest {
  private static final LeaseId ONE = new LeaseId(1);
  private static final LeaseId TWO = new LeaseId(2);
  private static final long WEEK_SECONDS = 7 * 86_400;

  private final RenewalSchedule schedule = new RenewalSchedule();

  private List<LeaseId> due(Lane lane, long now) {
    return schedule.due(lane, now, 10);
  }

  @Test
  void leaseIsDueFromThirdOfItsTtlUntilItIsRenewed() {
    schedule.addFresh(ONE, 30, 0);

    assertThat(schedule.hasDueSince(9_999)).isFalse();
    assertThat(schedule.hasDueSince(10_000)).isTrue();
    assertThat(due(Lane.USUAL, 9_999)).isEmpty();
    assertThat(due(Lane.USUAL, 10_000)).containsExactly(ONE);
    assertThat(due(Lane.USUAL, 11_000)).containsExactly(ONE);
    assertThat(schedule.hasDueSince(10_000)).isTrue();

    schedule.renewed(ONE, 30, 11_000);

    assertThat(due(Lane.USUAL, 20_999)).isEmpty();
    assertThat(schedule.hasDueSince(20_999)).isFalse();
    assertThat(due(Lane.USUAL, 21_000)).containsExactly(ONE);
  }

  @Test
  void offersLeaseThatExpiresFirst() {
    schedule.addDue(ONE, 40, 0);
    schedule.addDue(TWO, 12, 1_000);

    assertThat(schedule.due(Lane.USUAL, 1_000, 1)).containsExactly(TWO);
  }

  @Test
  void longLeaseChangesLaneAsItRunsOut() {
    schedule.addFresh(ONE, 300, 0);

    assertThat(due(Lane.RELAXED, 269_999)).containsExactly(ONE);
    assertThat(due(Lane.USUAL, 270_000)).containsExactly(ONE);
    assertThat(due(Lane.RELAXED, 270_000)).isEmpty();
  }

  @Test
  void backlogDoesNotHideShortLease() {
    for (int id = 3; id < 1_000; id++) {
      schedule.addDue(new LeaseId(id), 0);
    }
    schedule.addFresh(ONE, 3, 60_000);

    assertThat(due(Lane.URGENT, 61_000)).containsExactly(ONE);
    assertThat(due(Lane.USUAL, 61_000)).hasSize(10);
  }

  @Test
  void learnsTtlOfSeveralDaysFromFirstRenewal() {
    schedule.addDue(ONE, 0);
    schedule.renewed(ONE, WEEK_SECONDS, 0);

    assertThat(schedule.hasDueSince(WEEK_SECONDS * 1_000 / 3 - 1)).isFalse();
  }

  @Test
  void keepsRenewingHeldLeaseByItsGrantedTtl() {
    schedule.addDue(ONE, 30, 0);
    schedule.renewed(ONE, LeasePolicy.HOLD_SECONDS - 60, 0);

    assertThat(due(Lane.USUAL, 10_000)).containsExactly(ONE);
  }

  @Test
  void lateAnswerDoesNotBringBackRemovedLease() {
    schedule.addDue(ONE, 30, 0);
    assertThat(due(Lane.USUAL, 0)).containsExactly(ONE);

    assertThat(schedule.remove(ONE)).isTrue();
    schedule.renewed(ONE, 30, 0);

    assertThat(schedule.isEmpty()).isTrue();
    assertThat(due(Lane.USUAL, 60_000)).isEmpty();
  }
}
