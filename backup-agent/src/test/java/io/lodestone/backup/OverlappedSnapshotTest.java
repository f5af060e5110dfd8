package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A base is the same whether its early rows were right, wrong, or of a download that broke off. */
@Tag("slow")
final class OverlappedSnapshotTest {
  private static final int KEYS = 6_400;
  private static final int KEYS_PER_TXN = 128;

  @TempDir Path folder;

  private final AtomicBoolean downloaded = new AtomicBoolean();
  private final AtomicInteger earlyParts = new AtomicInteger();

  enum Snapshot {
    IN_ORDER,
    WITH_FREE_PAGES,
    INTERRUPTED
  }

  @ParameterizedTest
  @EnumSource
  void storesExactBase(Snapshot kind) throws Exception {
    assertExactBase(kind, Backup::snapshot);
  }

  @ParameterizedTest
  @EnumSource
  void storesExactBaseWhenCatchingUp(Snapshot kind) throws Exception {
    assertExactBase(kind, Backup::untilCaughtUp);
  }

  private void assertExactBase(Snapshot kind, UnaryOperator<Backup> goal) throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        FlakyTcpProxy line = FlakyTcpProxy.to(etcd.endpoints().get(0));
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(line.endpoint()));
        ObjectStore store = countingEarlyParts()) {
      etcd.etcdctl("lease", "grant", "3600");
      fill(etcd);
      etcd.etcdctl("defrag");
      if (kind == Snapshot.WITH_FREE_PAGES) {
        etcd.etcdctl("del", "key-13000", "key-13900");
        etcd.etcdctl("put", "later", "value");
        etcd.etcdctl("compact", "--physical", Long.toString(cluster.revision()));
      }
      etcd.etcdctl("put", "last", "value");
      line.limitBandwidth(16_000_000);
      AtomicBoolean toCut = new AtomicBoolean(kind == Snapshot.INTERRUPTED);
      line.cutAt(piece -> earlyParts.get() > 0 && toCut.getAndSet(false));
      Repository repository = Repository.openOrCreate(store);

      BackupReport report =
          goal.apply(Backup.of(cluster, repository))
              .writing(
                  new WriterSettings(
                      256 << 10, 64 << 10, 1, 1, Duration.ofSeconds(5), Clock.systemUTC()))
              .following(
                  FollowOptions.in(folder)
                      .withProgress((received, remaining) -> downloaded.set(remaining == 0)))
              .run();

      assertThat(earlyParts).hasPositiveValue();
      assertThat(report.records())
          .isEqualTo(kind == Snapshot.WITH_FREE_PAGES ? KEYS - 898 : KEYS + 1);
      VerifyReport verified = RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE);
      assertThat(verified.problems()).isEmpty();
      assertThat(verified.sourceHashes()).isEqualTo(1);
      assertThat(
              ResumePosition.last(repository.log(report.lineage()))
                  .orElseThrow()
                  .end()
                  .orElseThrow()
                  .leases())
          .hasSize(1);
      assertThat(
              Streams.stream(store.list("", ""))
                  .filter(object -> object.name().matches(".*/parts/.*/[0-9]+")))
          .hasSize(
              RepositoryDescriber.describe(repository, report.lineage()).bases().get(0).parts());
      assertThat(
              new BackupContents(repository, report.lineage(), folder)
                  .newest()
                  .has(ByteString.copyFromUtf8("key-10001")))
          .isTrue();
    }
  }

  private ObjectStore countingEarlyParts() {
    return new ForwardingStore(ObjectStores.open(folder.resolve("repository").toString())) {
      @Override
      public boolean create(String name, ByteString bytes) throws IOException {
        if (name.contains("/parts/") && !downloaded.get()) {
          earlyParts.incrementAndGet();
        }
        return super.create(name, bytes);
      }
    };
  }

  private static void fill(EtcdCluster etcd) {
    Random random = new Random(1);
    byte[] value = new byte[1_000];
    for (int first = 0; first < KEYS; first += KEYS_PER_TXN) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int key = first; key < first + KEYS_PER_TXN; key++) {
        random.nextBytes(value);
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(ByteString.copyFromUtf8("key-" + (10_000 + key)))
            .setValue(ByteString.copyFrom(value));
      }
      assertThat(KVGrpc.newBlockingStub(etcd.channel(0)).txn(txn.build()).getSucceeded()).isTrue();
    }
  }
}
