package io.lodestone.migrate.leases;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import org.junit.jupiter.api.Test;

final class WatchedLeaseTest {
  private final WatchedLease lease = new WatchedLease();

  private void poll(long second, long remaining, long term) {
    lease.observe(
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRaftTerm(term))
            .setGrantedTTL(30)
            .setTTL(remaining)
            .addKeys(ByteString.copyFromUtf8("lock"))
            .build(),
        second * 1_000,
        second * 1_000 + 30);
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

  private void renew(long millis) {
    assertThat(lease.tryBeginRenewal(millis)).isTrue();
    lease.endRenewal(millis + 30, true);
  }
}
