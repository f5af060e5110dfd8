package io.lodestone.ports.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the requests of a gRPC method. If a request cannot be read, the reason is given in the
 * words of etcd's gRPC. The bytes of keys and values are not copied again: they stay in the array
 * in which the request arrived. Thread-safe.
 */
public final class RequestParser<Q>
    implements MethodDescriptor.Marshaller<RequestParser.Request<Q>> {
  private final MethodDescriptor.Marshaller<Q> plain;
  private final int maxBytes;

  /** Requests of more than {@code maxBytes} are refused. */
  RequestParser(MethodDescriptor.Marshaller<Q> plain, int maxBytes) {
    this.plain = plain;
    this.maxBytes = maxBytes;
  }

  /** A message, or a {@code refusal} without a message. */
  record Request<Q>(@Nullable Q parsed, Status refusal) {
    Q message() {
      return Objects.requireNonNull(parsed, "a refused request has no message");
    }

    boolean isRefused() {
      return !refusal.isOk();
    }
  }

  @Override
  public Request<Q> parse(InputStream stream) {
    try {
      int size = stream.available();
      return size > maxBytes
          ? new Request<>(null, tooLarge(size, maxBytes))
          : new Request<>(read(stream, size), Status.OK);
    } catch (InvalidProtocolBufferException e) {
      return refused(Status.INTERNAL, "grpc: error unmarshalling request: " + goWords(e));
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory cannot fail", e);
    }
  }

  /** etcd's error for a message of {@code size} bytes if {@code maxBytes} are allowed. */
  public static Status tooLarge(int size, int maxBytes) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message larger than max (" + size + " vs. " + maxBytes + ")");
  }

  private static <Q> Request<Q> refused(Status status, String why) {
    return new Request<>(null, status.withDescription(why));
  }

  private static String goWords(InvalidProtocolBufferException e) {
    String words = String.valueOf(e.getMessage());
    return words.contains("ended unexpectedly") ? "unexpected EOF" : "proto: " + words;
  }

  @SuppressWarnings("unchecked") // a prototype of Q has a parser of Q
  private Q read(InputStream stream, int size) throws IOException {
    byte[] bytes = stream instanceof KnownLength ? stream.readNBytes(size) : stream.readAllBytes();
    if (plain instanceof PrototypeMarshaller<Q> known
        && known.getMessagePrototype() instanceof MessageLite prototype) {
      ByteString whole = UnsafeByteOperations.unsafeWrap(bytes);
      CodedInputStream in = whole.newCodedInput();
      in.enableAliasing(true);
      MessageLite message = prototype.getParserForType().parseFrom(in);
      in.checkLastTagWas(0);
      return (Q) message;
    }
    return plain.parse(new ByteArrayInputStream(bytes));
  }

  @Override
  public InputStream stream(Request<Q> request) {
    return plain.stream(request.message());
  }
}
