package io.lodestone.migrate.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.fence.AlarmFence;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.OldToken;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
final class RaftIndexesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @MethodSource("io.lodestone.sandbox.EtcdRelease#testedMinors")
  void raisesFencedClusterOnlyIfAuthenticationIsOn(String minor) throws Exception {
    try (EtcdCluster first = start(minor, "behind");
        EtcdCluster second = start(minor, "ahead");
        EtcdConnection behind = connect(first);
        EtcdConnection ahead = connect(second)) {
      assertThat(HarmlessProposals.send(ahead, 100)).isPositive();
      RaftIndexes.catchUp(behind, ahead);
      assertThat(RaftIndexes.of(behind)).isLessThan(RaftIndexes.of(ahead));

      enableAuthentication(first);
      enableAuthentication(second);
      OldToken token = OldToken.from(second.endpoints().get(0), "root", "r");
      long revision = new AlarmFence(behind).raise();
      RaftIndexes.catchUp(behind, ahead);

      token.assertRefusedAt(first.endpoints().get(0));
      assertThat(RaftIndexes.missing(behind, ahead)).isZero();
      assertThat(behind.revision()).isEqualTo(revision);
    }
  }

  private EtcdCluster start(String minor, String name) throws Exception {
    return EtcdCluster.of(EtcdRelease.of(minor), folder.resolve(name)).token(name).start();
  }

  private static EtcdConnection connect(EtcdCluster cluster) {
    return EtcdConnection.open(ClientOptions.of(cluster.endpoints().get(0)).withUser("root", "r"));
  }

  private static void enableAuthentication(EtcdCluster cluster) throws Exception {
    cluster.etcdctl("user", "add", "root:r");
    cluster.etcdctl("user", "grant-role", "root", "root");
    cluster.etcdctl("auth", "enable");
  }
}
