package io.lodestone.ports.call;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Writes responses that are already encoded in several pieces, without joining the pieces first.
 * Thread-safe.
 */
public final class EncodedMarshaller<T extends EncodedMarshaller.Encoded>
    implements MethodDescriptor.Marshaller<T> {
  private final Parser<T> parser;

  public EncodedMarshaller(Parser<T> parser) {
    this.parser = parser;
  }

  /** A message that is encoded already. */
  public interface Encoded {
    long sizeBytes();

    void writeTo(OutputStream target) throws IOException;

    /** The encoded message as a stream. */
    default InputStream newInput() {
      ByteArrayOutputStream whole = new ByteArrayOutputStream(Math.toIntExact(sizeBytes()));
      try {
        writeTo(whole);
      } catch (IOException e) {
        throw new UncheckedIOException("memory cannot be written", e);
      }
      return new ByteArrayInputStream(whole.toByteArray());
    }
  }

  /** Decodes a message. */
  @FunctionalInterface
  public interface Parser<T> {
    T parse(InputStream encoded) throws IOException;
  }

  @Override
  public InputStream stream(T message) {
    return new MessageStream(message);
  }

  @Override
  public T parse(InputStream stream) {
    try {
      return parser.parse(stream);
    } catch (IOException e) {
      throw Status.INTERNAL.withCause(e).asRuntimeException();
    }
  }

  /**
   * The encoded message. gRPC writes it directly to its output; others read it. Confined to one
   * thread.
   */
  private static final class MessageStream extends InputStream implements Drainable, KnownLength {
    private final Encoded message;
    private InputStream bytes = InputStream.nullInputStream();
    private boolean begun;

    private MessageStream(Encoded message) {
      this.message = message;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      begun = true;
      message.writeTo(target);
      return Math.toIntExact(message.sizeBytes());
    }

    @Override
    public int available() throws IOException {
      return begun ? bytes.available() : Math.toIntExact(message.sizeBytes());
    }

    @Override
    public int read() throws IOException {
      return begun().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return begun().read(into, offset, length);
    }

    private InputStream begun() {
      if (!begun) {
        begun = true;
        bytes = message.newInput();
      }
      return bytes;
    }
  }
}
