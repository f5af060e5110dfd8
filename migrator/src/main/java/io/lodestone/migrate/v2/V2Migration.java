package io.lodestone.migrate.v2;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Quantities;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import io.lodestone.client.TlsOptions;
import io.lodestone.migrate.cluster.Strangers;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.WaitNotice;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Copies a tree of keys from etcd's v2 API into v3. If a node or a directory above it has a TTL,
 * the v3 key gets a lease with the remaining time. Nodes with the same number of remaining seconds
 * share one lease. If the migration runs again, it makes the keys below the prefix equal to what v2
 * has then.
 */
public final class V2Migration {
  private static final int AT_ONCE = 100;
  private static final int MOST_BYTES = 512 << 10;

  private final V2Reader source;

  /** Reads without the client certificate; empty if there is none. */
  private final Optional<V2Reader> stranger;

  private final EtcdConnection destination;
  private final V2Mapping mapping;
  private final Map<Long, Long> leases = new HashMap<>();

  /**
   * @param members client URLs of the source, which serves v2
   * @param destination the caller closes it
   */
  public V2Migration(
      List<URI> members, TlsOptions tls, EtcdConnection destination, V2Mapping mapping) {
    this.source = new V2Reader(members, tls);
    this.stranger =
        tls.certificateFile().map(any -> new V2Reader(members, Strangers.withoutCertificate(tls)));
    this.destination = destination;
    this.mapping = mapping;
  }

  /**
   * Returns the copy of the keys. When it has run, the destination has all keys of v2, and v2 was
   * not written to meanwhile.
   *
   * @param again whether keys that are below the prefix already may be overwritten and deleted; if
   *     not, there must be none
   */
  public Operation<Plan, V2Report> operation(boolean again) {
    return new Operation<>() {
      @Override
      public Plan plan() throws InterruptedException {
        WaitNotice notice = notice();
        try (notice) {
          return new Plan.Simple(
              List.of(destination.target()), exposesKeys() ? List.of(Strangers.harm()) : List.of());
        }
      }

      @Override
      public V2Report act(Plan plan, Consent consent) throws InterruptedException {
        WaitNotice notice = notice();
        try (notice) {
          destination.require((Target.Cluster) plan.targets().get(0));
          return copy(again);
        }
      }

      // Has nothing to add, since the copy fails if v2 has changed meanwhile.
      @Override
      public List<Shortfall> prove(Plan plan, V2Report result) {
        return List.of();
      }
    };
  }

  private boolean exposesKeys() throws InterruptedException {
    return stranger.isPresent()
        && !stranger.get().isAnswered()
        && source.isAnswered()
        && Strangers.areServedBy(destination.options());
  }

  private WaitNotice notice() {
    return WaitNotice.start(
        () ->
            source
                .awaited()
                .or(() -> Optional.of("the keys to be written to " + destination.endpoints())),
        destination);
  }

  private V2Report copy(boolean again) throws InterruptedException {
    V2Tree tree = source.read(mapping.path());
    Map<ByteString, KeyValue> present = present();
    if (!again && !present.isEmpty()) {
      throw new LodestoneException(
              "the destination already has "
                  + Quantities.count(present.size(), "key")
                  + " under "
                  + KeyText.of(mapping.range().start()),
              "choose another prefix, or allow them to be replaced")
          .remediedBy(MigrationRemedy.DESTINATION_PREFIX, MigrationRemedy.V2_AGAIN);
    }
    List<RequestOp> operations = new ArrayList<>();
    long keys = 0;
    long directories = 0;
    for (V2Entry entry : tree.entries()) {
      ByteString key = mapping.key(entry).orElse(ByteString.EMPTY);
      directories += entry.value().isEmpty() ? 1 : 0;
      if (!key.isEmpty()) {
        keys++;
        KeyValue there = present.remove(key);
        if (there == null || !isAlike(there, entry)) {
          operations.add(put(key, entry));
        }
      }
    }
    long written = operations.size();
    present.keySet().forEach(key -> operations.add(delete(key)));
    send(operations);
    requireUnmoved(tree);
    return new V2Report(keys, directories, written, present.size(), leases.size(), tree.index());
  }

  /**
   * Whether a key needs no change. A key with a lease always gets a new one, since the remaining
   * TTL of the old lease is not known.
   */
  private static boolean isAlike(KeyValue there, V2Entry entry) {
    return there.getLease() == 0
        && entry.ttlSeconds().isEmpty()
        && there.getValue().toStringUtf8().equals(entry.value().orElse(""));
  }

  private Map<ByteString, KeyValue> present() {
    PagedRange pages = new PagedRange(destination, mapping.range());
    Map<ByteString, KeyValue> found = new HashMap<>();
    while (pages.hasNext()) {
      pages.next(0).getKvsList().forEach(key -> found.put(key.getKey(), key));
    }
    return found;
  }

  private RequestOp put(ByteString key, V2Entry entry) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key)
            .setValue(ByteString.copyFromUtf8(entry.value().orElse("")))
            .setLease(lease(entry.ttlSeconds()))
            .build();
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private long lease(OptionalLong ttlSeconds) {
    if (ttlSeconds.isEmpty()) {
      return 0;
    }
    return leases.computeIfAbsent(Math.max(1, ttlSeconds.getAsLong()), this::grant);
  }

  private long grant(long ttlSeconds) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
    return destination.write(LeaseGrpc.getLeaseGrantMethod(), request).getID();
  }

  private static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  /**
   * Writes {@code operations}. Each may be repeated, since a second time it has no visible effect.
   */
  private void send(List<RequestOp> operations) {
    for (List<RequestOp> some : Lists.partition(operations, AT_ONCE)) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      long bytes = 0;
      for (RequestOp operation : some) {
        if (bytes > 0 && bytes + operation.getSerializedSize() > MOST_BYTES) {
          TxnResponse unused = destination.read(KVGrpc.getTxnMethod(), txn.build());
          txn.clear();
          bytes = 0;
        }
        txn.addSuccess(operation);
        bytes += operation.getSerializedSize();
      }
      TxnResponse unused = destination.read(KVGrpc.getTxnMethod(), txn.build());
    }
  }

  private void requireUnmoved(V2Tree tree) throws InterruptedException {
    long index = source.read(mapping.path()).index();
    if (index != tree.index()) {
      throw new LodestoneException(
              "v2 was written to during the copy, or a key expired: its index went from "
                  + tree.index()
                  + " to "
                  + index,
              "stop the writers, then copy the keys again")
          .remediedBy(MigrationRemedy.V2_AGAIN);
    }
  }
}
