package io.lodestone.ports.http;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Calls a gRPC method for a client of the JSON gateway, inside this process and without a network
 * connection. The methods for the caller ({@link #receive}, {@link #halfClose}, {@link #cancel},
 * {@link #writable}) are confined to the caller's event loop. The gRPC method may answer from any
 * thread.
 */
final class InProcessCall<Q, A> extends ServerCall<Q, A> {
  /** Receives the responses, on any thread. */
  interface Answers<A> {
    void message(A response);

    /** Ends the response, with the status of the call. */
    void end(Status status);

    /** Whether the client accepts more data now. */
    boolean isReady();

    /** Runs {@code task} on the event loop. */
    void onEventLoop(Runnable task);

    /**
     * Runs {@code task} on the event loop after the end of the call, once the response was sent or
     * the client has disconnected.
     */
    void whenSent(Runnable task);

    SocketAddress clientAddress();
  }

  private final GatewayMethod<Q, A> rpc;
  private final Answers<A> answers;
  private final Queue<Q> waiting = new ArrayDeque<>();
  private ServerCall.Listener<Q> method = new ServerCall.Listener<>() {};
  private int requested;
  private boolean halfClosed;
  private boolean delivering;
  private volatile boolean closed;
  private volatile boolean cancelled;

  InProcessCall(GatewayMethod<Q, A> rpc, Answers<A> answers) {
    this.rpc = rpc;
    this.answers = answers;
  }

  void start(Metadata headers) {
    method = rpc.start(this, headers);
    method.onReady();
  }

  void receive(Q message) {
    waiting.add(message);
    deliver();
  }

  /** Reports that no further message will come. */
  void halfClose() {
    halfClosed = true;
    deliver();
  }

  /** Reports that the client has disconnected. */
  void cancel() {
    if (!closed && !cancelled) {
      cancelled = true;
      method.onCancel();
    }
  }

  void writable() {
    if (!closed && !cancelled) {
      method.onReady();
    }
  }

  /** Passes messages to the method, one by one, and only as many as it has requested. */
  private void deliver() {
    if (delivering) {
      return;
    }
    delivering = true;
    while (!cancelled && requested > 0 && !waiting.isEmpty()) {
      requested--;
      method.onMessage(waiting.remove());
    }
    if (!cancelled && halfClosed && waiting.isEmpty()) {
      halfClosed = false;
      method.onHalfClose();
    }
    delivering = false;
  }

  @Override
  public void request(int messages) {
    answers.onEventLoop(
        () -> {
          requested += messages;
          deliver();
        });
  }

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(A message) {
    if (!closed && !cancelled) {
      answers.message(message);
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!closed && !cancelled) {
      closed = true;
      answers.end(status);
      answers.whenSent(method::onComplete);
    }
  }

  @Override
  public boolean isReady() {
    return !closed && answers.isReady();
  }

  @Override
  public Attributes getAttributes() {
    return Attributes.newBuilder()
        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, answers.clientAddress())
        .build();
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return rpc.definition().getMethodDescriptor();
  }
}
