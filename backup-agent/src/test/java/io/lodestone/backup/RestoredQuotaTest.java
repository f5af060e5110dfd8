package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of a cluster that compacts often, and has written several quotas since its base. */
@Tag("slow")
final class RestoredQuotaTest {
  private static final long QUOTA_BYTES = 12 << 20;
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  @TempDir static Path shared;
  private static EtcdCluster source;
  private static long compacted;
  private static HashKv hash;

  @TempDir Path folder;

  @BeforeAll
  static void backUpLongLog() throws Exception {
    source = plan("3.5", shared.resolve("etcd")).start();
    put(source, "untouched", 10);
    put(source, "deleted-early", 10);
    put(source, "deleted-at-compaction", 10);
    catchUp();
    delete("deleted-early");
    for (int round = 0; round < 15; round++) {
      long revision = 0;
      for (int key = 0; key < 20; key++) {
        revision = put(source, "status/" + key, 100_000);
      }
      compacted = round == 14 ? delete("deleted-at-compaction") : revision;
      catchUp();
      var unused =
          kv(source)
              .compact(
                  CompactionRequest.newBuilder().setRevision(compacted).setPhysical(true).build());
    }
    put(source, "status/0", 10);
    put(source, "status/0", 20);
    catchUp();
    hash = hash(source);
  }

  @AfterAll
  static void stop() {
    source.close();
  }

  private static EtcdCluster.Plan plan(String version, Path folder) {
    return EtcdCluster.of(EtcdRelease.of(version), folder)
        .flags("--quota-backend-bytes=" + QUOTA_BYTES, "--backend-batch-limit=1");
  }

  private static void catchUp() throws Exception {
    var unused =
        Backup.of(source.endpoints().get(0), shared.resolve("backup").toString())
            .untilCaughtUp()
            .run();
  }

  private static KVGrpc.KVBlockingStub kv(EtcdCluster etcd) {
    return KVGrpc.newBlockingStub(etcd.channel(0));
  }

  @com.google.errorprone.annotations.CanIgnoreReturnValue
  private static long put(EtcdCluster etcd, String key, int bytes) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    put.setValue(ByteString.copyFromUtf8("v".repeat(bytes)));
    return kv(etcd).put(put.build()).getHeader().getRevision();
  }

  @com.google.errorprone.annotations.CanIgnoreReturnValue
  private static long delete(String key) {
    return kv(source)
        .deleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
        .getHeader()
        .getRevision();
  }

  private static List<KeyValue> keys(EtcdCluster etcd, long revision) {
    return kv(etcd)
        .range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision).build())
        .getKvsList();
  }

  private static HashKv hash(EtcdCluster etcd) {
    HashKVResponse answer =
        MaintenanceGrpc.newBlockingStub(etcd.channel(0)).hashKV(HashKVRequest.getDefaultInstance());
    return new HashKv(
        answer.getHash(), answer.getCompactRevision(), answer.getHeader().getRevision());
  }

  private static Restore restore() {
    return Restore.from(RestoreSource.repository(shared.resolve("backup").toString()));
  }

  private static RestoreTarget members(EtcdCluster.Plan plan, Path root) {
    List<String> members =
        plan.peerUrls().entrySet().stream()
            .map(one -> one.getKey() + "=" + one.getValue())
            .toList();
    return RestoreTarget.dataDirectories(root, InitialCluster.parse(plan.token(), members));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void takesWritesAndHasSourcesHistory(String version) throws Exception {
    EtcdCluster.Plan plan = plan(version, folder);

    restore().into(members(plan, plan.dataDir("m1").getParent())).withBump(RevisionBump.NONE).run();

    try (EtcdCluster restored = plan.start()) {
      assertThat(hash(restored)).isEqualTo(hash);
      for (long revision = compacted; revision <= hash.revision(); revision++) {
        assertThat(keys(restored, revision)).isEqualTo(keys(source, revision));
      }
      assertThat(put(restored, "after", 10)).isEqualTo(hash.revision() + 1);
    }
  }

  @Test
  void takesWritesOnEveryMemberAfterBump() throws Exception {
    EtcdCluster.Plan plan = plan("3.5", folder).members(3);

    restore().into(members(plan, plan.dataDir("m1").getParent())).withBump(RevisionBump.AUTO).run();

    for (String member : plan.peerUrls().keySet()) {
      assertThat(plan.dataDir(member).resolve("member/snap/db"))
          .hasSameBinaryContentAs(plan.dataDir("m1").resolve("member/snap/db"));
    }
    try (EtcdCluster restored = plan.start()) {
      assertThat(keys(restored, 0)).isEqualTo(keys(source, 0));
      assertThat(put(restored, "after", 10)).isGreaterThan(hash.revision() + 1);
    }
  }

  @Test
  void fitsSnapshotFileIntoQuota() throws Exception {
    Path file = folder.resolve("out.db");

    restore().into(RestoreTarget.snapshotFile(file)).withBump(RevisionBump.NONE).run();

    assertThat(Files.size(file)).isLessThan(QUOTA_BYTES / 4);
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      assertThat(HashKv.like(hash, database.rows())).isEqualTo(hash);
    }
    assertThat(Restore.from(RestoreSource.snapshotFile(file)).plan().revision())
        .isEqualTo(hash.revision());
  }

  @Test
  void fitsStoreIntoQuota() throws Exception {
    Path store = folder.resolve("store");

    restore()
        .into(RestoreTarget.storeDirectory(store, EngineSink::new))
        .withBump(RevisionBump.NONE)
        .run();

    try (Engine engine = Engine.open(store, EngineOptions.DEFAULT);
        EngineView view = engine.view()) {
      assertThat(engine.sizeBytes()).isLessThan(QUOTA_BYTES / 4);
      assertThat(HashKv.like(hash, view.rows())).isEqualTo(hash);
    }
  }
}
