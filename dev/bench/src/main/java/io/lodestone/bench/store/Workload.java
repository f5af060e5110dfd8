package io.lodestone.bench.store;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Chooses the calls of a {@link ClosedLoop}. Thread-safe. */
@FunctionalInterface
interface Workload {
  /** Starts the next call, and passes its status to {@code done} when it ends. */
  void call(ManagedChannel connection, Consumer<Status> done);

  /** Calls of one method, whose responses are not decoded. */
  static Workload of(MethodDescriptor<byte[], byte[]> method, Supplier<byte[]> requests) {
    return (connection, done) -> send(connection, method, requests.get(), response -> {}, done);
  }

  /** Starts a unary call. */
  static <Q, A> void send(
      ManagedChannel connection,
      MethodDescriptor<Q, A> method,
      Q request,
      Consumer<A> answered,
      Consumer<Status> done) {
    ClientCall<Q, A> call = connection.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A response) {
            answered.accept(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            done.accept(status);
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
  }
}
