package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreResult;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores one encrypted backup from a bucket again and again, while a client writes and an agent
 * runs. {@code -Dlodestone.restores=500} sets how often.
 */
@Tag("slow")
final class RepeatedRestoresTest {
  private static final int RESTORES = Integer.getInteger("lodestone.restores", 12);
  private static final int SEGMENTS = 100;
  private static final int KEYS = 300;
  private static final List<Long> LEASES = List.of(1L, 2L, 3L);
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Keyset keyset = Keyset.generate();
  private final AtomicLong durable = new AtomicLong();
  private final Semaphore writeBursts = new Semaphore(0);
  private final Random changes = new Random(1);

  @TempDir Path folder;
  private KVGrpc.KVBlockingStub kv;

  @Test
  void restoresEveryTimeAndLeavesNothingBehind() throws Exception {
    assumeTrue(S3Product.installed().anyMatch(S3Product.MINIO::equals), "MinIO is not installed");
    try (S3Server s3 =
            S3Server.start(S3Product.MINIO, Files.createDirectory(folder.resolve("s3")));
        FlakyTcpProxy line = FlakyTcpProxy.to(URI.create(s3.endpoint()).getAuthority());
        EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
        Repository repository =
            Repository.openOrCreate(
                ObjectStores.open(address(s3, s3.endpoint()), login(s3)), keyset)) {
      kv = KVGrpc.newBlockingStub(etcd.channel(0));
      grantLeases(etcd);
      for (int number = 0; number < KEYS; number += 10) {
        put(number);
      }
      Backup backup = backup(cluster, repository);
      try (RunningJob agent = backup.start();
          BackgroundTask<Void> writer = BackgroundTask.start("test-writer", this::writeBursts)) {
        awaitDurable(write(10));
        long oldest = durable.get();
        for (int segment = 0; segment < SEGMENTS; segment++) {
          awaitDurable(write(10));
        }
        RestoreSource source =
            RestoreSource.repository(address(s3, "http://" + line.endpoint()))
                .withCredentials(login(s3))
                .withKeyset(keyset);
        Random points = new Random(2);
        for (int run = 0; run < RESTORES; run++) {
          if (run % 25 == 24) { // keeps the log, and so the time of a restore, from growing
            assertThat(backup.requestBase().get()).isTrue();
          }
          line.setRoundTrip(Duration.ofMillis(run % 3 == 2 ? 10 : 0));
          long newest = durable.get();
          Restore restore = Restore.from(source);
          writeBursts.release(3);
          if (run % 2 == 0) {
            assertThat(restoreAndCheck(restore, run)).isGreaterThanOrEqualTo(newest);
          } else {
            long point = points.nextLong(oldest, newest);
            assertThat(restoreAndCheck(restore.at(point), run)).isEqualTo(point);
          }
          writer.throwIfFailed();
          assertThat(agent.isRunning()).isTrue();
        }
      }
    }
  }

  private static String address(S3Server s3, String endpoint) {
    return "s3://" + s3.bucket() + "/prod?region=us-east-1&path-style=true&endpoint=" + endpoint;
  }

  private static ObjectStoreCredentials login(S3Server s3) {
    return new ObjectStoreCredentials(s3.accessKey(), s3.secretKey());
  }

  private Backup backup(EtcdConnection cluster, Repository repository) {
    return Backup.of(cluster, repository)
        .spoolDirectory(folder.resolve("spool"))
        .flush(FlushPolicy.DEFAULT.every(Duration.ofMillis(10)))
        .listener(
            new AgentListener() {
              @Override
              public void durable(long revision, Instant at, long waitingBytes) {
                durable.set(revision);
              }
            });
  }

  private static void grantLeases(EtcdCluster etcd) {
    for (long id : LEASES) {
      var unused =
          LeaseGrpc.newBlockingStub(etcd.channel(0))
              .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(86_400).build());
    }
  }

  private void awaitDurable(long revision) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> durable.get() >= revision);
  }

  /** Adds a segment for each permit, until the thread is interrupted. */
  private Void writeBursts() throws InterruptedException {
    while (true) {
      writeBursts.acquire();
      awaitDurable(write(5));
    }
  }

  /**
   * Changes random keys, and returns the last revision. Leased keys keep their holders, so that an
   * earlier point is restored exactly.
   */
  private long write(int count) {
    long revision = 0;
    for (int i = 0; i < count; i++) {
      revision = put(changes.nextInt(KEYS));
    }
    int withoutLease = changes.nextInt(KEYS) | 1;
    DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(key(withoutLease)).build();
    return Math.max(revision, kv.deleteRange(delete).getHeader().getRevision());
  }

  /** Every tenth key has a lease. */
  @CanIgnoreReturnValue
  private long put(int number) {
    byte[] value = new byte[changes.nextInt(4_000)];
    changes.nextBytes(value);
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key(number));
    put.setValue(ByteString.copyFrom(value));
    put.setLease(number % 10 == 0 ? LEASES.get(number % LEASES.size()) : 0);
    return kv.put(put.build()).getHeader().getRevision();
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key/" + number);
  }

  /** Returns the revision that was restored. */
  private long restoreAndCheck(Restore restore, int run) throws Exception {
    Path disk = Files.createDirectory(folder.resolve("disk"));
    Path data = disk.resolve("data");
    if (run % 4 >= 2) {
      Files.createDirectory(data);
    }
    RestoreTarget target =
        RestoreTarget.dataDirectory(data, "m1", InitialCluster.parse("m1=http://127.0.0.1:1"));
    ThreadGroup threads = new ThreadGroup("restore-" + run);
    FutureTask<RestoreResult> job = new FutureTask<>(restore.into(target).resumable()::run);
    new Thread(threads, job).start();
    long revision = job.get().transfer().revision();

    checkContent(data.resolve("member/snap/db"), revision);
    assertThat(names(disk)).as("run %d", run).containsExactly("data");
    assertThat(names(data)).as("run %d", run).containsExactly("member");
    assertThat(names(data.resolve("member/snap"))).as("run %d", run).hasSize(2);
    // Shorter than the time after which an idle thread ends by itself.
    await()
        .atMost(Duration.ofMillis(1500))
        .pollInterval(Duration.ofMillis(5))
        .untilAsserted(() -> assertThat(readersIn(threads)).as("run %d", run).isEmpty());
    DurableFiles.deleteTree(disk);
    return revision;
  }

  /** A thread is in the group of the one that has made it, which leaves out the agent's. */
  private static List<String> readersIn(ThreadGroup group) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> group.equals(thread.getThreadGroup()))
        .map(Thread::getName)
        .toList();
  }

  private void checkContent(Path file, long revision) throws IOException {
    Map<ByteString, KeyValue> keys = new HashMap<>();
    List<Long> leases = new ArrayList<>();
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      database
          .rows()
          .scan(
              row -> {
                if (row.tombstone()) {
                  keys.remove(row.key());
                } else if (!row.key().isEmpty()) {
                  keys.put(row.key(), row.keyValue());
                }
                return true;
              });
      ItemReader<SideState> stored = database.leases();
      for (Optional<SideState> one = stored.next(); one.isPresent(); one = stored.next()) {
        leases.add(((LeaseState) one.get()).id().value());
      }
    }
    RangeRequest all =
        RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision).build();
    assertThat(Set.copyOf(keys.values())).isEqualTo(Set.copyOf(kv.range(all).getKvsList()));
    assertThat(leases).isEqualTo(LEASES);
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    }
  }
}
