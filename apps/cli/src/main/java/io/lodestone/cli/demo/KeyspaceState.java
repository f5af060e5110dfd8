package io.lodestone.cli.demo;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.StatusRequest;
import java.util.concurrent.TimeUnit;

/**
 * The HashKV and the number of keys that a member has at one revision. {@link Demo} compares them
 * before and after a restore or a failover, to show that no data are lost. Immutable.
 *
 * @param hash the HashKV, unsigned
 * @param keys the number of keys that exist at the revision
 */
record KeyspaceState(int hash, long keys) {
  private static final ByteString ALL = KeyRange.all().start();
  private static final int TIMEOUT_SECONDS = 10;

  /**
   * Requests the state at {@code revision} from {@code member}, which must have reached that
   * revision and not compacted it.
   */
  static KeyspaceState of(Channel member, long revision) {
    HashKVRequest hash = HashKVRequest.newBuilder().setRevision(revision).build();
    RangeRequest count =
        RangeRequest.newBuilder()
            .setKey(ALL)
            .setRangeEnd(ALL)
            .setCountOnly(true)
            .setRevision(revision)
            .build();
    return new KeyspaceState(
        MaintenanceGrpc.newBlockingStub(member)
            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .hashKV(hash)
            .getHash(),
        KVGrpc.newBlockingStub(member)
            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .range(count)
            .getCount());
  }

  /** The newest revision of {@code member}. */
  static long newestRevision(Channel member) {
    return MaintenanceGrpc.newBlockingStub(member)
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  /** The hash as etcdctl prints it. */
  String hashText() {
    return Integer.toUnsignedString(hash);
  }

  /** The line with which the demo shows a comparison. */
  String comparedWith(KeyspaceState before) {
    return "  %s: %s keys; HashKV was %s and is %s"
        .formatted(equals(before) ? "Equal" : "DIFFERENT", keys, before.hashText(), hashText());
  }
}
