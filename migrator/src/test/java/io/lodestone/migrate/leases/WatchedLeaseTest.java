package io.lodestone.migrate.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.migrate.cluster.LeaseTtl;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatchedLeaseTest {
  private final WatchedLease lease = new WatchedLease(1);

  private void poll(long second, long remaining, long term) {
    lease.observe(
        new LeaseTtl(30, remaining, term, List.of("lock")), second * 1_000, second * 1_000 + 30);
  }

  @Test
  void seesRenewalOfClient() {
    poll(100, 25, 1);
    poll(110, 25, 1);
    assertThat(lease.holder(100_000, false)).isEqualTo(WatchedLease.Holder.PRESENT);
  }

  @Test
  void takesOwnRenewalForNoClient() {
    poll(100, 9, 1);
    renew(100_030);
    poll(111, 19, 1);
    assertThat(lease.isTrusted()).isFalse();
  }

  @Test
  void keepsTrustButNamesNoClientAfterElection() {
    poll(100, 9, 1);
    poll(111, 28, 2);
    assertThat(lease.isTrusted()).isTrue();
    assertThat(lease.holder(100_000, false)).isEqualTo(WatchedLease.Holder.UNDECIDED);
  }

  @Test
  void renewsWithoutPollIfThatIsLate() {
    poll(100, 29, 1);
    assertThat(lease.isDueForBatch(118_000, true)).isFalse();
    assertThat(lease.isDueForBatch(121_000, true)).isTrue();
  }

  @Test
  void leavesLeaseThatMayHaveRunOutFromBatches() {
    poll(100, 29, 1);
    assertThat(lease.isDueForBatch(129_000, true)).isFalse();
  }

  @Test
  void keepsTrustIfOwnRenewalMayHideClient() {
    poll(100, 29, 1);
    renew(121_000);
    poll(135, 16, 1);
    assertThat(lease.isTrusted()).isTrue();
  }

  @Test
  void ignoresPollThatOverlapsOwnRenewal() {
    poll(100, 9, 1);
    assertThat(lease.tryBeginRenewal(100_500)).isTrue();
    poll(102, 29, 1);
    assertThat(lease.holder(100_000, false)).isNotEqualTo(WatchedLease.Holder.PRESENT);
  }

  @Test
  void seesRenewalOfHeldLease() {
    poll(100, LeaseTtl.HOLD_SECONDS - 5, 1);
    poll(110, LeaseTtl.HOLD_SECONDS - 5, 1);
    assertThat(lease.holder(100_000, false)).isEqualTo(WatchedLease.Holder.PRESENT);
  }

  @Test
  void endsTrustInHeldLeaseOneTtlAfterItsRenewal() {
    poll(100, LeaseTtl.HOLD_SECONDS - 5, 1);
    poll(120, LeaseTtl.HOLD_SECONDS - 25, 1);
    assertThat(lease.holder(100_000, false)).isEqualTo(WatchedLease.Holder.UNDECIDED);
    poll(127, LeaseTtl.HOLD_SECONDS - 32, 1);
    assertThat(lease.holder(100_000, false)).isEqualTo(WatchedLease.Holder.GONE);
  }

  private void renew(long millis) {
    assertThat(lease.tryBeginRenewal(millis)).isTrue();
    lease.endRenewal(millis + 30, true);
  }
}
