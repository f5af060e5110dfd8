package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.SnapshotProgress;
import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups from cron that are far behind a member of stock etcd. */
@NullMarked
@Tag("slow")
final class SnapshotCatchUpTest {
  private static final int BACKLOG_REVISIONS = 220;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[50_000]);

  @TempDir Path folder;
  private final AtomicInteger snapshots = new AtomicInteger();
  private EtcdCluster etcd;
  private EtcdConnection cluster;
  private Repository repository;

  @BeforeEach
  void start() throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of(EtcdRelease.testedMinors().get(0)), folder.resolve("etcd"))
            .start();
    cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
    repository = Repository.openOrCreate(ObjectStores.open("file:" + folder.resolve("repository")));
    write(3);
  }

  @AfterEach
  void stop() {
    repository.close();
    cluster.close();
    etcd.close();
  }

  @Test
  @Tag("ci")
  void storesLargeBacklogAndItsLeasesWithoutNewBase() throws Exception {
    grant(1);
    grant(2);
    backUp();
    cluster.compact(cluster.revision());
    etcd.etcdctl("lease", "revoke", "1");
    grant(3);
    write(BACKLOG_REVISIONS);

    BackupReport report = backUp();

    assertThat(snapshots).hasValue(1);
    assertThat(report.bases()).isZero();
    assertThat(
            ResumePosition.last(repository.log(report.lineage()))
                .orElseThrow()
                .end()
                .orElseThrow()
                .leases())
        .containsOnlyKeys(new LeaseId(2), new LeaseId(3));
    assertExact(report);
  }

  @Test
  void deliversSameRowsAsWatchAndContinuesWithIt() throws Exception {
    long after = cluster.revision();
    write(BACKLOG_REVISIONS);

    try (RevisionStream stream = source().openAfter(after)) {
      List<RevisionRecord> rows = rows(stream, after);
      long end = cluster.revision();
      write(2);
      rows.addAll(rows(stream, end));

      assertThat(snapshots).hasValue(1);
      try (RevisionStream watched = watch().openAfter(after)) {
        assertThat(rows.equals(rows(watched, after))).as("equal rows").isTrue();
      }
    }
  }

  @Test
  void leavesSnapshotThatLacksRevisionsToWatch() throws Exception {
    long after = cluster.revision();
    write(1);
    etcd.etcdctl("put", key(0).toStringUtf8(), "newer");
    // Both revisions still have a row, but the first has lost some.
    cluster.compact(after + 2);

    try (RevisionStream stream =
        new SnapshotChanges(
            watch().openAtBase(StreamItem.Reason.REQUESTED), after, List.of(), watch())) {
      assertThat(stream.next())
          .isInstanceOfSatisfying(
              StreamItem.BaseStart.class,
              base -> assertThat(base.reason()).isEqualTo(StreamItem.Reason.COMPACTED));
    }
  }

  @Test
  void watchesSmallBacklog() throws Exception {
    backUp();
    write(3);

    assertExact(backUp());

    assertThat(snapshots).hasValue(0);
  }

  @Test
  void downloadsOneSnapshotIfBacklogIsCompacted() throws Exception {
    backUp();
    write(BACKLOG_REVISIONS);
    cluster.compact(cluster.revision() - 1);

    assertThat(backUp().bases()).isEqualTo(1);

    assertThat(snapshots).hasValue(1);
  }

  @Test
  void watchesIfUserMayNotTakeSnapshot() throws Exception {
    long after = cluster.revision();
    write(BACKLOG_REVISIONS);
    etcd.etcdctl("user", "add", "root:secret");
    etcd.etcdctl("user", "grant-role", "root", "root");
    etcd.etcdctl("user", "add", "reader:secret");
    etcd.etcdctl("role", "add", "reader");
    etcd.etcdctl("role", "grant-permission", "reader", "--prefix", "read", "");
    etcd.etcdctl("user", "grant-role", "reader", "reader");
    etcd.etcdctl("auth", "enable");
    cluster.close();
    cluster =
        EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)).withUser("reader", "secret"));

    try (RevisionStream stream = source().openAfter(after)) {
      assertThat(rows(stream, after)).hasSizeGreaterThan(2 * BACKLOG_REVISIONS);
    }
  }

  /** Reads up to the cluster's revision, and checks the order. */
  private List<RevisionRecord> rows(RevisionStream stream, long after) throws Exception {
    List<RevisionRecord> rows = new ArrayList<>();
    StreamOrder order = StreamOrder.after(after);
    for (long head = cluster.revision(); order.completeRevision() < head; ) {
      StreamItem item = stream.next();
      order.advance(item);
      if (item instanceof RevisionRecord row) {
        rows.add(row);
      }
    }
    return rows;
  }

  private void assertExact(BackupReport report) throws Exception {
    assertThat(report.durable()).isEqualTo(cluster.revision());
    assertThat(
            new SourceHashRecorder(cluster, repository, Clock.systemUTC(), Long.MAX_VALUE)
                .attest(report.lineage(), report.durable()))
        .isPresent();
    VerifyReport verified = RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE);
    assertThat(verified.problems()).isEmpty();
    assertThat(verified.sourceHashes()).isEqualTo(1);
    assertThat(
            new SourceHashes(repository.log(report.lineage()))
                .newestComparable()
                .orElseThrow()
                .revision())
        .isEqualTo(report.durable());
  }

  /** Afterwards, {@link #snapshots} has the downloads of this run. */
  private BackupReport backUp() throws Exception {
    snapshots.set(0);
    return Backup.of(cluster, repository).following(options()).untilCaughtUp().run();
  }

  private RevisionSource source() {
    return new SnapshotCatchUp(watch(), cluster, options(), Clock.systemUTC());
  }

  private RevisionSource watch() {
    return new EtcdClusterSource(cluster, SnapshotFileSource::new, options(), Clock.systemUTC());
  }

  private FollowOptions options() {
    return FollowOptions.in(folder)
        .withProgress(
            new SnapshotProgress() {
              @Override
              public void begun(Path file) {
                snapshots.incrementAndGet();
              }

              @Override
              public void received(long receivedBytes, long remainingBytes) {}
            });
  }

  private void grant(long id) {
    cluster.write(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(id).setTTL(3600).build());
  }

  /** Each revision overwrites a key, adds one, and deletes the one that the last has added. */
  private void write(int revisions) {
    long head = cluster.revision();
    for (long last = head; last < head + revisions; last++) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(key(0)).setValue(VALUE);
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(key(last + 1)).setValue(VALUE);
      txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key(last));
      cluster.write(KVGrpc.getTxnMethod(), txn.build());
    }
  }

  private static ByteString key(long number) {
    return ByteString.copyFromUtf8("key-" + number);
  }
}
