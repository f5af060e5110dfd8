package io.lodestone.ports.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Drainable;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import java.io.IOException;
import java.io.InputStream;

/**
 * A gRPC method that clients of the JSON gateway can call. Contains the method's definition with
 * its interceptors, and the descriptors of its messages. Immutable.
 */
record GatewayMethod<Q, A>(
    ServerMethodDefinition<Q, A> definition, Descriptors.MethodDescriptor descriptor) {
  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  static <Q, A> GatewayMethod<Q, A> of(
      ServerMethodDefinition<Q, A> definition, Descriptors.ServiceDescriptor service) {
    String name = definition.getMethodDescriptor().getBareMethodName();
    return new GatewayMethod<>(definition, service.findMethodByName(name));
  }

  boolean clientStreams() {
    return descriptor.isClientStreaming();
  }

  boolean serverStreams() {
    return descriptor.isServerStreaming();
  }

  /** The request in {@code json}, encoded. Empty text is the empty message. */
  ByteString encoded(String json) throws InvalidProtocolBufferException {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(descriptor.getInputType());
    if (!json.isEmpty()) {
      PARSER.merge(json, message);
    }
    return message.build().toByteString();
  }

  Q request(ByteString encoded) {
    return definition.getMethodDescriptor().parseRequest(encoded.newInput());
  }

  /**
   * The response as JSON. It is read from its encoding, since the method may use a type of its own
   * for it.
   */
  String print(A response) {
    return printEncoded(encoded(response));
  }

  /** The same for an encoded response. Closes {@code bytes}. */
  String printEncoded(InputStream bytes) {
    try (bytes) {
      return PRINTER.print(DynamicMessage.parseFrom(descriptor.getOutputType(), bytes));
    } catch (IOException e) {
      throw new IllegalStateException("a response of the server's own cannot be read", e);
    }
  }

  /** The encoded response. {@link InputStream#available} returns its length. */
  InputStream encoded(A response) {
    return definition.getMethodDescriptor().streamResponse(response);
  }

  /** A copy of the encoded response, which stays valid if the method reuses its buffers. */
  ByteString copy(A response) {
    try (InputStream bytes = encoded(response)) {
      ByteString.Output copy = ByteString.newOutput(bytes.available());
      if (bytes instanceof Drainable drainable) {
        drainable.drainTo(copy); // reading it would make further copies
      } else {
        bytes.transferTo(copy);
      }
      return copy.toByteString();
    } catch (IOException e) {
      throw new IllegalStateException("a response of the server's own cannot be read", e);
    }
  }

  /** The same as {@link #print}, piece by piece. */
  LargeJson json(A response) {
    return new LargeJson(PRINTER, descriptor.getOutputType(), encoded(response));
  }

  ServerCall.Listener<Q> start(ServerCall<Q, A> call, Metadata headers) {
    return definition.getServerCallHandler().startCall(call, headers);
  }
}
