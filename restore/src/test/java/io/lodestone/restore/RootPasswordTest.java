package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.restore.users.RecordedUsers;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class RootPasswordTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"--new-user-password=old", "--no-password"})
  void changesOnlyPasswordOfRoot(String oldPassword) throws Exception {
    Path snapshot = folder.resolve("snapshot.db");
    try (EtcdCluster old = plan("old").start()) {
      old.etcdctl("put", "key", "kept");
      old.etcdctl("user", "add", "root", oldPassword);
      old.etcdctl("user", "add", "app:own");
      old.etcdctl("user", "grant-role", "root", "root");
      old.etcdctl("user", "grant-role", "app", "root");
      old.etcdctl("auth", "enable");
      old.etcdctl("--user=app:own", "snapshot", "save", snapshot.toString());
    }
    Restore restore = Restore.from(RestoreSource.snapshotFile(snapshot));
    RecordedUsers users = restore.recordedUsers();
    assertThat(users.rejects("app", "own")).isFalse();
    assertThat(users.rejects("root", "new")).isTrue();

    EtcdCluster.Plan next = plan("new");
    ClusterSpec cluster = InitialCluster.parse("m1=" + next.peerUrls().get("m1"));
    restore
        .into(RestoreTarget.dataDirectory(next.dataDir("m1"), "m1", cluster))
        .withRootPassword("new", "salt")
        .run();

    try (EtcdCluster restored = next.start()) {
      assertThat(restored.etcdctl("--user=root:new", "get", "key")).contains("kept");
      assertThat(restored.etcdctl("--user=app:own", "get", "key")).contains("kept");
      assertThatThrownBy(() -> restored.etcdctl("--user=root:old", "get", "key"))
          .hasMessageContaining("authentication failed");
    }
  }

  private EtcdCluster.Plan plan(String name) {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).flags("--bcrypt-cost=4");
  }
}
