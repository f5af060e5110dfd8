package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthRoleAddRequest;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.SecuredEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of passwords and of authentication, which leave all users and roles as they are. */
@Tag("slow")
@Tag("ci")
final class AuthChangesTest {
  /** Five polls. */
  private static final Duration QUIET = Duration.ofSeconds(1);

  @TempDir Path folder;
  private final AtomicInteger changes = new AtomicInteger();

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void reportsEachChangeOnce(String version) throws Exception {
    try (TestCluster cluster = TestCluster.start(EtcdRelease.of(version), folder, 1);
        EtcdConnection root =
            EtcdConnection.open(TestCluster.options(cluster.etcd).withUser("root", "top"))) {
      addUsers(cluster.etcd);
      followChanges(cluster, root);
    }
  }

  @Test
  void reportsEachChangeOnceToClientWithCertificateOfRoot() throws Exception {
    EtcdCluster.ClientTls files = SecuredEtcd.root();
    TlsOptions tls =
        new TlsOptions(
            Optional.of(files.caFile()),
            Optional.of(files.certificate()),
            Optional.of(files.key()),
            Optional.empty(),
            false);
    try (TestCluster cluster =
            new TestCluster(
                SecuredEtcd.withoutUsers(EtcdRelease.of("3.4"), folder).start(), folder);
        EtcdConnection root =
            EtcdConnection.open(
                ClientOptions.of("https://" + cluster.etcd.endpoints().get(0)).withTls(tls))) {
      addUsers(cluster.etcd);
      followChanges(cluster, root);
    }
  }

  @Test
  void reportsChangeThatFollowsTheOpeningOfStreamWithoutBase() throws Exception {
    try (TestCluster cluster = TestCluster.start(EtcdRelease.of("3.5"), folder, 1)) {
      RevisionStream stream =
          cluster
              .living(cluster.connection, cluster.follow())
              .reportingAuthChangesTo(changes::incrementAndGet)
              .openAfter(1);
      try (stream) {
        cluster.connection.write(
            AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName("app").build());

        awaitChanges(1);
      }
    }
  }

  @Test
  void comparesCopyWithAuthRevisionOf34() throws Exception {
    try (TestCluster cluster = TestCluster.start(EtcdRelease.of("3.4"), folder, 1)) {
      assertThat(UserGrants.haveChanged(cluster.connection, List.of(AuthState.INITIAL))).isFalse();

      cluster.etcd.etcdctl("user", "add", "passing:by");
      cluster.etcd.etcdctl("user", "delete", "passing");

      assertThat(UserGrants.haveChanged(cluster.connection, List.of(AuthState.INITIAL))).isTrue();
      assertThat(UserGrants.haveChanged(cluster.connection, List.of(new AuthState(false, 3))))
          .isFalse();
    }
  }

  private static void addUsers(EtcdCluster etcd) throws Exception {
    etcd.etcdctl("user", "add", "root:top");
    etcd.etcdctl("role", "add", "root");
    etcd.etcdctl("user", "grant-role", "root", "root");
    etcd.etcdctl("user", "add", "app:leaked");
  }

  private void followChanges(TestCluster cluster, EtcdConnection root) throws Exception {
    try (RevisionStream stream =
        cluster
            .living(root, cluster.follow())
            .reportingAuthChangesTo(changes::incrementAndGet)
            .openAtBase(Reason.INITIAL)) {
      Collected.atBase(stream).readTo(1);
      awaitChanges(0);

      cluster.etcd.etcdctl("auth", "enable");
      awaitChanges(1);

      root.write(
          AuthGrpc.getUserChangePasswordMethod(),
          AuthUserChangePasswordRequest.newBuilder().setName("app").setPassword("new").build());
      awaitChanges(2);

      cluster.etcd.etcdctl("--user", "root:top", "auth", "disable");
      awaitChanges(3);
    }
  }

  private void awaitChanges(int count) {
    await()
        .during(QUIET)
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(changes).hasValue(count));
  }
}
