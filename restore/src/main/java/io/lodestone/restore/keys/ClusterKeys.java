package io.lodestone.restore.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.ResponseOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the present keys of the running cluster into which a restore writes keys, by linearizable
 * requests. The restore compares them with the keys to be restored. Also grants leases for restored
 * keys in that cluster.
 */
final class ClusterKeys {
  static final int KEYS_PER_READ = 64;
  private static final long BYTES_PER_READ = 1 << 20;
  private static final int MAX_ANSWER_BYTES = 8 << 20;

  private final EtcdConnection connection;

  ClusterKeys(EtcdConnection connection) {
    this.connection = connection;
  }

  EtcdConnection connection() {
    return connection;
  }

  /**
   * Divides keys into groups that are read at once: a limited number of keys, with values of about
   * a megabyte.
   */
  static List<List<KeyValue>> parts(List<KeyValue> keys) {
    List<List<KeyValue>> parts = new ArrayList<>();
    List<KeyValue> part = new ArrayList<>();
    long bytes = 0;
    for (KeyValue key : keys) {
      if (part.size() == KEYS_PER_READ || bytes >= BYTES_PER_READ) {
        parts.add(part);
        part = new ArrayList<>();
        bytes = 0;
      }
      part.add(key);
      bytes += key.getValue().size();
    }
    parts.add(part);
    return parts;
  }

  /**
   * Those of {@code keys} that exist, all read at one revision. Empty if several keys have too much
   * data for one answer.
   */
  Optional<Map<ByteString, KeyValue>> get(List<ByteString> keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (ByteString key : keys) {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
    }
    Optional<TxnResponse> answer =
        keys.size() == 1
            ? Optional.of(connection.read(KVGrpc.getTxnMethod(), txn.build()))
            : connection.readAtMost(KVGrpc.getTxnMethod(), txn.build(), MAX_ANSWER_BYTES);
    return answer.map(ClusterKeys::byKey);
  }

  private static Map<ByteString, KeyValue> byKey(TxnResponse answer) {
    Map<ByteString, KeyValue> found = new HashMap<>();
    for (ResponseOp response : answer.getResponsesList()) {
      response.getResponseRange().getKvsList().forEach(kv -> found.put(kv.getKey(), kv));
    }
    return found;
  }

  /**
   * The keys below {@code prefix}, without values; keys that are deleted meanwhile may be missing.
   */
  PagedRange below(ByteString prefix) {
    return new PagedRange(connection, KeyRange.prefix(prefix), true);
  }

  /** Grants a lease, and returns its id. */
  long grant(long ttlSeconds) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
    return connection.write(LeaseGrpc.getLeaseGrantMethod(), request).getID();
  }
}
