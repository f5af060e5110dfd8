package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.authpb.UserAddOptions;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserAddRequest;
import io.lodestone.api.etcdserverpb.AuthUserDeleteRequest;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.OwnThread;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UserGrantsTest {
  private static final int CHANGES = 300;

  @TempDir Path folder;

  @Test
  void usersThatGoWhileTheyAreListedDoNoHarm() throws Exception {
    try (TestCluster cluster = TestCluster.start(EtcdRelease.of("3.4"), folder, 1)) {
      cluster.etcd.etcdctl("user", "add", "stays:s");
      CompletableFuture<Void> changes = OwnThread.run(() -> comeAndGo(cluster.connection));
      while (!changes.isDone()) {
        assertThat(UserGrants.of(cluster.connection).users()).containsKey("stays");
      }
      changes.join();
      assertThat(UserGrants.of(cluster.connection).users()).containsOnlyKeys("stays");
    }
  }

  private static void comeAndGo(EtcdConnection connection) {
    AuthUserAddRequest add =
        AuthUserAddRequest.newBuilder()
            .setName("goes")
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build();
    AuthUserDeleteRequest delete = AuthUserDeleteRequest.newBuilder().setName("goes").build();
    for (int i = 0; i < CHANGES; i++) {
      connection.write(AuthGrpc.getUserAddMethod(), add);
      connection.write(AuthGrpc.getUserDeleteMethod(), delete);
    }
  }
}
