package io.lodestone.compare;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.revisions.files.BulkWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * All keys that one member has in a small range. Other members are asked for exactly that range,
 * which takes one request and spares them counting the keys beyond a page. Immutable.
 *
 * @param rest the range after this batch; empty for the last one
 */
@NullMarked
record KeyBatch(KeyRange range, List<KeyValue> keys, int sizeBytes, Optional<KeyRange> rest) {
  private static final int MAX_KEYS = 1000;
  private static final int TARGET_BYTES = 1 << 20;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  /** Takes the next keys from a scan that has reached the start of {@code unread}. */
  static KeyBatch read(KeyScan scan, KeyRange unread) throws InterruptedException {
    List<KeyValue> keys = new ArrayList<>();
    int bytes = 0;
    for (Optional<KeyValue> key = scan.next(); key.isPresent(); key = scan.next()) {
      keys.add(key.get());
      bytes += key.get().getSerializedSize();
      if (keys.size() == MAX_KEYS || bytes >= TARGET_BYTES) {
        ByteString end = key.get().getKey().concat(ZERO);
        return new KeyBatch(
            new KeyRange(unread.start(), end),
            keys,
            bytes,
            Optional.of(new KeyRange(end, unread.end())));
      }
    }
    return new KeyBatch(unread, keys, bytes, Optional.empty());
  }

  /**
   * Whether a member has these keys and no others in the range. One that lacks the revision, even
   * in a linearizable read, has lost writes and does not match.
   */
  boolean matches(EtcdConnection member, long revision, ScanPace pace) throws InterruptedException {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(range.start())
            .setRangeEnd(range.end())
            .setRevision(revision)
            .setLimit(keys.size() + 1L)
            .build();
    try {
      long start = System.nanoTime();
      Optional<RangeResponse> answer =
          new RetryingCalls(KeyScan.PATIENCE)
              .insist(
                  () ->
                      member.readAtMost(
                          KVGrpc.getRangeMethod(), request, sizeBytes + TARGET_BYTES));
      pace.restAfter(System.nanoTime() - start);
      BulkWork.advance(sizeBytes);
      return answer.isPresent()
          ? keys.equals(answer.get().getKvsList())
          : matchesInPages(member, revision, pace);
    } catch (StoreException e) {
      if (e.code() != ErrorCode.FUTURE_REVISION) {
        throw e;
      }
      return false;
    }
  }

  /** An oversized answer proves no difference, since a proxy may have a lower limit than ours. */
  private boolean matchesInPages(EtcdConnection member, long revision, ScanPace pace)
      throws InterruptedException {
    try (KeyScan scan = KeyScan.start(member, range, revision, pace)) {
      for (KeyValue key : keys) {
        if (!scan.next().equals(Optional.of(key))) {
          return false;
        }
      }
      return scan.next().isEmpty();
    }
  }
}
