package io.lodestone.ports.http;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import io.lodestone.ports.transport.RequestMemory;
import io.lodestone.ports.transport.RequestParser;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Handles one HTTP request to the JSON gateway. Each JSON object in the request's body becomes one
 * message to the gRPC method. Each message from the method becomes one JSON object in the response.
 * If the method has a single response, this object is the complete HTTP response. If the method
 * streams, the HTTP response has one line {@code {"result":...}} for each message, and {@code
 * {"error":...}} for a failure.
 */
final class GatewayExchange<Q, A> implements HttpRequestExchange, InProcessCall.Answers<A> {
  private static final Pattern SCALAR =
      Pattern.compile("null|true|false|-?[0-9.eE+-]+|\"[^\"\\\\]*\"");

  /** Text that cannot begin a value, or an object's first key. */
  private static final Pattern NO_VALUE =
      Pattern.compile("(?:\\{\\s*([^\"}\\s])|([^{\\[\"0-9tfn-])).*", Pattern.DOTALL);

  /** How many times longer than its message a JSON object may be, since values are in base64. */
  private static final int JSON_FACTOR = 2;

  /** A response that is longer than this is printed while it is sent. */
  private static final int LARGE_RESPONSE_BYTES = 64 << 10;

  /** A streamed response up to this size is printed at once, so it never waits for a printer. */
  private static final int SMALL_LINE_BYTES = 4 << 10;

  private final GatewayMethod<Q, A> rpc;
  private final HttpResponseWriter out;
  private final JsonValues values;
  private final int maxMessageBytes;
  private final RequestMemory.Share memory;
  private final Executor printers;
  private final InProcessCall<Q, A> call;
  private boolean received;
  private boolean refused;
  private volatile boolean answered;

  GatewayExchange(
      GatewayMethod<Q, A> rpc,
      Metadata headers,
      HttpResponseWriter out,
      int maxMessageBytes,
      RequestMemory.Share memory,
      Executor printers) {
    this.rpc = rpc;
    this.out = out;
    this.maxMessageBytes = maxMessageBytes;
    this.memory = memory;
    this.printers = printers;
    this.values = new JsonValues(Ints.saturatedCast((long) JSON_FACTOR * maxMessageBytes));
    this.call = new InProcessCall<>(rpc, this);
    call.start(headers);
  }

  @Override
  public void body(ByteBuf piece) {
    if (refused) {
      return;
    }
    if (!memory.grows((long) JSON_FACTOR * piece.readableBytes())) {
      refuse(ErrorCode.TOO_MANY_REQUESTS.toStatus());
      return;
    }
    try {
      List<String> messages = values.feed(piece);
      for (String json : messages) {
        if (!refused && (rpc.clientStreams() || !received)) {
          receive(json);
        }
      }
    } catch (JsonValues.TooLargeException e) {
      refuse(ErrorCode.REQUEST_TOO_LARGE.toStatus());
    }
  }

  private void receive(String json) {
    try {
      received = true;
      ByteString message = rpc.encoded(json);
      if (message.size() > maxMessageBytes) {
        refuse(RequestParser.tooLarge(message.size(), maxMessageBytes));
      } else {
        call.receive(rpc.request(message));
      }
      if (rpc.clientStreams()) {
        memory.nextFollows();
      }
    } catch (InvalidProtocolBufferException e) {
      refuse("proto: " + e.getMessage());
    }
  }

  /**
   * Refuses a request that cannot be parsed. As in etcd, a stream of requests ends there without an
   * error.
   */
  private void refuse(String why) {
    refuse(Status.INVALID_ARGUMENT.withDescription(why));
  }

  private void refuse(Status status) {
    if (refused) {
      return;
    }
    refused = true;
    values.reset();
    memory.ends();
    if (rpc.clientStreams()) {
      call.halfClose();
      return;
    }
    call.cancel();
    out.gateway(status, GatewayErrors.json(status));
  }

  @Override
  public void end() {
    if (values.isInside() && (rpc.clientStreams() || !received)) {
      endInside(values.rest().strip());
    }
    if (refused) {
      return;
    }
    if (!received && !rpc.clientStreams()) {
      receive("");
    }
    call.halfClose();
  }

  /**
   * Handles the end of a body within a value. The value may be no object, or not valid at all; the
   * message is that of Go's parser.
   */
  private void endInside(String rest) {
    if (SCALAR.matcher(rest).matches()) {
      receive(rest);
      return;
    }
    Matcher broken = NO_VALUE.matcher(rest);
    refuse(
        broken.lookingAt()
            ? "invalid character '"
                + rest.charAt(broken.start(broken.group(1) == null ? 2 : 1))
                + "' looking for beginning of value"
            : "unexpected EOF");
  }

  @Override
  public void unreadable() {
    refuse("invalid byte in chunk length");
  }

  @Override
  public void writable() {
    out.writable();
    call.writable();
  }

  @Override
  public void connectionClosed() {
    out.clientClosed();
    memory.ends();
    call.cancel();
  }

  @Override
  public void message(A response) {
    answered = true;
    if (rpc.serverStreams()) {
      stream(rpc.copy(response));
    } else if (isLarge(response)) {
      out.gateway(rpc.json(response));
    } else {
      out.gateway(Status.OK, rpc.print(response));
    }
  }

  /** Leaves large responses to the printers, since the calling thread may serve all watches. */
  private void stream(ByteString response) {
    Supplier<String> line = () -> "{\"result\":" + rpc.printEncoded(response.newInput()) + "}";
    if (response.size() <= SMALL_LINE_BYTES) {
      out.line(line.get());
    } else {
      out.line(line, Ints.saturatedCast((long) JSON_FACTOR * response.size()), printers);
    }
  }

  private boolean isLarge(A response) {
    try (InputStream encoded = rpc.encoded(response)) {
      return encoded.available() > LARGE_RESPONSE_BYTES;
    } catch (IOException e) {
      throw new IllegalStateException("a response of the server's own cannot be read", e);
    }
  }

  @Override
  public void end(Status status) {
    memory.ends();
    if (rpc.serverStreams()) {
      if (!status.isOk()) {
        out.errorLine(status, "{\"error\":" + GatewayErrors.json(status) + "}");
      }
      out.endLines();
    } else if (!answered) {
      out.gateway(status, GatewayErrors.json(status));
    }
  }

  @Override
  public boolean isReady() {
    return out.isWritable();
  }

  @Override
  public void onEventLoop(Runnable task) {
    out.onEventLoop(task);
  }

  @Override
  public SocketAddress clientAddress() {
    return out.clientAddress();
  }

  @Override
  public void whenSent(Runnable task) {
    out.whenSent(task);
  }
}
