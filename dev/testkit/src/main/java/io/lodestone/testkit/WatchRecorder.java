package io.lodestone.testkit;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records all events that a watch over all keys receives. Thread-safe. */
public final class WatchRecorder implements StreamObserver<WatchResponse>, AutoCloseable {
  private final List<Event> events = new ArrayList<>();
  private Optional<WatchResponse> canceled = Optional.empty();
  private StreamObserver<WatchRequest> requests;

  /** Starts a watch at {@code revision}; 0 for now. */
  public static WatchRecorder from(Channel channel, long revision) {
    WatchRecorder watched = new WatchRecorder();
    watched.requests = WatchGrpc.newStub(channel).watch(watched);
    watched.requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(KeyRange.all().start())
                    .setRangeEnd(KeyRange.all().end())
                    .setStartRevision(revision)
                    .setPrevKv(true))
            .build());
    return watched;
  }

  @Override
  public synchronized void onNext(WatchResponse response) {
    events.addAll(response.getEventsList());
    if (response.getCanceled()) {
      canceled = Optional.of(response);
    }
  }

  /** All events, in the order in which they came. */
  public synchronized List<Event> events() {
    return List.copyOf(events);
  }

  /** The events of {@code revision} and earlier ones. */
  public synchronized List<Event> eventsUpTo(long revision) {
    return events.stream().filter(event -> event.getKv().getModRevision() <= revision).toList();
  }

  /** The revision of the last event; 0 before the first. */
  public synchronized long lastRevision() {
    return events.isEmpty() ? 0 : events.get(events.size() - 1).getKv().getModRevision();
  }

  /** The response by which the server ended the watch; empty before that. */
  public synchronized Optional<WatchResponse> canceled() {
    return canceled;
  }

  @Override
  public void onError(Throwable t) {
    // the server cannot be reached; whoever waits notices the missing events
  }

  @Override
  public void onCompleted() {}

  @Override
  public void close() {
    requests.onCompleted();
  }
}
