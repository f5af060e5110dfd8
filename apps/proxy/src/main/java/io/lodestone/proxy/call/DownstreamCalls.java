package io.lodestone.proxy.call;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.lodestone.api.KeyText;
import io.lodestone.ports.call.CallStatus;
import io.lodestone.ports.call.Caller;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Binds gRPC services to the proxy thread. Connections are served by several threads; each event of
 * a call is handed to the proxy thread, in order. Thread-safe.
 */
public final class DownstreamCalls {
  private final ProxyThread thread;
  private final Logins logins;
  private final ResponseBudgets memory;

  public DownstreamCalls(ProxyThread thread, Logins logins, ResponseBudgets memory) {
    this.thread = thread;
    this.logins = logins;
    this.memory = memory;
  }

  /** A service whose calls are all served by the listeners that {@code service} makes. */
  public BindableService bind(
      ServiceDescriptor typed, Function<DownstreamCall, DownstreamCall.Listener> service) {
    List<MethodDescriptor<Message, RawMessage>> methods =
        typed.getMethods().stream().map(RawMessage::method).toList();
    ServiceDescriptor.Builder raw =
        ServiceDescriptor.newBuilder(typed.getName())
            .setSchemaDescriptor(typed.getSchemaDescriptor());
    methods.forEach(raw::addMethod);
    ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(raw.build());
    for (MethodDescriptor<Message, RawMessage> method : methods) {
      definition.addMethod(method, (call, headers) -> start(call, headers, service));
    }
    return definition::build;
  }

  private ServerCall.Listener<Message> start(
      ServerCall<Message, RawMessage> call,
      Metadata headers,
      Function<DownstreamCall, DownstreamCall.Listener> service) {
    Caller caller = Caller.current();
    CallMetadata metadata = CallMetadata.of(caller, headers);
    Handover handover = new Handover();
    handover.run(
        () -> {
          handover.downstream =
              new DownstreamCall(call, metadata, clientName(caller, call), memory);
          handover.downstream.start(service);
        });
    return handover;
  }

  private String clientName(Caller caller, ServerCall<?, ?> call) {
    Optional<String> user = caller.token().flatMap(logins::user);
    if (caller.certificateName().isPresent()) {
      return "cert:" + KeyText.visible(caller.certificateName().get());
    }
    if (user.isPresent()) {
      return "user:" + KeyText.visible(user.get());
    }
    return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
            instanceof InetSocketAddress remote
        ? "addr:" + remote.getAddress().getHostAddress()
        : "addr:local";
  }

  /** Hands the events of one call to the proxy thread. */
  private final class Handover extends ServerCall.Listener<Message> {
    /** Set by the first task, and used by the proxy thread alone. */
    private DownstreamCall downstream;

    @Override
    public void onMessage(Message request) {
      run(() -> downstream.received(request));
    }

    @Override
    public void onHalfClose() {
      run(() -> downstream.halfClosed());
    }

    @Override
    public void onReady() {
      run(() -> downstream.ready());
    }

    @Override
    public void onCancel() {
      run(() -> downstream.finished());
    }

    @Override
    public void onComplete() {
      run(() -> downstream.finished());
    }

    private void run(Runnable event) {
      thread.execute(
          () -> {
            try {
              event.run();
            } catch (RuntimeException e) {
              downstream.close(CallStatus.of(e));
            }
          });
    }
  }
}
