package io.lodestone.bench;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.bench.migrate.KubernetesObjects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Writes Kubernetes-like objects of mixed sizes. Each namespace has 100 objects of one type, and
 * they are written in random order. Every run writes the same.
 */
@NullMarked
final class ChurnedCluster {
  static final int KEYS_PER_NAMESPACE = 100;
  static final String HOT_KEY = "/registry/leases/kube-system/holder-0";

  private static final int KEYS_PER_LEASE = 15;
  private static final int KEYS_PER_LARGE_VALUE = 10_000;
  private static final int HOT_KEYS = 5;
  private static final int IN_FLIGHT = 64;
  private static final long LEASE_SECONDS = 86_400;

  /** No object of the first namespaces is deleted by chance, so that questions find them whole. */
  private static final int KEPT_KEYS = 10 * KEYS_PER_NAMESPACE;

  private record Type(String plural, String kind, int leastBytes, int mostBytes) {}

  private static final List<Type> TYPES =
      List.of(
          new Type("configmaps", "ConfigMap", 100, 1_000),
          new Type("secrets", "Secret", 100, 600),
          new Type("pods", "Pod", 1_500, 4_000),
          new Type("serviceaccounts", "ServiceAccount", 100, 300));

  private final KVGrpc.KVFutureStub kv;
  private final LeaseGrpc.LeaseFutureStub leases;
  private final int keys;
  private final Random random = new Random(1);
  private final Deque<Future<?>> pending = new ArrayDeque<>();

  ChurnedCluster(Channel channel, int keys) {
    this.kv = KVGrpc.newFutureStub(channel);
    this.leases = LeaseGrpc.newFutureStub(channel);
    this.keys = keys;
  }

  int leaseCount() {
    return keys / KEYS_PER_LEASE;
  }

  /** The keys of a namespace, as a prefix. */
  static String prefix(int namespace) {
    return "/registry/" + type(namespace).plural() + "/team-" + namespace + "/";
  }

  static String key(int object) {
    return prefix(object / KEYS_PER_NAMESPACE) + "item-" + object;
  }

  private static Type type(int namespace) {
    return TYPES.get(namespace % TYPES.size());
  }

  /**
   * Creates all objects, leased events and a few large values, and then changes as many objects.
   */
  void fillAndChurn() throws ExecutionException, InterruptedException {
    writeInRandomOrder(keys, false);
    for (int i = 1; i <= leaseCount(); i++) {
      send(
          leases.leaseGrant(
              LeaseGrantRequest.newBuilder().setID(leaseId(i)).setTTL(LEASE_SECONDS).build()));
    }
    drain();
    for (int i = 1; i <= leaseCount(); i++) {
      PutRequest event = put("events", "Event", "default", "event-" + i, 300);
      send(kv.put(event.toBuilder().setLease(leaseId(i)).build()));
    }
    for (int i = 0; i < keys / KEYS_PER_LARGE_VALUE; i++) {
      send(kv.put(put("configmaps", "ConfigMap", "large", "bundle-" + i, 1 << 20)));
      drain();
    }
    writeInRandomOrder(keys / 2, true);
  }

  /** As etcd makes them: a member, a time and a counter. */
  private static long leaseId(int number) {
    return 0x694d_9b00_0000_0000L + 3L * number;
  }

  private void writeInRandomOrder(int count, boolean deleting)
      throws ExecutionException, InterruptedException {
    List<Integer> objects = new ArrayList<>(IntStream.range(0, keys).boxed().toList());
    Collections.shuffle(objects, random);
    for (List<Integer> batch : Iterables.partition(objects.subList(0, count), 20)) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int object : batch) {
        if (deleting && object >= KEPT_KEYS && random.nextInt(10) == 0) {
          txn.addSuccessBuilder().setRequestDeleteRange(deletion(object));
        } else {
          txn.addSuccessBuilder().setRequestPut(put(object));
        }
      }
      send(kv.txn(txn.build()));
    }
    drain();
  }

  /**
   * Makes a revision of each change. Half of them are of five keys, and one in 50 is a deletion.
   */
  void change(int changes, double perSecond) throws ExecutionException, InterruptedException {
    RateLimiter pace = RateLimiter.create(perSecond);
    for (int i = 0; i < changes; i++) {
      pace.acquire();
      int object = random.nextInt(keys);
      if (i % 2 == 1) {
        send(kv.put(put("leases", "Lease", "kube-system", "holder-" + i % HOT_KEYS, 200)));
      } else if (i % 50 == 0 && object >= KEPT_KEYS) {
        send(kv.deleteRange(deletion(object)));
      } else {
        send(kv.put(put(object)));
      }
    }
    drain();
  }

  void deleteNamespace(int namespace) throws ExecutionException, InterruptedException {
    KeyRange range = KeyRange.prefix(ByteString.copyFromUtf8(prefix(namespace)));
    send(
        kv.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(range.start())
                .setRangeEnd(range.end())
                .build()));
    drain();
  }

  private static DeleteRangeRequest deletion(int object) {
    return DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key(object))).build();
  }

  private PutRequest put(int object) {
    int namespace = object / KEYS_PER_NAMESPACE;
    Type type = type(namespace);
    int bytes = random.nextInt(type.leastBytes(), type.mostBytes());
    return put(type.plural(), type.kind(), "team-" + namespace, "item-" + object, bytes);
  }

  private PutRequest put(String plural, String kind, String namespace, String name, int bytes) {
    String key = "/registry/" + plural + "/" + namespace + "/" + name;
    String version = kind.equals("Lease") ? "coordination.k8s.io/v1" : "v1";
    return KubernetesObjects.annotated(key, version, kind, namespace, name, bytes, random);
  }

  private void send(Future<?> call) throws ExecutionException, InterruptedException {
    pending.add(call);
    if (pending.size() == IN_FLIGHT) {
      pending.remove().get();
    }
  }

  private void drain() throws ExecutionException, InterruptedException {
    while (!pending.isEmpty()) {
      pending.remove().get();
    }
  }
}
