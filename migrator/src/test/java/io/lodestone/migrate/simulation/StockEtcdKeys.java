package io.lodestone.migrate.simulation;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Reads and writes the keys of stock etcd in the terms of the model. Thread-safe. */
final class StockEtcdKeys {
  private final EtcdConnection connection;

  StockEtcdKeys(EtcdConnection connection) {
    this.connection = connection;
  }

  Outcome write(List<StoredKey> puts, List<String> deletions) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    puts.forEach(key -> txn.addSuccess(put(key)));
    for (String key : deletions) {
      txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(ByteString.copyFromUtf8(key));
    }
    return send(txn);
  }

  Outcome createIfAbsent(StoredKey key) {
    Compare.Builder absent =
        Compare.newBuilder()
            .setKey(ByteString.copyFromUtf8(key.key()))
            .setTarget(Compare.CompareTarget.CREATE)
            .setCreateRevision(0);
    return send(TxnRequest.newBuilder().addCompare(absent).addSuccess(put(key)));
  }

  Outcome compact(long revision) {
    try {
      connection.compact(revision);
      return Outcome.OK;
    } catch (StoreException e) {
      return outcomeOf(e);
    }
  }

  List<StoredKey> range(String prefix) {
    KeyRange range =
        prefix.isEmpty() ? KeyRange.all() : KeyRange.prefix(ByteString.copyFromUtf8(prefix));
    return connection
        .range(RangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).build())
        .getKvsList()
        .stream()
        .map(StockEtcdKeys::stored)
        .toList();
  }

  List<Change> changesAfter(long revision) throws InterruptedException {
    long last = connection.revision();
    NavigableMap<Long, List<Event>> events = new TreeMap<>();
    BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    ClientCall<WatchRequest, WatchResponse> watch = watch(revision + 1, responses);
    try {
      while (!events.containsKey(last)) {
        WatchResponse response =
            Objects.requireNonNull(responses.poll(30, TimeUnit.SECONDS), "the watch is silent");
        if (response.getCompactRevision() > 0) {
          throw new StoreException(ErrorCode.COMPACTED);
        }
        for (Event event : response.getEventsList()) {
          events
              .computeIfAbsent(event.getKv().getModRevision(), any -> new ArrayList<>())
              .add(event);
        }
      }
    } finally {
      watch.cancel("the history is read", null);
    }
    return events.entrySet().stream().map(one -> change(one.getKey(), one.getValue())).toList();
  }

  private ClientCall<WatchRequest, WatchResponse> watch(long from, Queue<WatchResponse> responses) {
    ClientCall<WatchRequest, WatchResponse> call =
        connection
            .channel(connection.endpoints().get(0))
            .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse response) {
            responses.add(response);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(KeyRange.all().start())
        .setRangeEnd(KeyRange.all().end())
        .setStartRevision(from);
    call.sendMessage(request.build());
    return call;
  }

  private static Change change(long revision, List<Event> events) {
    Map<Boolean, List<StoredKey>> byPut =
        events.stream()
            .collect(
                Collectors.partitioningBy(
                    event -> event.getType() == Event.EventType.PUT,
                    Collectors.mapping(event -> stored(event.getKv()), Collectors.toList())));
    return new Change(
        revision, byPut.get(true), byPut.get(false).stream().map(StoredKey::key).toList());
  }

  private Outcome send(TxnRequest.Builder txn) {
    try {
      return connection.write(KVGrpc.getTxnMethod(), txn.build()).getSucceeded()
          ? Outcome.OK
          : Outcome.KEY_EXISTS;
    } catch (StoreException e) {
      return outcomeOf(e);
    }
  }

  private static Outcome outcomeOf(StoreException refusal) {
    return switch (refusal.code()) {
      case CORRUPT -> Outcome.FENCED;
      case LEASE_NOT_FOUND -> Outcome.LEASE_NOT_FOUND;
      default -> throw refusal;
    };
  }

  private static RequestOp put(StoredKey key) {
    RequestOp.Builder put = RequestOp.newBuilder();
    put.getRequestPutBuilder()
        .setKey(ByteString.copyFromUtf8(key.key()))
        .setValue(ByteString.copyFromUtf8(key.value()))
        .setLease(key.lease().value());
    return put.build();
  }

  private static StoredKey stored(KeyValue key) {
    return new StoredKey(
        key.getKey().toStringUtf8(),
        key.getValue().toStringUtf8(),
        new LeaseId(key.getLease()),
        key.getCreateRevision(),
        key.getModRevision());
  }
}
