package io.lodestone.proxy.watch;

import io.grpc.Status;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.WatchCancelRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchProgressRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.upstream.Upstream;
import io.lodestone.proxy.upstream.UpstreamCall;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * One watch stream to the cluster, for all watchers with the same token. It closes with its last
 * watcher.
 *
 * <p>etcd answers a progress request only if all watchers of the stream are synced, and never says
 * which request it answers. So each answer is attributed to the oldest recent request without one.
 */
final class UpstreamWatchStream implements UpstreamCall.Listener<WatchResponse> {
  private static final long ALL_WATCHERS = -1;
  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /** A progress request without an answer for this long was dropped. */
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Responses that arrive together are joined up to this size, which saves a message for each
   * client.
   */
  private static final int JOINED_BYTES = 64 << 10;

  /** Receives the responses of one watcher, until it is cancelled. */
  interface Watcher {
    /** The response to its creation, which may be a refusal. */
    void onCreated(WatchResponse response);

    default void onResponse(WatchResponse response) {}

    /** Whether it waits for a progress notification to know that it is synced. */
    default boolean needsProgress() {
      return false;
    }

    default void onProgress(ResponseHeader header, long askedNanos, boolean askedAfterCreation) {}

    void onLost(UpstreamCall.Outcome outcome);
  }

  private final WatchMultiplexer multiplexer;
  private final CallMetadata metadata;
  private final UpstreamCall<WatchRequest, WatchResponse> call;

  /** The cluster answers creations in order. */
  private final Queue<Registration> creating = new ArrayDeque<>();

  private final Map<Long, Registration> created = new LinkedHashMap<>();
  private final Queue<Long> progressAskedNanos = new ArrayDeque<>();
  private Optional<WatchResponse.Builder> joined = Optional.empty();
  private int joinedBytes;
  private boolean awaitsProgress;
  private boolean wantsProgress;
  private boolean closed;

  UpstreamWatchStream(WatchMultiplexer multiplexer, Upstream upstream, CallMetadata metadata) {
    this.multiplexer = multiplexer;
    this.metadata = metadata;
    this.call =
        upstream.call(WatchGrpc.getWatchMethod(), metadata, UpstreamCall.Affinity.NONE, this);
    call.requestNext();
  }

  /** A watcher on this stream. */
  final class Registration {
    private final Watcher watcher;
    private final long sentNanos = System.nanoTime();
    private OptionalLong id = OptionalLong.empty();
    private boolean cancelled;

    private Registration(Watcher watcher) {
      this.watcher = watcher;
    }

    void requestProgress() {
      UpstreamWatchStream.this.requestProgress();
    }

    void cancel() {
      cancelled = true;
      if (id.isPresent() && created.remove(id.getAsLong(), this)) {
        call.send(
            WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id.getAsLong()))
                .build());
        closeIfUnused();
      }
    }
  }

  Registration create(WatchRequest request, Watcher watcher) {
    Registration registration = new Registration(watcher);
    creating.add(registration);
    call.send(request);
    return registration;
  }

  int watchers() {
    return created.size();
  }

  /** Asks now, or once the request under way is answered. */
  void requestProgress() {
    wantsProgress = awaitsProgress;
    if (!awaitsProgress && !closed) {
      awaitsProgress = true;
      forgetDroppedRequests();
      progressAskedNanos.add(System.nanoTime());
      call.send(PROGRESS);
    }
  }

  /** Stops waiting for an answer that may never come, and asks again if somebody needs one. */
  void repeatProgressRequest() {
    if (awaitsProgress) {
      awaitsProgress = false;
      if (wantsProgress || anyNeedsProgress()) {
        requestProgress();
      }
    }
  }

  private boolean anyNeedsProgress() {
    return created.values().stream().anyMatch(registration -> registration.watcher.needsProgress());
  }

  private void forgetDroppedRequests() {
    long oldest = System.nanoTime() - PROGRESS_TIMEOUT.toNanos();
    progressAskedNanos.removeIf(asked -> asked - oldest < 0);
  }

  @Override
  public void onMessage(WatchResponse response) {
    call.requestNext();
    if (joined.isPresent() && join(response)) {
      return;
    }
    flush();
    if (isJoinable(response)) {
      joined = Optional.of(response.toBuilder());
      joinedBytes = response.getSerializedSize();
      multiplexer.thread().execute(this::flush);
    } else {
      dispatch(response);
    }
  }

  private static boolean isJoinable(WatchResponse response) {
    return response.getEventsCount() > 0
        && !response.getCanceled()
        && !response.getFragment()
        && response.getSerializedSize() < JOINED_BYTES;
  }

  private boolean join(WatchResponse response) {
    WatchResponse.Builder earlier = joined.orElseThrow();
    joinedBytes += response.getSerializedSize();
    if (!isJoinable(response)
        || response.getWatchId() != earlier.getWatchId()
        || joinedBytes > JOINED_BYTES) {
      return false;
    }
    earlier.setHeader(response.getHeader()).addAllEvents(response.getEventsList());
    return true;
  }

  private void flush() {
    Optional<WatchResponse.Builder> due = joined;
    joined = Optional.empty();
    due.ifPresent(response -> dispatch(response.build()));
  }

  private void dispatch(WatchResponse response) {
    if (closed) {
      return;
    }
    if (response.getCreated()) {
      confirm(creating.remove(), response);
    } else if (response.getWatchId() == ALL_WATCHERS) {
      progressed(response.getHeader());
    } else {
      Optional.ofNullable(created.get(response.getWatchId()))
          .ifPresent(registration -> registration.watcher.onResponse(response));
    }
  }

  private void confirm(Registration registration, WatchResponse response) {
    if (!response.getCanceled()) {
      registration.id = OptionalLong.of(response.getWatchId());
      created.put(response.getWatchId(), registration);
    }
    if (registration.cancelled) {
      registration.cancel();
    } else {
      registration.watcher.onCreated(response);
    }
    closeIfUnused();
  }

  private void progressed(ResponseHeader header) {
    forgetDroppedRequests();
    long asked =
        Objects.requireNonNullElse(
            progressAskedNanos.poll(), System.nanoTime() - PROGRESS_TIMEOUT.toNanos());
    awaitsProgress = false;
    for (Registration registration : List.copyOf(created.values())) {
      if (!registration.cancelled) {
        registration.watcher.onProgress(header, asked, asked - registration.sentNanos >= 0);
      }
    }
    if (wantsProgress || anyNeedsProgress()) {
      requestProgress();
    }
    multiplexer.answerProgressRequests();
  }

  private void closeIfUnused() {
    if (!closed && created.isEmpty() && creating.isEmpty()) {
      closed = true;
      multiplexer.forget(metadata, this);
      call.cancel();
    }
  }

  @Override
  public void onClose(UpstreamCall.Outcome outcome) {
    multiplexer.forget(metadata, this);
    flush();
    closed = true;
    List<Registration> all = new ArrayList<>(created.values());
    all.addAll(creating);
    created.clear();
    creating.clear();
    UpstreamCall.Outcome loss =
        outcome.status().isOk()
            ? new UpstreamCall.Outcome(Status.UNAVAILABLE, true, false)
            : outcome;
    for (Registration registration : all) {
      if (!registration.cancelled) {
        registration.watcher.onLost(loss);
      }
    }
  }
}
