package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.cli.Cli;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.restore.InitialCluster;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What each command makes of a snapshot in which a lock has no lease. */
@Tag("slow")
@Tag("ci")
final class KeyWithoutLeaseTest {
  @TempDir Path folder;
  private EtcdCluster.Plan plan;
  private Commands cluster;
  private Commands snapshot;

  @BeforeEach
  void writeSnapshot() throws Exception {
    plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    cluster = Commands.with("--endpoints=" + plan.endpoints().get(0));
    snapshot = Commands.with("--from-snapshot-file=" + folder.resolve("snapshot.db"));
    writeLock(new SnapshotFileSink(folder.resolve("snapshot.db"), StoreImportOptions.EXACT));
  }

  private static void writeLock(RevisionSink sink) throws Exception {
    try (sink) {
      sink.accept(new BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, Reason.INITIAL));
      sink.accept(Compaction.NEVER);
      sink.accept(
          RevisionRecord.put(
              new Revision(2, 0),
              KeyValue.newBuilder()
                  .setKey(ByteString.copyFromUtf8("/lock"))
                  .setCreateRevision(2)
                  .setModRevision(2)
                  .setVersion(1)
                  .setLease(7)
                  .build()));
      sink.accept(new Complete(2, Instant.EPOCH));
      sink.commit();
    }
  }

  private String members() {
    return "m1=" + plan.peerUrls().get("m1");
  }

  @Test
  void inspectReportsKeyUntilItIsDeleted() throws Exception {
    Files.createDirectory(folder.resolve("etcd"));
    writeLock(
        new MemberDirectorySink(
            InitialCluster.parse(members()),
            Map.of("m1", plan.dataDir("m1")),
            StoreImportOptions.EXACT));
    try (EtcdCluster etcd = plan.start()) {
      Cli.Outcome found = cluster.attempt("inspect");
      assertThat(found.exitCode()).isEqualTo(3);
      assertThat(found.out()).contains("1 key will never expire", "/lock");

      etcd.etcdctl("del", "/lock");
      assertThat(cluster.run("inspect leases").out()).contains("every leased key has its lease");
    }
  }

  @Test
  void restoreCreatesLeaseWithChosenTtl() throws Exception {
    Cli.Outcome restored =
        snapshot.run(
            "restore",
            "--missing-lease-ttl=5m",
            "--data-dir=" + folder.resolve("etcd"),
            "--initial-cluster=" + members());

    assertThat(restored.err()).contains("created 1 lease with a TTL of 300 s");
    try (EtcdCluster etcd = plan.start()) {
      assertThat(etcd.etcdctl("lease", "timetolive", "7", "--keys")).contains("TTL(300s)", "/lock");
    }
  }

  @Test
  void restoreOfKeysGrantsLease() throws Exception {
    try (EtcdCluster etcd = plan.start()) {
      snapshot.and(cluster.options()).run("restore keys", "--prefix=/", "--with-leases");

      assertThat(etcd.etcdctl("get", "/lock", "-w", "json")).contains("\"lease\"");
    }
  }
}
