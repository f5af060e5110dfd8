package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.FencedException;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("ci")
final class BackupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir static Path shared;
  private static EtcdCluster source;

  @TempDir Path folder;

  @BeforeAll
  static void startSource() throws Exception {
    source = EtcdCluster.of(EtcdRelease.of("3.5"), shared).start();
  }

  @AfterAll
  static void stopSource() {
    source.close();
  }

  /** Returns the revision of the put. */
  private static long put(String key) throws Exception {
    source.etcdctl("put", key, "value");
    try (EtcdConnection cluster =
        EtcdConnection.open(ClientOptions.of(source.endpoints().get(0)))) {
      return cluster.revision();
    }
  }

  private final AtomicLong complete = new AtomicLong();
  private final AtomicLong durable = new AtomicLong();

  private String repository() {
    return folder.resolve("repository").toString();
  }

  private Backup backup() {
    return Backup.of(source.endpoints().get(0), repository())
        .spoolDirectory(folder.resolve("spool"));
  }

  /** A continuous backup that flushes nothing but bases by itself. */
  private Backup observed() {
    return backup()
        .flush(FlushPolicy.DEFAULT.every(Duration.ofHours(1)))
        .listener(
            new AgentListener() {
              @Override
              public void complete(long revision) {
                complete.set(revision);
              }

              @Override
              public void durable(long revision, Instant at, long waitingBytes) {
                durable.set(revision);
              }
            });
  }

  @Test
  void aRunContinuesAfterASnapshot() throws Exception {
    long first = put("a");
    assertThat(backup().snapshot().run().durable()).isEqualTo(first);
    long second = put("b");
    assertThat(backup().untilCaughtUp().run())
        .extracting(BackupReport::resumedAt, BackupReport::durable, BackupReport::bases)
        .containsExactly(first, second, 0L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void catchUpRecordsThatIdleClusterIsUnchanged(boolean ofPrefix) throws Exception {
    Supplier<Backup> next = () -> ofPrefix ? backup().prefix("a") : backup();
    long revision = put("a");
    Lineage lineage = next.get().snapshot().run().lineage();
    Instant between = Instant.now();

    assertThat(next.get().untilCaughtUp().run())
        .extracting(BackupReport::durable, BackupReport::records, BackupReport::bases)
        .containsExactly(revision, 0L, 0L);

    try (Repository stored = Repository.open(ObjectStores.open(repository()))) {
      assertThat(LogTail.read(stored.log(lineage)).orElseThrow().at())
          .isBetween(between, Instant.now());
      assertThat(new RepositorySource(stored, lineage).at(between).revision()).isEqualTo(revision);
    }
  }

  @Test
  void aBackupOfAPrefixIsEncryptedWithTheKeyset() throws Exception {
    put("/tenant/key");
    put("/other/key");
    Path keyset = Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
    BackupReport report = backup().prefix("/tenant/").keyset(keyset.toString()).snapshot().run();
    assertThat(report.records()).isEqualTo(1);
    try (Repository withoutKeys = Repository.open(ObjectStores.open(repository()))) {
      assertThatThrownBy(
              () -> SelectedRows.lastChange(withoutKeys.log(report.lineage()), report.durable()))
          .hasMessageContaining("encrypted");
    }
  }

  @Test
  void closingFlushesWhatHasArrived() throws Exception {
    long last;
    try (RunningJob job = observed().start()) {
      await().atMost(TIMEOUT).until(() -> durable.get() > 0);
      last = put("a");
      await().atMost(TIMEOUT).until(() -> complete.get() == last);
      assertThat(job.isRunning()).isTrue();
      assertThat(durable.get()).isLessThan(last);
    }
    assertThat(durable.get()).isEqualTo(last);
  }

  @Test
  void theNextRunContinuesAfterAnInterrupt() throws Exception {
    long based = put("a");
    FutureTask<BackupReport> run = new FutureTask<>(observed()::run);
    Thread thread = new Thread(run);
    thread.start();
    await().atMost(TIMEOUT).until(() -> durable.get() == based);
    long last = put("b");
    await().atMost(TIMEOUT).until(() -> complete.get() == last);

    thread.interrupt();

    assertThatThrownBy(run::get).hasCauseInstanceOf(InterruptedException.class);
    assertThat(backup().untilCaughtUp().run())
        .extracting(BackupReport::resumedAt, BackupReport::durable, BackupReport::bases)
        .containsExactly(based, last, 0L);
  }

  @Test
  void aSecondWriterIsRefusedUnlessItTakesOver() throws Exception {
    Backup first = observed().identity(new WriterIdentity("first", "elsewhere", 1));
    try (RunningJob job = first.start()) {
      await().atMost(TIMEOUT).until(() -> durable.get() > 0);
      assertThatThrownBy(backup().untilCaughtUp()::run).isInstanceOf(RepositoryHeldException.class);

      backup().untilCaughtUp().takeOver().run();

      first.requestWriterCheck();
      assertThatThrownBy(job::await).isInstanceOf(FencedException.class);
    }
  }

  @Test
  void createsNoRepositoryForUnavailableCluster() throws Exception {
    Duration brief = Duration.ofMillis(200);
    ClientOptions nobody =
        ClientOptions.of("127.0.0.1:" + FreePorts.take()).withTimeouts(brief, brief);
    assertThatThrownBy(Backup.of(nobody, repository()).snapshot()::run)
        .isInstanceOf(UnavailableException.class);
    try (ObjectStore store = ObjectStores.open(repository())) {
      assertThat(Repository.exists(store)).isFalse();
    }
  }

  @Test
  void finishesAfterOutageOfRepository() throws Exception {
    long revision = put("during-outage");
    AtomicInteger failures = new AtomicInteger();
    ObjectStore flaky =
        new ForwardingStore(ObjectStores.open(repository())) {
          @Override
          public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
            if (failures.getAndDecrement() > 0) {
              throw new UnreachableStoreException("no answer", "wait", new IOException());
            }
            return super.list(prefix, startAfter);
          }
        };
    try (EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(source.endpoints().get(0)));
        Repository repository = Repository.openOrCreate(flaky)) {
      failures.set(1);
      assertThatThrownBy(Backup.of(cluster, repository).untilCaughtUp().withoutRetries()::run)
          .isInstanceOf(UnreachableStoreException.class);

      failures.set(1);
      assertThat(Backup.of(cluster, repository).untilCaughtUp().run().durable())
          .isEqualTo(revision);
    }
  }
}
