package io.lodestone.client.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import java.io.IOException;
import java.util.Optional;

/**
 * Splits an encoded watch response into responses of a thousand events each, marked as fragments.
 * If the response was decoded at once, very many small events would take several times the memory
 * of their bytes. Confined to one thread.
 */
public final class WatchResponseSplitter {
  private static final int MOST_EVENTS = 1000;

  private final CodedInputStream bytes;
  private WatchResponse.Builder next = WatchResponse.newBuilder();
  private Optional<WatchResponse> header = Optional.empty();
  private boolean ended;

  public WatchResponseSplitter(ByteString encoded) {
    this.bytes = encoded.newCodedInput();
    // Sets no limit, since etcd limits only the size of each event.
    int unused = bytes.setSizeLimit(Integer.MAX_VALUE);
  }

  public boolean hasNext() {
    return !ended;
  }

  public WatchResponse next() throws IOException {
    while (!ended && next.getEventsCount() < MOST_EVENTS) {
      readField();
    }
    WatchResponse response = header.orElseGet(() -> withoutEvents(next));
    header = Optional.of(response);
    WatchResponse piece = next.setFragment(!ended || response.getFragment()).build();
    next = response.toBuilder();
    return piece;
  }

  private static WatchResponse withoutEvents(WatchResponse.Builder first) {
    return first.clone().clearEvents().build();
  }

  /** Reads one field. Fields come in the order of their numbers, so events are the last ones. */
  private void readField() throws IOException {
    int tag = bytes.readTag();
    if (tag == 0) {
      ended = true;
    } else if (WireFormat.getTagFieldNumber(tag) == WatchResponse.EVENTS_FIELD_NUMBER) {
      next.addEvents(Event.parseFrom(bytes.readBytes()));
    } else {
      readHeader(tag);
    }
  }

  private void readHeader(int tag) throws IOException {
    UnknownFieldSet.Builder field = UnknownFieldSet.newBuilder();
    boolean unused = field.mergeFieldFrom(tag, bytes);
    next.mergeFrom(field.build().toByteString());
  }
}
