package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.backup.DatabaseEdits;
import io.lodestone.backup.SourceHashPolicy;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.DivergedMember;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent with the default hash settings, on three members of stock etcd above their limit. */
@NullMarked
@Tag("slow")
final class LargeDivergedMemberTest {
  private static final String HASHES = "etcd_mvcc_hash_rev_duration_seconds_count";
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir Path folder;

  @Test
  void reportsDivergedMemberAndFollowsMajorityWithoutHashKv() throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).members(3).start();
        EtcdConnection cluster =
            EtcdConnection.open(ClientOptions.of(etcd.endpoints().toArray(String[]::new)));
        Repository repository = Repository.openOrCreate(ObjectStores.open(address()))) {
      Lineage lineage = new Lineage(cluster.clusterId().value(), 1);
      fillBeyondHashLimit(cluster);
      etcd.etcdctl("put", "price", "price-is-right");
      DatabaseEdits.replace(etcd, 0, "is-right", "is-wrong");

      try (RunningDaemon agent = agent(etcd.endpoints().get(0), "inspect")) {
        agent.awaitMetric(
            "lodestone_agent_backup_finding{cluster=\"prod\",kind=\"member_excluded\"}", 1);
        agent.awaitMetric("lodestone_agent_inspection_differing_members{cluster=\"prod\"}", 1);
        await()
            .atMost(PATIENCE)
            .until(() -> new MemberChecks(repository.log(lineage)).read().open().isEmpty());
      }
      assertThat(new MemberChecks(repository.log(lineage)).read().excluded())
          .extracting(DivergedMember::name)
          .containsExactly("m1");

      // The drill skips m1, so it passes only if the backup now has the majority's value.
      try (RunningDaemon agent = agent(String.join(",", etcd.endpoints()), "drill")) {
        agent.awaitMetric("lodestone_agent_proved_revision{cluster=\"prod\"}", 1);
      }
      assertThat(new DrillProofs(repository.log(lineage)).last().map(DrillProof::source))
          .contains(true);
      for (Endpoint member : cluster.endpoints()) {
        assertThat(cluster.metrics().sums(member, Set.of(HASHES))).containsEntry(HASHES, 0.0);
      }
    }
  }

  private RunningDaemon agent(String endpoints, String task) throws Exception {
    return new RunningDaemon(
        folder,
        "agent",
        "clusters:",
        "  prod: {source: {endpoints: [%s]}, repository: %s, schedules: {%s: '0/2 * * * * ?'}}"
            .formatted(endpoints, address(), task));
  }

  private String address() {
    return folder.resolve("repository").toString();
  }

  private static void fillBeyondHashLimit(EtcdConnection cluster) {
    ByteString value = ByteString.copyFrom(new byte[256 << 10]);
    for (long bytes = 0; bytes <= SourceHashPolicy.DEFAULT.maxBytes(); bytes += value.size()) {
      cluster.write(
          KVGrpc.getPutMethod(),
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("key-" + bytes))
              .setValue(value)
              .build());
    }
  }
}
