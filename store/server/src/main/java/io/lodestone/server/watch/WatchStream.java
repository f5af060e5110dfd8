package io.lodestone.server.watch;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FragmentPreference;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.mvcc.watch.WatchFilter;
import io.lodestone.mvcc.watch.WatchHub;
import io.lodestone.mvcc.watch.Watcher;
import io.lodestone.server.call.Access;
import io.lodestone.server.metrics.WatchMetrics;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Handles all watches on one stream of a client. Requests arrive one at a time, on the call's
 * thread. The send buffer and the timer may use any thread.
 */
final class WatchStream implements StreamObserver<WatchRequest> {
  private static final long INVALID_ID = -1;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final WatchHub hub;
  private final Access access;
  private final WatchResponseFactory answering;
  private final ServerCallStreamObserver<EncodedWatchResponse> client;
  private final WatchSendBuffer sendBuffer;
  private final ProgressTimer timer;
  private final WatchMetrics metrics;

  /**
   * The watches by id; changed on the call's thread only. A watcher that has ended keeps its id, as
   * in etcd.
   */
  private final Map<Long, Entry> watches = new ConcurrentHashMap<>();

  /** Whether the next request is read only once there is buffer space for its response. */
  private final AtomicBoolean paused = new AtomicBoolean();

  private final AtomicBoolean ended = new AtomicBoolean();
  private long nextId;

  /** A watch, and its watcher in the hub. */
  private record Entry(ClientWatch watch, Watcher watcher) {}

  WatchStream(
      WatchHub hub,
      Access access,
      WatchResponseFactory answering,
      WatchSendBuffer.Limits limits,
      ProgressTimer.Interval interval,
      WatchMetrics metrics,
      ServerCallStreamObserver<EncodedWatchResponse> client) {
    this.hub = hub;
    this.access = access;
    this.answering = answering;
    this.client = client;
    this.sendBuffer = new WatchSendBuffer(client, limits, metrics, this::drained);
    this.metrics = metrics;
    this.timer = interval.timer(this::sendIdleProgress);
    client.disableAutoRequest();
    client.setOnReadyHandler(sendBuffer::send);
    client.setOnCancelHandler(this::end);
  }

  void start() {
    metrics.streamOpened();
    client.request(1);
  }

  @Override
  public void onNext(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> progress();
      case REQUESTUNION_NOT_SET -> {
        // etcd ignores unknown requests.
      }
    }
    if (sendBuffer.isFull()) {
      paused.set(true);
      sendBuffer.notifyIfDrained();
    } else {
      client.request(1);
    }
  }

  private void create(WatchCreateRequest request) {
    KeyRange range =
        new KeyRange(request.getKey().isEmpty() ? ZERO : request.getKey(), request.getRangeEnd());
    io.lodestone.mvcc.watch.WatchRequest wanted =
        new io.lodestone.mvcc.watch.WatchRequest(
            range,
            request.getStartRevision(),
            filters(request),
            request.getPrevKv(),
            FragmentPreference.takesFragments(request));
    if (request.getStartRevision() < 0) {
      refuse(WatchRejections.NEGATIVE_START);
      return;
    }
    try {
      access.checkRange(access.user(), range.start(), range.end());
    } catch (StoreException e) {
      refuse(WatchRejections.of(e));
      return;
    }
    if (wanted.isEmpty()) {
      refuse(WatchRejections.EMPTY_RANGE);
    } else if (request.getWatchId() != 0 && watches.containsKey(request.getWatchId())) {
      refuse(WatchRejections.DUPLICATE_ID);
    } else {
      add(request, wanted);
    }
  }

  private static Set<WatchFilter> filters(WatchCreateRequest request) {
    Set<WatchFilter> filters = EnumSet.noneOf(WatchFilter.class);
    for (WatchCreateRequest.FilterType filter : request.getFiltersList()) {
      switch (filter) {
        case NOPUT -> filters.add(WatchFilter.NO_PUT);
        case NODELETE -> filters.add(WatchFilter.NO_DELETE);
        case UNRECOGNIZED -> {
          // etcd ignores unknown filters.
        }
      }
    }
    return filters;
  }

  private void add(WatchCreateRequest request, io.lodestone.mvcc.watch.WatchRequest wanted) {
    long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
    ClientWatch watch = new ClientWatch(id, request, answering, sendBuffer);
    watches.put(id, new Entry(watch, hub.watch(wanted, watch)));
    if (watch.wantsProgress()) {
      timer.start();
    }
  }

  /** The next free id, from 0 on. Skips ids that the client has chosen itself. */
  private long freeId() {
    while (watches.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  /** Refuses a watch. The response is sent in order, after the responses to earlier requests. */
  private void refuse(String reason) {
    hub.revision(
        revision ->
            sendBuffer.put(
                EncodedWatchResponse.of(
                    answering
                        .at(revision)
                        .setWatchId(INVALID_ID)
                        .setCreated(true)
                        .setCanceled(true)
                        .setCancelReason(reason)
                        .build())));
  }

  /** Cancels a watch. There is no response for an unknown id. */
  private void cancel(long id) {
    Entry entry = watches.remove(id);
    if (entry != null) {
      entry.watcher.cancel(
          revision ->
              sendBuffer.put(
                  EncodedWatchResponse.of(
                      answering.at(revision).setWatchId(id).setCanceled(true).build())));
    }
  }

  private void progress() {
    List<Watcher> active =
        watches.values().stream()
            .filter(entry -> !entry.watch.isOver())
            .map(Entry::watcher)
            .toList();
    hub.progress(active, revision -> sendProgress(INVALID_ID, revision));
  }

  private void sendProgress(long id, long revision) {
    sendBuffer.put(EncodedWatchResponse.of(answering.at(revision).setWatchId(id).build()));
  }

  /** Notifies idle watchers after an interval. */
  private void sendIdleProgress() {
    for (Entry entry : watches.values()) {
      if (entry.watch.isDueForProgress()) {
        hub.progress(List.of(entry.watcher), revision -> sendProgress(entry.watch.id(), revision));
      }
    }
  }

  /**
   * Continues with the next request, and with watches that were refused buffer space, since it is
   * free again.
   */
  private void drained() {
    if (paused.getAndSet(false)) {
      client.request(1);
    }
    for (Entry entry : watches.values()) {
      if (entry.watch.takeRefusal()) {
        entry.watcher.resume();
      }
    }
  }

  @Override
  public void onError(Throwable t) {
    end();
  }

  /** Does nothing: the client has closed its side of the stream; its watches continue. */
  @Override
  public void onCompleted() {}

  private void end() {
    if (ended.getAndSet(true)) {
      return;
    }
    metrics.streamClosed();
    timer.stop();
    sendBuffer.close();
    watches.values().forEach(entry -> entry.watcher.cancel(revision -> {}));
    watches.clear();
  }

  /** Why a watch is not created, in etcd's words. */
  private static final class WatchRejections {
    static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
    static final String EMPTY_RANGE = "mvcc: watcher range is empty";
    static final String NEGATIVE_START = ErrorCode.COMPACTED.text();

    private WatchRejections() {}

    /**
     * The reason as Go prints a gRPC status; other failures are reported as a missing permission.
     */
    static String of(StoreException refusal) {
      return switch (refusal.code()) {
        case INVALID_AUTH_TOKEN -> reason("Unauthenticated", ErrorCode.INVALID_AUTH_TOKEN);
        case OLD_AUTH_REVISION -> reason("InvalidArgument", ErrorCode.OLD_AUTH_REVISION);
        case USER_EMPTY -> reason("InvalidArgument", ErrorCode.USER_EMPTY);
        default -> reason("PermissionDenied", ErrorCode.PERMISSION_DENIED);
      };
    }

    private static String reason(String status, ErrorCode code) {
      return "rpc error: code = " + status + " desc = " + code.text();
    }
  }
}
