package io.lodestone.proxy.call;

import com.google.common.io.ByteStreams;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.ports.call.EncodedMarshaller;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * An encoded response. Most responses pass the proxy without being decoded, and one that goes to
 * many clients is encoded once. Immutable.
 */
public final class RawMessage implements EncodedMarshaller.Encoded {
  private static final byte[] NOTHING = {};
  private static final MethodDescriptor.Marshaller<RawMessage> MARSHALLER =
      new EncodedMarshaller<>(RawMessage::read);

  private final byte[] body;
  private final byte[] suffix;

  private RawMessage(byte[] body, byte[] suffix) {
    this.body = body;
    this.suffix = suffix;
  }

  public static RawMessage of(Message message) {
    return new RawMessage(message.toByteArray(), NOTHING);
  }

  /** The same method with encoded responses, and with requests of any type. */
  @SuppressWarnings("unchecked") // callers send only the requests that the method has parsed
  public static MethodDescriptor<Message, RawMessage> method(MethodDescriptor<?, ?> typed) {
    return typed.toBuilder(
            (MethodDescriptor.Marshaller<Message>) typed.getRequestMarshaller(), MARSHALLER)
        .build();
  }

  /** gRPC's streams know their length, unless they are compressed. */
  private static RawMessage read(InputStream encoded) throws IOException {
    if (!(encoded instanceof KnownLength)) {
      return new RawMessage(encoded.readAllBytes(), NOTHING);
    }
    byte[] body = new byte[encoded.available()];
    ByteStreams.readFully(encoded, body);
    return new RawMessage(body, NOTHING);
  }

  /**
   * This message and the fields of {@code more}, which it must lack. Shares the bytes of this one.
   */
  public RawMessage with(Message more) {
    return new RawMessage(body, more.toByteArray());
  }

  /** Decodes a message that the cluster has sent. */
  public <T> T parse(Parser<T> parser) {
    try {
      return parser.parseFrom(body);
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL
          .withDescription("lodestone proxy: cannot read the cluster's response")
          .withCause(e)
          .asRuntimeException();
    }
  }

  /** The revision in the header of a response. Skips over all other fields. */
  public long revision() {
    // Every response has its header in field 1, and a compaction's has nothing else.
    return parse(DiscardUnknownFieldsParser.wrap(CompactionResponse.parser()))
        .getHeader()
        .getRevision();
  }

  @Override
  public long sizeBytes() {
    return (long) body.length + suffix.length;
  }

  @Override
  public void writeTo(OutputStream target) throws IOException {
    target.write(body);
    target.write(suffix);
  }
}
