package io.lodestone.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ComparisonResult.Proof;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterComparisonTest {
  @TempDir Path folder;

  private EtcdCluster start(String name) throws Exception {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).start();
  }

  private static EtcdConnection connect(EtcdCluster cluster) {
    return EtcdConnection.open(ClientOptions.of(cluster.endpoints().get(0)));
  }

  @Test
  void newestKeysAreEqualAfterACompactionAndDifferOnceASideIsStuck() throws Exception {
    try (EtcdCluster one = start("one");
        EtcdCluster other = start("other");
        EtcdConnection source = connect(one);
        EtcdConnection destination = connect(other)) {
      ClusterComparison comparison = new ClusterComparison(source, destination, folder);
      for (EtcdCluster side : new EtcdCluster[] {one, other}) {
        side.etcdctl("put", "k", "v");
        side.etcdctl("compact", "--physical", "2");
      }

      ComparisonResult compacted = comparison.newestKeys();
      assertThat(compacted.equal()).isTrue();
      assertThat(compacted.proof()).isEqualTo(Proof.HASH_KV);
      assertThat(compacted.compactRevision()).isEqualTo(2);

      one.etcdctl("put", "x", "v");

      ComparisonResult stuck = comparison.newestKeys();
      assertThat(stuck.keys()).containsExactly(ByteString.copyFromUtf8("x"));
      assertThat(stuck.revision()).isEqualTo(2);
      assertThat(stuck.lastRevision()).isEqualTo(3);
      assertThat(stuck.nonKeyDifferences()).hasSize(1);
    }
  }

  private static void grant(EtcdConnection cluster, long id, long ttlSeconds) {
    cluster.write(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build());
  }

  @Test
  void namesDifferingLeasesOfEveryBatch() throws Exception {
    try (EtcdCluster one = start("one");
        EtcdCluster other = start("other");
        EtcdConnection source = connect(one);
        EtcdConnection destination = connect(other)) {
      for (long id = 2; id <= 250; id++) {
        grant(source, id, 600);
        grant(destination, id, id == 240 ? 700 : 600);
      }
      grant(source, 1, 600);
      grant(destination, 251, 600);

      assertThat(new LeaseComparison(source, destination).differences())
          .containsExactly(
              "lease " + new LeaseId(1) + ": 600 s / none",
              "lease " + new LeaseId(240) + ": 600 s / 700 s",
              "lease " + new LeaseId(251) + ": none / 600 s");
    }
  }

  @Test
  void aReplicaOfAnotherClusterIsRefused() throws Exception {
    try (EtcdCluster one = start("one");
        EtcdCluster other = start("other");
        EtcdConnection source = connect(one);
        EtcdConnection replica = connect(other)) {
      assertThatThrownBy(() -> ClusterComparison.ofReplica(source, replica, folder))
          .isInstanceOfSatisfying(
              LodestoneException.class,
              e -> assertThat(e.remedies()).containsExactly(ComparisonRemedy.NAME_OWN_SOURCE));
    }
  }
}
