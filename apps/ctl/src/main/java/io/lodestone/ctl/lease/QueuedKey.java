package io.lodestone.ctl.lease;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrantResponse;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.concurrent.Threads;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.CtlWatch;
import io.lodestone.ctl.connection.LeaseRenewer;
import io.lodestone.ctl.exit.CtlFailure;
import java.time.Duration;

/**
 * Our place in the queue of a lock or an election: the key {@code NAME/LEASE}, whose lease a thread
 * keeps alive. The key with the lowest create revision holds the lock. This is the protocol of
 * etcd's Go client, so that both exclude each other. Confined to one thread.
 */
final class QueuedKey implements AutoCloseable {
  private final CtlCluster cluster;
  private final KeyRange queue;
  private final ByteString key;
  private final long leaseId;
  private final Duration ttl;
  private final Thread renewer;

  private QueuedKey(CtlCluster cluster, ByteString name, LeaseGrantResponse lease) {
    this.cluster = cluster;
    this.queue = queue(name);
    this.leaseId = lease.getID();
    this.key = queue.start().concat(ByteString.copyFromUtf8(Long.toString(leaseId, 16)));
    this.ttl = Duration.ofSeconds(lease.getTTL());
    this.renewer = Threads.daemon("ctl-keepalive", this::renew);
  }

  /** Grants the lease, and begins to keep it alive. */
  static QueuedKey open(CtlCluster cluster, ByteString name, long ttlSeconds, Duration timeout)
      throws InterruptedException {
    QueuedKey place =
        new QueuedKey(
            cluster,
            name,
            cluster.read(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build(),
                timeout));
    place.renewer.start();
    return place;
  }

  static KeyRange queue(ByteString name) {
    return KeyRange.prefix(name.concat(ByteString.copyFromUtf8("/")));
  }

  /** Asks for the oldest or the newest key of a queue. */
  static RangeRequest.Builder first(KeyRange queue, RangeRequest.SortOrder order) {
    return RangeRequest.newBuilder()
        .setKey(queue.start())
        .setRangeEnd(queue.end())
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setSortOrder(order)
        .setLimit(1);
  }

  private void renew() {
    try {
      new LeaseRenewer(cluster, leaseId).untilExpired(renewed -> {});
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Joins the queue, waits until all keys before ours are gone, and returns ours. */
  RangeResponse awaitTurn(ByteString value) throws InterruptedException {
    PutRequest put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(leaseId).build();
    long created =
        cluster.write(KVGrpc.getPutMethod(), put, CtlCluster.FOREVER).getHeader().getRevision();
    RangeRequest predecessor =
        first(queue, RangeRequest.SortOrder.DESCEND).setMaxCreateRevision(created - 1).build();
    for (RangeResponse ahead = read(predecessor);
        ahead.getKvsCount() > 0;
        ahead = read(predecessor)) {
      try (CtlWatch watch =
          CtlWatch.of(
              cluster,
              KeyRange.single(ahead.getKvs(0).getKey()),
              ahead.getHeader().getRevision() + 1)) {
        awaitDeletion(watch);
      }
    }
    RangeResponse own = read(RangeRequest.newBuilder().setKey(key).build());
    if (own.getKvsCount() == 0) {
      throw CtlFailure.failed("mutex: session is expired");
    }
    return own;
  }

  private static void awaitDeletion(CtlWatch watch) throws InterruptedException {
    boolean deleted = false;
    while (!deleted) {
      deleted =
          watch.nextOrFail().getEventsList().stream()
              .anyMatch(event -> event.getType() == Event.EventType.DELETE);
    }
  }

  private RangeResponse read(RangeRequest request) throws InterruptedException {
    return cluster.read(KVGrpc.getRangeMethod(), request, CtlCluster.FOREVER);
  }

  /**
   * Waits for an interrupt, which is how the user ends the turn. Returns false if the lease expires
   * first.
   */
  boolean holdUntilInterrupted() {
    try {
      renewer.join();
      return false;
    } catch (InterruptedException e) {
      return true;
    }
  }

  /** Leaves the queue, also after an interrupt. Tries no longer than the lease would last. */
  @Override
  public void close() {
    boolean unused = Thread.interrupted(); // the request to stop is being fulfilled
    renewer.interrupt();
    try {
      DeleteRangeResponse unusedResponse =
          cluster.read(
              KVGrpc.getDeleteRangeMethod(),
              DeleteRangeRequest.newBuilder().setKey(key).build(),
              ttl);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // asked once more: the key goes with its lease
    }
  }
}
