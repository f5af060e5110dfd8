package io.lodestone.proxy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A streaming call that reads a response only when the test asks for one. */
final class TestStream<Q, A> implements AutoCloseable {
  private final ClientCall<Q, A> call;
  private final BlockingQueue<Optional<A>> received = new LinkedBlockingQueue<>();
  private volatile Status end = Status.OK;
  private boolean requested;

  TestStream(Channel channel, MethodDescriptor<Q, A> method) {
    call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A message) {
            received.add(Optional.of(message));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end = status;
            received.add(Optional.empty());
          }
        },
        new Metadata());
  }

  TestStream<Q, A> send(Q request) {
    call.sendMessage(request);
    return this;
  }

  TestStream<Q, A> halfClose() {
    call.halfClose();
    return this;
  }

  /** The next response; fails with the call's status if it has ended. */
  A next() throws InterruptedException {
    return poll(TestClient.TIMEOUT).orElseThrow(() -> new AssertionError("no response"));
  }

  /** Lets the next response arrive, without waiting for it. */
  void request() {
    if (!requested) {
      call.request(1);
      requested = true;
    }
  }

  Optional<A> poll(Duration timeout) throws InterruptedException {
    request();
    Optional<A> next = received.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    requested = Objects.isNull(next);
    return requested ? Optional.empty() : Optional.of(next.orElseThrow(end::asRuntimeException));
  }

  @Override
  public void close() {
    call.cancel("the test is done", null);
  }
}
