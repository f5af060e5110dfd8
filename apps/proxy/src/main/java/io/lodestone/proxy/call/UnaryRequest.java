package io.lodestone.proxy.call;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;

/** A request that gets one response. Immutable. */
public record UnaryRequest(
    MethodDescriptor<Message, RawMessage> method,
    Message message,
    CallMetadata metadata,
    Effect effect) {
  public static UnaryRequest of(
      MethodDescriptor<Message, RawMessage> method, Message message, CallMetadata metadata) {
    return new UnaryRequest(method, message, metadata, Effect.of(method, message));
  }

  /** The same call with a rewritten message, which has the same effect. */
  public UnaryRequest with(Message rewritten) {
    return new UnaryRequest(method, rewritten, metadata, effect);
  }
}
