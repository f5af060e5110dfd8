package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.OldToken;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class RestoredRaftIndexTest {
  @TempDir Path folder;

  @Test
  void keepsTheFormulaThatOtherReleasesUse() {
    assertThat(new RestoredRaftIndex().choose(2_000_000_000L)).isEqualTo(201_000_000_000_000L);
    assertThat(new RestoredRaftIndex().choose(Long.MAX_VALUE)).isGreaterThan(Long.MAX_VALUE / 2);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("io.lodestone.sandbox.EtcdRelease#testedMinors")
  void refusesTokensOfOldClusterAndOfEarlierRestore(String minor) throws Exception {
    OldToken token;
    try (EtcdCluster old = plan(minor, "old").start()) {
      old.etcdctl("put", "key", "old");
      old.etcdctl("user", "add", "root:r");
      old.etcdctl("user", "grant-role", "root", "root");
      old.etcdctl("auth", "enable");
      old.etcdctl("--user=root:r", "snapshot", "save", snapshot().toString());
      for (int write = 0; write < 10; write++) {
        old.etcdctl("--user=root:r", "put", "key", "lost");
      }
      token = OldToken.from(old.endpoints().get(0), "root", "r");
    }

    EtcdCluster.Plan first = restoreOneByOne(plan(minor, "first").members(3), 0);
    try (EtcdCluster restored = first.start()) {
      restored.endpoints().forEach(token::assertRefusedAt);
      restored.etcdctl("--user=root:r", "put", "key", "new");
    }
    try (EtcdCluster restarted = first.start()) {
      assertThat(restarted.etcdctl("--user=root:r", "get", "key")).contains("new");
      token = OldToken.from(restarted.endpoints().get(0), "root", "r");
    }
    Restore stoppedMember = Restore.from(RestoreSource.memberDirectory(first.dataDir("m1")));
    assertThat(stoppedMember.plan().revision()).isEqualTo(3);

    try (EtcdCluster again = restoreOneByOne(plan(minor, "second"), 1_000).start()) {
      token.assertRefusedAt(again.endpoints().get(0));
    }
  }

  private EtcdCluster.Plan restoreOneByOne(EtcdCluster.Plan plan, long bump) throws Exception {
    ClusterSpec cluster =
        InitialCluster.parse(
            plan.token(), plan.peerUrls().entrySet().stream().map(Object::toString).toList());
    for (String member : plan.peerUrls().keySet()) {
      Restore.from(RestoreSource.snapshotFile(snapshot()))
          .into(RestoreTarget.dataDirectory(plan.dataDir(member), member, cluster))
          .withBump(RevisionBump.of(bump))
          .run();
    }
    return plan;
  }

  private EtcdCluster.Plan plan(String minor, String name) {
    return EtcdCluster.of(EtcdRelease.of(minor), folder.resolve(name)).flags("--bcrypt-cost=4");
  }

  private Path snapshot() {
    return folder.resolve("snapshot.db");
  }
}
