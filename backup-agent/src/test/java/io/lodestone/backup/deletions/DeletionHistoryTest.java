package io.lodestone.backup.deletions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.backup.Backup;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.AmbiguousDeletionException;
import io.lodestone.repository.deletions.DeletionReports;
import io.lodestone.repository.deletions.DeletionRule;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Looks for mass deletions in backups of stock etcd that no alarm has watched. */
@Tag("slow")
final class DeletionHistoryTest {
  @TempDir Path folder;
  private EtcdCluster etcd;
  private EtcdConnection cluster;
  private Repository repository;
  private Duration elapsed = Duration.ofDays(-1);

  @BeforeEach
  void start() throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder)
            .flags(
                "--unsafe-no-fsync",
                "--max-txn-ops=5000",
                "--heartbeat-interval=20",
                "--election-timeout=200")
            .start();
    cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
    repository =
        Repository.openOrCreate(
            ObjectStores.open(folder.resolve("backup").toString()), Keyset.generate());
    createNamespace("bulk", 2500);
    createNamespace("trial", 300);
    createNamespace("shop", 40);
    fill("/registry/pods/batch/", 120, 0);
    fill("/queue/", 200, 0);
    backup().untilCaughtUp().run();
  }

  @AfterEach
  void stop() {
    repository.close();
    cluster.close();
    etcd.close();
  }

  /** Each backup runs five minutes after the last. */
  private Backup backup() {
    elapsed = elapsed.plusMinutes(5);
    return Backup.of(cluster, repository).clock(clock());
  }

  private Clock clock() {
    return Clock.offset(Clock.systemUTC(), elapsed);
  }

  private Lineage lineage() {
    return new Lineage(cluster.clusterId().value(), 1);
  }

  private void fill(String prefix, int count, long lease) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      txn.addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(ByteString.copyFromUtf8(prefix + i))
          .setLease(lease);
    }
    cluster.write(KVGrpc.getTxnMethod(), txn.build());
  }

  private void createNamespace(String name, int objects) throws Exception {
    etcd.etcdctl("put", "/registry/namespaces/" + name, "active");
    fill("/registry/configmaps/" + name + "/", objects, 0);
  }

  /** Returns the revision before. */
  private long deleteNamespace(String name) throws Exception {
    long before = cluster.revision();
    etcd.etcdctl("put", "/registry/namespaces/" + name, "terminating");
    etcd.etcdctl("del", "--prefix", "/registry/configmaps/" + name + "/");
    etcd.etcdctl("del", "/registry/namespaces/" + name);
    return before;
  }

  private long beforeLastDeletion() throws IOException {
    return new LineageResolver(repository, Clock.systemUTC())
        .toRestore(RecoveryTarget.beforeLast(RecoveryTarget.Incident.MASS_DELETION))
        .revision();
  }

  private List<Long> candidates() {
    return catchThrowableOfType(AmbiguousDeletionException.class, this::beforeLastDeletion)
        .candidates()
        .stream()
        .map(one -> Long.parseLong(one.at()))
        .toList();
  }

  private List<String> menu() throws Exception {
    return new LineageResolver(repository, Clock.systemUTC())
        .moments().stream()
            .skip(1)
            .map(moment -> moment.revision() + " " + moment.description())
            .toList();
  }

  @Test
  @Tag("ci")
  void listsBothNamespacesAndIgnoresPodsAndLeases() throws Exception {
    long trial = deleteNamespace("trial");
    createNamespace("orders", 25);
    long shop = deleteNamespace("shop");
    long lease =
        cluster
            .write(
                LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(600).build())
            .getID();
    fill("/services/", 300, lease);
    backup().untilCaughtUp().run();
    etcd.etcdctl("del", "--prefix", "/registry/pods/");
    etcd.etcdctl("lease", "revoke", Long.toHexString(lease));
    backup().untilCaughtUp().run();

    assertThat(candidates()).containsExactly(shop, trial);
    assertThat(menu())
        .containsExactly(
            shop + " before the namespace shop was deleted",
            trial + " before the namespace trial was deleted");
  }

  @Test
  void listsShortLivedNamespaceAndEarlierAlarm() throws Exception {
    long shop = deleteNamespace("shop");
    backup().untilCaughtUp().run();
    new Marks(repository.log(lineage()))
        .set(new Mark(shop, clock().instant(), Optional.of(Instant.now().plusSeconds(600))));
    elapsed = elapsed.plusHours(1);
    createNamespace("preview", 30);
    long preview = deleteNamespace("preview");
    backup().untilCaughtUp().run();

    assertThat(candidates()).containsExactly(preview, shop);
  }

  @Test
  void namesOldMarkAndSearchesAfterItByTheAgentsRule() throws Exception {
    long shop = deleteNamespace("shop");
    backup().untilCaughtUp().run();
    new Marks(repository.log(lineage()))
        .set(new Mark(shop, clock().instant(), Optional.of(Instant.now().plusSeconds(600))));
    elapsed = elapsed.plusHours(1);
    long queue = cluster.revision();
    etcd.etcdctl("del", "--prefix", "/queue/");
    backup().untilCaughtUp().run();
    assertThat(beforeLastDeletion()).isEqualTo(queue);

    new DeletionReports(repository, lineage())
        .setRule(new DeletionRule(25, 20, List.of("/queue/")));

    assertThat(menu()).containsExactly(shop + " before the namespace shop was deleted");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void findsDeletionBetweenSnapshots(boolean compacted) throws Exception {
    long firstBase = cluster.revision();
    createNamespace("orders", 25);
    long shop = deleteNamespace("shop");
    if (compacted) {
      cluster.compact(cluster.revision());
    }
    backup().snapshot().run();

    assertThat(menu())
        .containsExactly((compacted ? firstBase : shop) + " before the namespace shop was deleted");
  }

  @Test
  void joinsDeletionThatSpansTwoBases() throws Exception {
    long before = cluster.revision();
    etcd.etcdctl("del", "--prefix", "/queue/1");
    backup().snapshot().run();
    etcd.etcdctl("del", "--prefix", "/queue/");
    Backup.of(cluster, repository).clock(clock()).untilCaughtUp().run();

    assertThat(menu())
        .containsExactly(before + " before 200 keys that begin with /queue/ were deleted");
  }

  @Test
  void ignoresKeysThatAreReplacedAtOnce() throws Exception {
    etcd.etcdctl("del", "--prefix", "/queue/");
    fill("/queue/", 200, 0);
    backup().untilCaughtUp().run();

    assertThatThrownBy(this::beforeLastDeletion).hasMessageContaining("no mass deletion");
  }
}
