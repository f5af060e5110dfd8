package io.lodestone.console;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads and writes a cluster past the console. Keys are written as commands print them. */
record Client(EtcdConnection connection) implements Closeable {
  /** Returns the revision of the write. */
  long put(String key, String value) {
    return put(KeyText.parse(key), ByteString.copyFromUtf8(value));
  }

  long put(ByteString key, ByteString value) {
    return connection
        .write(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key).setValue(value).build())
        .getHeader()
        .getRevision();
  }

  /** Puts empty keys that end with the numbers below {@code count}. */
  void fill(String prefix, int count) {
    for (List<Integer> batch : Lists.partition(IntStream.range(0, count).boxed().toList(), 128)) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      batch.forEach(
          i -> txn.addSuccessBuilder().getRequestPutBuilder().setKey(KeyText.parse(prefix + i)));
      TxnResponse unused = connection.write(KVGrpc.getTxnMethod(), txn.build());
    }
  }

  /** Returns the lease's id. */
  long putWithLease(String key, String value) {
    long lease =
        connection
            .write(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(3600).build())
            .getID();
    PutResponse unused =
        connection.write(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder()
                .setKey(KeyText.parse(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease)
                .build());
    return lease;
  }

  long deletePrefix(String prefix) {
    KeyRange range = KeyRange.prefix(KeyText.parse(prefix));
    return connection
        .write(
            KVGrpc.getDeleteRangeMethod(),
            DeleteRangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).build())
        .getHeader()
        .getRevision();
  }

  Optional<KeyValue> row(String key) {
    return connection
        .read(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(KeyText.parse(key)).build())
        .getKvsList()
        .stream()
        .findFirst();
  }

  /** Returns all keys with their values. */
  Map<ByteString, String> everything() {
    KeyRange all = KeyRange.all();
    return connection
        .read(
            KVGrpc.getRangeMethod(),
            RangeRequest.newBuilder().setKey(all.start()).setRangeEnd(all.end()).build())
        .getKvsList()
        .stream()
        .collect(Collectors.toMap(KeyValue::getKey, row -> row.getValue().toStringUtf8()));
  }

  Optional<String> get(String key) {
    return row(key).map(found -> found.getValue().toStringUtf8());
  }

  @Override
  public void close() {
    connection.close();
  }
}
