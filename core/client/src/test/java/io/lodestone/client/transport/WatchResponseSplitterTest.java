package io.lodestone.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A response with very many events is read as fragments. */
final class WatchResponseSplitterTest {
  @ParameterizedTest
  @CsvSource({"0, 1", "1, 1", "999, 1", "1000, 2", "2500, 3"})
  void theyHaveTheSameEventsAndTheSameHeader(int count, int expected) throws IOException {
    List<Event> events =
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    Event.newBuilder()
                        .setType(Event.EventType.DELETE)
                        .setKv(
                            KeyValue.newBuilder()
                                .setKey(ByteString.copyFromUtf8("key " + i))
                                .setModRevision(7))
                        .build())
            .toList();
    WatchResponse whole =
        WatchResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setClusterId(5).setRevision(7))
            .setWatchId(3)
            .addAllEvents(events)
            .build();

    List<WatchResponse> pieces = new ArrayList<>();
    WatchResponseSplitter reading = new WatchResponseSplitter(whole.toByteString());
    while (reading.hasNext()) {
      pieces.add(reading.next());
    }

    assertThat(pieces).hasSize(expected);
    assertThat(pieces).allMatch(piece -> piece.getHeader().equals(whole.getHeader()));
    assertThat(pieces).allMatch(piece -> piece.getWatchId() == 3);
    assertThat(pieces.stream().flatMap(piece -> piece.getEventsList().stream())).isEqualTo(events);
    assertThat(pieces.subList(0, expected - 1)).allMatch(WatchResponse::getFragment);
    assertThat(pieces.get(expected - 1).getFragment()).isFalse();
  }
}
