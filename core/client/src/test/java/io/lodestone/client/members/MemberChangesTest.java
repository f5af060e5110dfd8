package io.lodestone.client.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the members of stock etcd. The learner is never started. */
@Tag("slow")
@Tag("ci")
final class MemberChangesTest {
  private static final MemberRetry RETRY = MemberRetry.within(Duration.ofMinutes(1), "none");

  private final List<String> peerUrls = List.of("http://127.0.0.1:" + FreePorts.take());

  @TempDir Path folder;

  @Test
  void repeatsChangesThroughFollower() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder).members(3).start();
        EtcdConnection all =
            EtcdConnection.open(ClientOptions.of(etcd.endpoints().toArray(String[]::new)));
        EtcdConnection follower = all.alone(findFollower(all).endpoint())) {
      MemberChanges changes = MemberChanges.of(follower);

      long id = addLearner(changes);
      assertThat(addLearner(changes)).isEqualTo(id);
      RETRY.run("removing", () -> changes.remove(id));
      changes.remove(id);
      assertThat(changes.list()).hasSize(3);

      // Within the same second, etcd would pick the removed id again.
      long again = addLearner(changes);
      assertThat(again).isNotEqualTo(id);
      assertThat(changes.list())
          .filteredOn(Member::getIsLearner)
          .extracting(Member::getID)
          .containsExactly(again);
    }
  }

  @Test
  void reportsWhyPromotionHasTimedOut() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder).start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)))) {
      MemberChanges changes = MemberChanges.of(cluster);
      long id = addLearner(changes);
      MemberRetry once = MemberRetry.within(Duration.ZERO, "start the learner");

      assertThatThrownBy(() -> once.run("promoting", () -> changes.promote(id)))
          .hasMessageContainingAll("promoting did not succeed", "in sync with leader");
    }
  }

  private static MemberStatus findFollower(EtcdConnection cluster) throws InterruptedException {
    return RETRY.until(
        "electing",
        () ->
            ClusterSurvey.of(cluster).withLeader().stream()
                .filter(one -> !one.leads())
                .findFirst());
  }

  private long addLearner(MemberChanges changes) throws InterruptedException {
    return RETRY.until("adding", () -> Optional.of(changes.addLearner(peerUrls))).getID();
  }
}
