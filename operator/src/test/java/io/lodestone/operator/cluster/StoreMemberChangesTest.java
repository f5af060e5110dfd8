package io.lodestone.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.members.MemberChanges;
import io.lodestone.client.members.MemberRetry;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls that {@link StoreMembership} makes, against a store of three members. */
@Tag("slow")
@Tag("ci")
final class StoreMemberChangesTest {
  private static final MemberRetry RETRY = MemberRetry.within(Duration.ofMinutes(1), "none");

  @Test
  void changesMembersWhileOneEndpointIsDown() throws Exception {
    String unstarted = "http://127.0.0.1:" + FreePorts.take();
    List<String> peerUrls = List.of("http://127.0.0.1:" + FreePorts.take());
    try (EmbeddedCluster store = EmbeddedCluster.of(3).start();
        EtcdConnection cluster =
            EtcdConnection.open(
                ClientOptions.of(
                    unstarted, store.endpoints()[0], store.endpoints()[1], store.endpoints()[2]))) {
      MemberChanges changes = MemberChanges.of(cluster);

      long id = RETRY.until("adding", () -> Optional.of(changes.addLearner(peerUrls))).getID();
      assertThat(changes.list()).filteredOn(Member::getIsLearner).hasSize(1);
      assertThatThrownBy(() -> changes.promote(id)).hasMessageContaining("in sync with leader");

      RETRY.run("removing", () -> changes.remove(id));
      assertThat(changes.list()).hasSize(3);
    }
  }
}
