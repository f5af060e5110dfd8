package io.lodestone.backup.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.deletions.KeyFacts;
import java.util.Optional;

/**
 * Asks a running cluster about deleted keys. Thread-safe.
 *
 * @param readable the keys that are backed up
 */
record ClusterKeyFacts(EtcdConnection cluster, KeyRange readable) implements KeyFacts {
  @Override
  public long count(KeyRange wanted, long revision) {
    KeyRange range = readable.contains(wanted) ? wanted : readable;
    RangeRequest.Builder request =
        RangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).setCountOnly(true);
    return readAt(request, revision).or(() -> readAt(request, 0)).orElseThrow().getCount();
  }

  @Override
  public boolean hadLease(ByteString key, long revision) {
    return readAt(RangeRequest.newBuilder().setKey(key), revision - 1).stream()
        .flatMap(answer -> answer.getKvsList().stream())
        .anyMatch(row -> row.getLease() != 0);
  }

  /** Empty if that revision is compacted. */
  private Optional<RangeResponse> readAt(RangeRequest.Builder request, long revision) {
    try {
      return Optional.of(
          cluster.read(KVGrpc.getRangeMethod(), request.setRevision(revision).build()));
    } catch (StoreException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
