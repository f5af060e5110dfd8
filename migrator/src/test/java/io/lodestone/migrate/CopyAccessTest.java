package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.copy.KeyCopy;
import io.lodestone.migrate.copy.KeyCopyOptions;
import io.lodestone.migrate.copy.KeyCopyReport;
import io.lodestone.migrate.copy.KeyMapping;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies between clusters that let nobody do more than a copy needs, or have no room. */
@Tag("slow")
final class CopyAccessTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String PASSWORD = "p";
  private static final int VALUES = 200;

  @TempDir Path folder;

  private static ClientOptions reach(EtcdCluster cluster) {
    return Secured.withPassword(cluster.endpoints());
  }

  private static KeyCopyReport once(ClientOptions from, ClientOptions to)
      throws IOException, InterruptedException {
    KeyCopyOptions options =
        new KeyCopyOptions(
            from,
            to,
            new KeyMapping(ByteString.copyFromUtf8("app/"), ByteString.copyFromUtf8("copy/")),
            Optional.empty(),
            128,
            true,
            true,
            false,
            TIMEOUT);
    return new KeyCopy(options, report -> {}).run(Consent.NONE).result();
  }

  @Test
  void overTlsByUsersWhoMayDoNothingElse() throws Exception {
    try (EtcdCluster from = SecuredEtcd.of(EtcdRelease.of("3.5"), folder.resolve("from")).start();
        EtcdCluster to =
            SecuredEtcd.of(EtcdRelease.of("3.4"), folder.resolve("to")).token("other").start()) {
      from.etcdctl("put", "app/greeting", "hello");
      from.etcdctl("put", "secret", "not for the reader");
      to.etcdctl("put", "mine", "stays");
      addUser(from, "reader", "read", "app/");
      addUser(to, "writer", "readwrite", "copy/", "lodestone/copy/");
      ClientOptions source = reach(from).withUser("reader", PASSWORD);
      ClientOptions destination = reach(to).withUser("writer", PASSWORD);

      assertThat(once(source, destination).puts()).isOne();

      try (EtcdConnection copied = EtcdConnection.open(destination)) {
        assertThat(Move.get(copied, "copy/greeting")).isEqualTo("hello");
      }
      ClientOptions stranger = reach(to).withUser("writer", "wrong");
      assertThatThrownBy(() -> once(source, stranger))
          .isInstanceOf(LodestoneException.class)
          .hasMessageContaining("authentication failed");
      to.etcdctl("role", "revoke-permission", "--prefix", "it", "copy/");
      from.etcdctl("put", "app/greeting", "changed");
      assertThatThrownBy(() -> once(source, destination))
          .isInstanceOf(LodestoneException.class)
          .hasMessageContaining("permission denied");
    }
  }

  /** Adds a user who may do that and no more. */
  private static void addUser(
      EtcdCluster cluster, String user, String permission, String... prefixes) throws Exception {
    cluster.etcdctl("user", "add", user + ":" + PASSWORD);
    cluster.etcdctl("role", "add", "it");
    for (String prefix : prefixes) {
      cluster.etcdctl("role", "grant-permission", "--prefix=true", "it", permission, prefix);
    }
    cluster.etcdctl("user", "grant-role", user, "it");
  }

  @Test
  void aFullDestinationEndsTheCopyWhichGoesOnOnceThereIsRoom() throws Exception {
    EtcdCluster.Plan plan =
        SecuredEtcd.of(EtcdRelease.of("3.5"), folder.resolve("to"))
            .token("other")
            .flags("--quota-backend-bytes=2097152");
    try (EtcdCluster from = SecuredEtcd.of(EtcdRelease.of("3.5"), folder.resolve("from")).start();
        EtcdConnection source = EtcdConnection.open(reach(from))) {
      String large = "x".repeat(200_000);
      // etcd counts what it has only ten times a second
      for (int i = 0; i < VALUES; i++) {
        Move.put(source, "app/" + i, large);
      }
      try (EtcdCluster full = plan.start()) {
        assertThatThrownBy(() -> once(reach(from), reach(full)))
            .isInstanceOfSatisfying(
                LodestoneException.class,
                stopped -> assertThat(stopped.hint()).contains("alarm disarm", "again"))
            .hasMessageContaining("quota");
      }
      try (EtcdCluster roomy = plan.flags("--quota-backend-bytes=1073741824").start();
          EtcdConnection destination = EtcdConnection.open(reach(roomy))) {
        roomy.etcdctl("alarm", "disarm");
        KeyCopyReport rest = once(reach(from), reach(roomy));
        assertThat(rest.puts())
            .as("what had been copied before is not again")
            .isBetween(1L, VALUES - 1L);
        assertThat(Move.get(destination, "copy/99")).isEqualTo(large);
      }
    }
  }
}
