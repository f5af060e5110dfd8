package io.lodestone.conformance.robust;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Queue;

/** Starts calls whose responses nobody reads yet. */
final class UnreadCalls {
  private UnreadCalls() {}

  /** Sends {@code request}, and adds the call's status to {@code outcomes} when it ends. */
  static <Q, A> ClientCall<Q, A> start(
      Channel channel, MethodDescriptor<Q, A> method, Q request, Queue<Status.Code> outcomes) {
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            outcomes.add(status.getCode());
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    return call;
  }
}
