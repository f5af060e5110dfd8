package io.lodestone.proxy.watch;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.traffic.TrafficAccount;
import io.lodestone.proxy.traffic.TrafficLedger;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * One client's watch stream. It reads the next request only when the last one is answered, so ids
 * and responses have etcd's order.
 *
 * <p>A client that does not take its events slows nobody else. Its watches are paused when its
 * queue is full, and read what they have missed from the cluster's history when it is empty again.
 */
final class DownstreamWatchStream implements DownstreamCall.Listener {
  private static final long NO_WATCH = -1;
  private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

  private final WatchMultiplexer multiplexer;
  private final DownstreamCall call;
  private final TrafficLedger ledger;
  private final WatchSendQueue queue;
  private final WatchBacklogs backlogs;
  private final ProgressRequests progressRequests = new ProgressRequests();

  /** A watch that the cluster has cancelled keeps its id, as in etcd. */
  private final Map<Long, WatchSubscriber> watches = new HashMap<>();

  private final Queue<WatchSubscriber> paused = new ArrayDeque<>();
  private Optional<WatchSubscriber> creating = Optional.empty();
  private ResponseHeader lastHeader = ResponseHeader.getDefaultInstance();
  private long nextId;
  private long newestEventRevision;
  private boolean readsWhenDrained;
  private boolean ended;

  DownstreamWatchStream(
      WatchMultiplexer multiplexer,
      DownstreamCall call,
      TrafficLedger ledger,
      WatchSendQueue queue,
      WatchBacklogs backlogs) {
    this.multiplexer = multiplexer;
    this.call = call;
    this.ledger = ledger;
    this.queue = queue;
    this.backlogs = backlogs;
  }

  CallMetadata metadata() {
    return call.metadata();
  }

  @Override
  public void onMessage(Message message) {
    WatchRequest request = (WatchRequest) message;
    TrafficAccount account = ledger.count(call, request);
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest(), account);
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> requestProgress();
      case REQUESTUNION_NOT_SET -> readNext();
    }
  }

  private void readNext() {
    readsWhenDrained = queue.isFull();
    if (!readsWhenDrained) {
      call.requestNext();
    }
  }

  private void create(WatchCreateRequest request, TrafficAccount account) {
    WatchSelector selector =
        WatchSelector.of(multiplexer.namespace().toCluster(request), metadata());
    creating = Optional.of(new WatchSubscriber(this, selector, request, account));
    SharedWatch.open(multiplexer, creating.get());
  }

  /** The cluster has accepted the watch. etcd checks the id last, too. */
  void created(WatchSubscriber watch, WatchResponse response) {
    long chosen = watch.request.getWatchId();
    if (chosen != 0 && watches.containsKey(chosen)) {
      watch.leaveSource();
      refused(
          watch,
          response.toBuilder()
              .setWatchId(NO_WATCH)
              .setCanceled(true)
              .setCancelReason(DUPLICATE_ID)
              .build());
      return;
    }
    long id = chosen == 0 ? freeId() : chosen;
    watch.id = Optional.of(WatchResponse.newBuilder().setWatchId(id).build());
    watch.account.addWatchers(1);
    watches.put(id, watch);
    answerCreation(watch, response.toBuilder().setWatchId(id).build());
  }

  void refused(WatchSubscriber watch, WatchResponse refusal) {
    watch.ended = true;
    answerCreation(watch, refusal);
  }

  private void answerCreation(WatchSubscriber watch, WatchResponse response) {
    creating = Optional.empty();
    lastHeader = response.getHeader();
    send(watch, RawMessage.of(response));
    readNext();
  }

  private long freeId() {
    while (watches.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  /** There is no response for an unknown id. */
  private void cancel(long id) {
    WatchSubscriber watch = watches.remove(id);
    if (watch == null) {
      readNext();
      return;
    }
    HeaderQuery.send(
        multiplexer.stream(metadata(), SharedWatch.Lane.LIVE),
        header -> {
          send(
              watch,
              RawMessage.of(
                  WatchResponse.newBuilder()
                      .setHeader(header.orElse(lastHeader))
                      .setWatchId(id)
                      .setCanceled(true)
                      .build()));
          readNext();
        });
    end(watch);
  }

  /** The cluster has cancelled the watch, mostly because its revisions are compacted. */
  void cancelled(WatchSubscriber watch, WatchResponse response) {
    end(watch);
    send(
        watch,
        RawMessage.of(
            response.toBuilder().setWatchId(watch.id.orElseThrow().getWatchId()).build()));
  }

  private void end(WatchSubscriber watch) {
    if (!watch.ended && watch.id.isPresent()) {
      watch.account.addWatchers(-1);
    }
    watch.ended = true;
    watch.leaveSource();
    backlogs.drop(watch);
  }

  /** Sends the events that the watch lacks. Returns false, and pauses it, if the queue is full. */
  boolean offer(WatchSubscriber watch, List<EncodedRevisions> events) {
    for (int i = 0; i < events.size(); i++) {
      if (events.get(i).lastRevision() < watch.nextRevision) {
        continue;
      }
      boolean large = events.get(i).sizeBytes() > MemoryLimiter.SMALL_BYTES;
      if (queue.isFull() || (large && !queue.hasRoomForLarge())) {
        backlogs.put(watch, events.subList(i, events.size()));
        paused.add(watch);
        awaitMemoryIfBlocked();
        return false;
      }
      sendEvents(watch, events.get(i));
    }
    return true;
  }

  private void sendEvents(WatchSubscriber watch, EncodedRevisions events) {
    for (RawMessage response : events.from(watch.nextRevision)) {
      send(watch, response.with(watch.id.orElseThrow()));
    }
    watch.nextRevision = events.lastRevision() + 1;
    newestEventRevision = Math.max(newestEventRevision, events.lastRevision());
  }

  /** Notifies one watch, unless the revision is before its start or its last event. */
  void sendProgress(WatchSubscriber watch, ResponseHeader header) {
    long revision = header.getRevision();
    if (revision >= watch.nextRevision - 1
        && revision >= watch.request.getStartRevision()
        && !queue.isFull()) {
      send(watch, RawMessage.of(watch.id.orElseThrow().toBuilder().setHeader(header).build()));
    }
  }

  private void requestProgress() {
    progressRequests.add();
    if (!answerProgressRequests()) {
      multiplexer.awaitProgress(this);
    }
    readNext();
  }

  /** Answers the progress requests that can be answered. Returns whether none is left. */
  boolean answerProgressRequests() {
    List<WatchSubscriber> active = watches.values().stream().filter(watch -> !watch.ended).toList();
    for (Optional<ResponseHeader> header = progressRequests.takeAnswer(active);
        header.isPresent();
        header = progressRequests.takeAnswer(active)) {
      if (header.get().getRevision() >= newestEventRevision) {
        send(
            active.get(0),
            RawMessage.of(
                WatchResponse.newBuilder().setHeader(header.get()).setWatchId(NO_WATCH).build()));
      } else {
        // One revision for all would lie before an event that a watch has got already.
        active.forEach(watch -> sendProgress(watch, ProgressRequests.progress(watch)));
      }
    }
    return progressRequests.isEmpty();
  }

  private void send(WatchSubscriber watch, RawMessage response) {
    if (ended) {
      return;
    }
    watch.account.sent(response);
    queue.add(response);
    awaitMemoryIfBlocked();
  }

  /** A client that is ready will not say so again, so the multiplexer has to retry for it. */
  private void awaitMemoryIfBlocked() {
    if ((!queue.isEmpty() || !paused.isEmpty()) && call.isReady()) {
      multiplexer.awaitMemory(this);
    }
  }

  @Override
  public void onReady() {
    queue.drain();
    while (queue.isEmpty() && queue.hasRoomForLarge() && !paused.isEmpty()) {
      resume(paused.element());
    }
    awaitMemoryIfBlocked();
    if (queue.isEmpty() && readsWhenDrained) {
      readNext();
    }
  }

  /** Sends the next events that were kept. After the last, the watch reads on from the cluster. */
  private void resume(WatchSubscriber watch) {
    Optional<EncodedRevisions> kept = backlogs.poll(watch);
    if (kept.isPresent()) {
      sendEvents(watch, kept.get());
    } else if (!paused.remove().ended) {
      SharedWatch.open(multiplexer, watch);
    }
  }

  /** Ends the stream. Its watches end when the transport has closed it. */
  void fail(Status status) {
    call.close(status);
  }

  @Override
  public void onEnd() {
    ended = true;
    creating.ifPresent(this::end);
    watches.values().forEach(this::end);
    queue.clear();
  }
}
