package io.lodestone.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.Consent;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.InspectionFinding.Kind;
import io.lodestone.inspect.space.Reclaim;
import io.lodestone.inspect.space.ReclaimPlan;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three members of stock etcd, of which the endpoints name two, and a load balancer. */
@NullMarked
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SharedAddressInspectionTest {
  private EtcdCluster etcd;
  private FlakyTcpProxy service;
  private ClientOptions options;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder).members(3).flags("--log-level=info").start();
    service = FlakyTcpProxy.to(etcd.endpoints().get(0));
    options =
        ClientOptions.of(etcd.endpoints().get(0), etcd.endpoints().get(1), service.endpoint());
  }

  @AfterAll
  void stop() throws IOException {
    service.close();
    etcd.close();
  }

  @Test
  void doesNotCompareMemberWithItself() throws Exception {
    service.redirect(etcd.endpoints().get(0));

    assertThat(new ConsistencyInspection(options, Long.MAX_VALUE).inspect())
        .extracting(InspectionFinding::kind)
        .containsExactly(Kind.MEMBERSHIP, Kind.MEMBERS_EQUAL);
  }

  @Test
  void countsMemberOnceInHealth() {
    service.redirect(etcd.endpoints().get(0));
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      assertThat(new HealthInspection(cluster).inspect().toString())
          .contains("only 2 could be inspected");
    }
  }

  @Test
  void defragmentsEachMemberOnce() throws Exception {
    service.redirect(etcd.endpoints().get(2));
    Reclaim reclaim = Reclaim.of(options);
    ReclaimPlan plan = reclaim.plan();
    service.balance(etcd.endpoints());

    assertThat(reclaim.run(plan, Consent.NONE).shortfalls()).isEmpty();

    for (EtcdMember member : etcd.members()) {
      assertThat(member.log()).containsOnlyOnce("starting defragment");
    }
  }
}
