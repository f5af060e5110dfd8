package io.lodestone.server.kv;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.mvcc.keyspace.EncodedRange;
import io.lodestone.ports.call.EncodedMarshaller;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A {@link RangeResponse} whose keys are encoded already. Immutable. */
record RangeAnswer(ResponseHeader header, EncodedRange range) implements EncodedMarshaller.Encoded {
  private RangeResponse beforeKeys() {
    return RangeResponse.newBuilder().setHeader(header).build();
  }

  private RangeResponse afterKeys() {
    return RangeResponse.newBuilder().setMore(range.more()).setCount(range.count()).build();
  }

  @Override
  public long sizeBytes() {
    return (long) beforeKeys().getSerializedSize()
        + range.keyValueBytes()
        + afterKeys().getSerializedSize();
  }

  @Override
  public void writeTo(OutputStream target) throws IOException {
    beforeKeys().writeTo(target);
    for (ByteString piece : range.keyValues()) {
      piece.writeTo(target);
    }
    afterKeys().writeTo(target);
  }

  /** The encoded response as a stream, without a copy. */
  @Override
  public InputStream newInput() {
    List<InputStream> parts = new ArrayList<>();
    parts.add(beforeKeys().toByteString().newInput());
    range.keyValues().forEach(piece -> parts.add(piece.newInput()));
    parts.add(afterKeys().toByteString().newInput());
    return new SequenceInputStream(Collections.enumeration(parts));
  }

  static RangeAnswer parse(InputStream encoded) throws IOException {
    RangeResponse response = RangeResponse.parseFrom(encoded);
    ByteString keys =
        RangeResponse.newBuilder().addAllKvs(response.getKvsList()).build().toByteString();
    return new RangeAnswer(
        response.getHeader(),
        new EncodedRange(
            List.of(keys),
            keys.size(),
            response.getKvsCount(),
            response.getMore(),
            response.getCount()));
  }

  RangeResponse toResponse() {
    return range.toResponse().toBuilder().setHeader(header).build();
  }
}
