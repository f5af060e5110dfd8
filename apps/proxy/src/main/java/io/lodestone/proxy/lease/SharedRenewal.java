package io.lodestone.proxy.lease;

import io.grpc.Status;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.ProxyThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Combines the renewals of one lease. Each request is answered by a renewal that was sent after it
 * had arrived, so the TTL in the response is as true as the cluster's own.
 *
 * <p>After a renewal, requests of other clients wait for a tenth of the TTL, half a second at most,
 * and then go together. A client that has the lease to itself never waits.
 */
final class SharedRenewal {
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);
  private static final int TTL_SHARE = 10;

  private final long id;
  private final KeepAliveGroup group;
  private final ProxyThread thread;
  private List<CompletableFuture<LeaseKeepAliveResponse>> sent = List.of();
  private List<CompletableFuture<LeaseKeepAliveResponse>> queued = new ArrayList<>();
  private Optional<Object> firstClient = Optional.empty();
  private boolean shared;
  private Optional<Cancellable> pause = Optional.empty();

  SharedRenewal(long id, KeepAliveGroup group, ProxyThread thread) {
    this.id = id;
    this.group = group;
    this.thread = thread;
  }

  long id() {
    return id;
  }

  void add(Object client, CompletableFuture<LeaseKeepAliveResponse> result) {
    if (firstClient.isEmpty()) {
      firstClient = Optional.of(client);
    }
    shared |= !firstClient.get().equals(client);
    queued.add(result);
    if (sent.isEmpty() && (pause.isEmpty() || !shared)) {
      sendQueued();
    }
  }

  private void sendQueued() {
    pause.ifPresent(Cancellable::cancel);
    pause = Optional.empty();
    if (queued.isEmpty()) {
      group.forget(id);
      return;
    }
    sent = queued;
    queued = new ArrayList<>();
    group.send(this);
  }

  void complete(LeaseKeepAliveResponse response) {
    List<CompletableFuture<LeaseKeepAliveResponse>> answered = sent;
    sent = List.of();
    if (response.getTTL() > 0 && (shared || queued.isEmpty())) {
      Duration share = Duration.ofSeconds(response.getTTL()).dividedBy(TTL_SHARE);
      pause =
          Optional.of(
              thread.schedule(Collections.min(List.of(share, LONGEST_PAUSE)), this::sendQueued));
    } else {
      sendQueued();
    }
    answered.forEach(result -> result.complete(response));
  }

  void fail(Status status) {
    List<CompletableFuture<LeaseKeepAliveResponse>> failed = sent;
    sent = List.of();
    sendQueued();
    failed.forEach(result -> result.completeExceptionally(status.asRuntimeException()));
  }
}
