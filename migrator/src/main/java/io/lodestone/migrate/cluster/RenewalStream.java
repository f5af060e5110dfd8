package io.lodestone.migrate.cluster;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/** Renews some leases on a short-lived stream to one member. Is sent once. Thread-safe. */
final class RenewalStream implements StreamObserver<LeaseKeepAliveResponse> {
  private final EtcdConnection cluster;
  private final Endpoint member;
  private final OwnStreams ownStreams;
  private final List<LeaseId> leases;
  private final RenewalListener listener;
  private final Queue<LeaseId> unanswered;
  private final AtomicBoolean ended = new AtomicBoolean();

  RenewalStream(
      EtcdConnection cluster,
      Endpoint member,
      OwnStreams ownStreams,
      List<LeaseId> leases,
      RenewalListener listener) {
    this.cluster = cluster;
    this.member = member;
    this.ownStreams = ownStreams;
    this.leases = leases;
    this.listener = listener;
    this.unanswered = new ConcurrentLinkedQueue<>(leases);
  }

  void send(Deadline deadline) {
    ownStreams.recordOpened(member);
    try {
      StreamObserver<LeaseKeepAliveRequest> requests =
          LeaseGrpc.newStub(cluster.channel(member)).withDeadline(deadline).leaseKeepAlive(this);
      leases.forEach(lease -> requests.onNext(LeaseCalls.renewal(lease)));
      requests.onCompleted();
    } catch (RuntimeException e) {
      onError(e); // For example, the login has failed.
    }
  }

  @Override
  public void onNext(LeaseKeepAliveResponse answer) {
    cluster.requireOwnAnswer(answer, member); // gRPC passes a failure on to onError.
    LeaseId lease = new LeaseId(answer.getID());
    if (unanswered.remove(lease)) {
      listener.answered(lease, answer.getTTL());
    }
  }

  @Override
  public void onError(Throwable failure) {
    end(Status.fromThrowable(failure));
  }

  @Override
  public void onCompleted() {
    end(Status.UNAVAILABLE.withDescription("the member has ended the stream"));
  }

  private void end(Status reason) {
    if (!ended.getAndSet(true)) {
      ownStreams.recordClosed(member);
      listener.ended(List.copyOf(unanswered), reason);
    }
  }
}
