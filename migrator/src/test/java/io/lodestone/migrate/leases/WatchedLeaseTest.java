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
    lease.renewed(100_030, 100_060);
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
}
