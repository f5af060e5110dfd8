package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.grpc.Channel;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchProgressRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** One watch on a stream of its own. */
final class TestWatch implements AutoCloseable {
  final TestStream<WatchRequest, WatchResponse> stream;
  final WatchResponse created;

  TestWatch(Channel channel, WatchCreateRequest.Builder create) throws InterruptedException {
    stream = new TestStream<>(channel, WatchGrpc.getWatchMethod());
    created = stream.send(WatchRequest.newBuilder().setCreateRequest(create).build()).next();
  }

  static WatchCreateRequest.Builder of(String prefix) {
    KeyRange range = KeyRange.prefix(TestClient.bytes(prefix));
    return WatchCreateRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end());
  }

  /** The events that arrive until one has {@code revision}. */
  List<Event> eventsThrough(long revision) throws InterruptedException {
    List<Event> events = new ArrayList<>();
    while (events.isEmpty() || Iterables.getLast(events).getKv().getModRevision() < revision) {
      WatchResponse response = stream.next();
      assertThat(response.getCanceled()).as(() -> "cancelled: " + response).isFalse();
      events.addAll(response.getEventsList());
    }
    return events;
  }

  List<Long> revisionsThrough(long revision) throws InterruptedException {
    return eventsThrough(revision).stream().map(event -> event.getKv().getModRevision()).toList();
  }

  static List<Long> revisions(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  TestStream<WatchRequest, WatchResponse> requestProgress() {
    return stream.send(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  @Override
  public void close() {
    stream.close();
  }
}
