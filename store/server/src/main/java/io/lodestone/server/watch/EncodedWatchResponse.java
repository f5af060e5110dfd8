package io.lodestone.server.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.ports.call.EncodedMarshaller;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * A {@code WatchResponse} whose events are encoded already. Immutable.
 *
 * @param control everything besides the events
 * @param events each an encoded {@code mvccpb.Event}
 */
record EncodedWatchResponse(WatchResponse control, List<ByteString> events, long eventBytes)
    implements EncodedMarshaller.Encoded {
  private static final int EVENT_TAG =
      (WatchResponse.EVENTS_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  static EncodedWatchResponse of(WatchResponse control) {
    return new EncodedWatchResponse(control, List.of(), 0);
  }

  @Override
  public long sizeBytes() {
    return control.getSerializedSize() + eventBytes;
  }

  /** Writes the encoded response. The events have the highest field number, so they come last. */
  @Override
  public void writeTo(OutputStream target) throws IOException {
    control.writeTo(target);
    CodedOutputStream out = CodedOutputStream.newInstance(target);
    for (ByteString event : events) {
      out.writeUInt32NoTag(EVENT_TAG);
      out.writeUInt32NoTag(event.size());
      out.flush();
      event.writeTo(target);
    }
  }

  static EncodedWatchResponse parse(InputStream encoded) throws IOException {
    WatchResponse response = WatchResponse.parseFrom(encoded);
    return new EncodedWatchResponse(
        response.toBuilder().clearEvents().build(),
        response.getEventsList().stream().map(event -> event.toByteString()).toList(),
        (long) response.getSerializedSize()
            - response.toBuilder().clearEvents().build().getSerializedSize());
  }
}
