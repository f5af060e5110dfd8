package io.lodestone.etcdfile.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Single requests of a log delete more keys than the reader's heap can hold. */
@Tag("slow")
final class SmallHeapTest {
  private static final long LEASE = 7;
  private static final int KEYS = 80_000;
  private static final int TOGETHER = 100;

  /** Keys of this length take the memory of ten usual ones. */
  private static final String LONG = "x".repeat(1_000);

  @TempDir Path folder;

  @Test
  void deletionsOfVeryManyKeysAreReadAsEtcdServesThem() throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("cluster"));
    try (EtcdCluster cluster = plan.start()) {
      fill(cluster.channel(0));
    }
    plan.flags("--backend-batch-interval=1h", "--backend-batch-limit=1000000");
    try (EtcdCluster cluster = plan.start()) {
      delete(cluster.channel(0));
      cluster.member(0).kill();
    }
    Path snapshot = folder.resolve("snapshot.db");
    Path scratch = folder.resolve("scratch");
    ProgramRunner.run(
        JavaProgram.command(
            Reader.class,
            List.of("-Xmx64m"),
            plan.dataDir("m1").toString(),
            scratch.toString(),
            snapshot.toString()));
    assertThat(scratch).isEmptyDirectory();
    try (EtcdDatabase ours = EtcdDatabase.open(snapshot);
        EtcdCluster cluster = plan.start()) {
      HashKVResponse theirs = Directories.hashKv(cluster.channel(0), 0);
      assertThat(ours.revision()).isEqualTo(theirs.getHeader().getRevision());
      assertThat(HashKv.of(ours.rows(), -1, ours.revision()).hash()).isEqualTo(theirs.getHash());
    }
  }

  /** Every third key has a lease, which is revoked later. */
  private static void fill(Channel channel) {
    LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(10_000).build());
    for (int first = 0; first < KEYS; first += TOGETHER) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < first + TOGETHER; i++) {
        txn.addSuccess(put(i, i % 3 == 0 ? LEASE : 0));
      }
      KVGrpc.newBlockingStub(channel).txn(txn.build());
    }
  }

  private static void delete(Channel channel) {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    DeleteRangeRequest aQuarter =
        DeleteRangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS / 4)).build();
    kv.deleteRange(aQuarter);
    kv.txn(
        TxnRequest.newBuilder()
            .addSuccess(nested(put(5, LEASE)))
            .addSuccess(nested(RequestOp.newBuilder().setRequestDeleteRange(aQuarter).build()))
            .build());
    LeaseGrpc.newBlockingStub(channel)
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE).build());
    KeyRange all = KeyRange.all();
    Compare noneIsLeased =
        Compare.newBuilder()
            .setKey(all.start())
            .setRangeEnd(all.end())
            .setTarget(Compare.CompareTarget.LEASE)
            .setLease(0)
            .build();
    kv.txn(TxnRequest.newBuilder().addCompare(noneIsLeased).addSuccess(put(1, 0)).build());
    kv.deleteRange(
        DeleteRangeRequest.newBuilder().setKey(all.start()).setRangeEnd(all.end()).build());
    kv.put(put(2, 0).getRequestPut());
  }

  /** The same key may be put and deleted only in separate nested transactions. */
  private static RequestOp nested(RequestOp operation) {
    return RequestOp.newBuilder()
        .setRequestTxn(TxnRequest.newBuilder().addSuccess(operation))
        .build();
  }

  private static RequestOp put(int number, long lease) {
    PutRequest put = PutRequest.newBuilder().setKey(key(number)).setLease(lease).build();
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "%06d/", number) + LONG);
  }

  /** Copies a member's directory to a snapshot file. */
  static final class Reader {
    public static void main(String[] arguments) throws Exception {
      MemberDirectorySource source =
          new MemberDirectorySource(Path.of(arguments[0]), LogEnd.LAST_ENTRY)
              .spillingTo(Files.createDirectories(Path.of(arguments[1])));
      try (RevisionStream stream = source.openAtBase(StreamItem.Reason.INITIAL);
          SnapshotFileSink sink =
              new SnapshotFileSink(Path.of(arguments[2]), StoreImportOptions.EXACT)) {
        for (StreamItem item = stream.next();
            !(item instanceof StreamItem.End);
            item = stream.next()) {
          sink.accept(item);
        }
        sink.commit();
      }
    }
  }
}
