package io.lodestone.server.forward;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.v3electionpb.ElectionGrpc;
import io.lodestone.api.v3lockpb.LockGrpc;
import io.lodestone.ports.call.CallStatus;
import io.lodestone.ports.call.Caller;
import io.lodestone.ports.call.ReadOnlyTxns;
import io.lodestone.server.call.LearnerInterceptor;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Forwards calls from a replica to the source cluster if the replica's copy cannot answer them. The
 * source sees them as calls of the original caller. If forwarding is off, or there is no running
 * source, they are refused as by etcd's learners. A promoted replica answers all calls itself.
 * Thread-safe.
 *
 * <p>A forwarded call has no login except the token of its caller. Without a token, the source
 * would take it for a call of the replica itself. So while authentication is on, the replica
 * refuses calls without a token.
 */
public final class ForwardedMethods {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Services that the replica itself cannot answer at all. */
  private static final Set<String> SERVICES =
      Set.of(AuthGrpc.SERVICE_NAME, LockGrpc.SERVICE_NAME, ElectionGrpc.SERVICE_NAME);

  private static final Set<String> RANGES =
      Set.of(
          KVGrpc.getRangeMethod().getFullMethodName(),
          KVGrpc.getRangeStreamMethod().getFullMethodName());

  private static final Set<MethodDescriptor<?, ?>> CHANGES =
      Set.of(
          KVGrpc.getPutMethod(),
          KVGrpc.getDeleteRangeMethod(),
          KVGrpc.getCompactMethod(),
          LeaseGrpc.getLeaseGrantMethod(),
          LeaseGrpc.getLeaseRevokeMethod(),
          LeaseGrpc.getLeaseKeepAliveMethod(),
          ClusterGrpc.getMemberAddMethod(),
          ClusterGrpc.getMemberRemoveMethod(),
          ClusterGrpc.getMemberUpdateMethod(),
          ClusterGrpc.getMemberPromoteMethod(),
          MaintenanceGrpc.getAlarmMethod(),
          MaintenanceGrpc.getDowngradeMethod());

  /**
   * Methods that the source answers better. If forwarding is off, the copy answers them well
   * enough.
   */
  private static final Set<MethodDescriptor<?, ?>> BETTER_ASKED =
      Set.of(LeaseGrpc.getLeaseTimeToLiveMethod(), ClusterGrpc.getMemberListMethod());

  private final ReplicaSource source;
  private final boolean enabled;
  private final BooleanSupplier authEnabled;
  private final ReplicaLogins logins;
  private final BooleanSupplier promoted;

  /**
   * @param enabled whether to forward; logins are forwarded even if not
   * @param authEnabled whether authentication is on, as far as the copy knows
   */
  public ForwardedMethods(
      ReplicaSource source,
      boolean enabled,
      BooleanSupplier authEnabled,
      ReplicaLogins logins,
      BooleanSupplier promoted) {
    this.source = source;
    this.enabled = enabled && source.cluster().isPresent();
    this.authEnabled = authEnabled;
    this.logins = logins;
    this.promoted = promoted;
  }

  /** Returns the service with some of its methods forwarded to the source. */
  public BindableService over(BindableService service) {
    return () -> over(service, service.bindService());
  }

  private ServerServiceDefinition over(BindableService service, ServerServiceDefinition local) {
    ServerServiceDefinition.Builder builder =
        ServerServiceDefinition.builder(local.getServiceDescriptor());
    for (ServerMethodDefinition<?, ?> method : local.getMethods()) {
      builder.addMethod(untilPromoted(method, over(service, method)));
    }
    return builder.build();
  }

  @SuppressWarnings("unchecked") // both are definitions of the same method
  private <Q, A> ServerMethodDefinition<Q, A> untilPromoted(
      ServerMethodDefinition<Q, A> local, ServerMethodDefinition<?, ?> replica) {
    ServerCallHandler<Q, A> before = (ServerCallHandler<Q, A>) replica.getServerCallHandler();
    return local.withServerCallHandler(
        (call, headers) ->
            (promoted.getAsBoolean() ? local.getServerCallHandler() : before)
                .startCall(call, headers));
  }

  private ServerMethodDefinition<?, ?> over(
      BindableService service, ServerMethodDefinition<?, ?> method) {
    MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
    if (descriptor.equals(AuthGrpc.getAuthenticateMethod())) {
      return ServerMethodDefinition.create(
          AuthGrpc.getAuthenticateMethod(), ServerCalls.asyncUnaryCall(this::authenticate));
    }
    if (RANGES.contains(descriptor.getFullMethodName()) && !source.servesLinearizableReads()) {
      return serializableOnly(method);
    }
    if (descriptor.equals(KVGrpc.getTxnMethod()) && service instanceof KVGrpc.AsyncService kv) {
      return ServerMethodDefinition.create(
          KVGrpc.getTxnMethod(),
          ServerCalls.asyncUnaryCall(
              (TxnRequest request, StreamObserver<TxnResponse> out) -> txn(kv, request, out)));
    }
    boolean change = SERVICES.contains(descriptor.getServiceName()) || CHANGES.contains(descriptor);
    return change || (enabled && BETTER_ASKED.contains(descriptor)) ? elsewhere(method) : method;
  }

  private static <Q, A> ServerMethodDefinition<Q, A> serializableOnly(
      ServerMethodDefinition<Q, A> range) {

    return range.withServerCallHandler(
        (call, headers) ->
            LearnerInterceptor.serializableOnly(call, headers, range.getServerCallHandler()));
  }

  private Channel channel() {
    return source.cluster().orElseThrow().channel();
  }

  private <Q, A> ServerMethodDefinition<Q, A> elsewhere(ServerMethodDefinition<Q, A> method) {
    return ServerMethodDefinition.create(
        method.getMethodDescriptor(), (call, headers) -> forward(call));
  }

  private <Q, A> ServerCall.Listener<Q> forward(ServerCall<Q, A> call) {
    try {
      requireForwardable();
    } catch (StoreException e) {
      call.close(CallStatus.of(e), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    ClientCall<Q, A> onward = channel().newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
    return ForwardedCall.start(call, onward, callersToken());
  }

  private void requireForwardable() {
    if (!enabled) {
      throw new StoreException(ErrorCode.NOT_SUPPORTED_FOR_LEARNER);
    }
    if (authEnabled.getAsBoolean() && Caller.current().token().isEmpty()) {
      throw new StoreException(ErrorCode.USER_EMPTY);
    }
  }

  private static Metadata callersToken() {
    Metadata headers = new Metadata();
    Caller.current().token().ifPresent(token -> headers.put(TOKEN, token));
    return headers;
  }

  private void txn(KVGrpc.AsyncService local, TxnRequest request, StreamObserver<TxnResponse> out) {
    if (ReadOnlyTxns.isReadOnly(request)
        && (source.servesLinearizableReads() || ReadOnlyTxns.isSerializable(request))) {
      local.txn(request, out);
      return;
    }
    try {
      requireForwardable();
    } catch (StoreException e) {
      out.onError(CallStatus.of(e).asRuntimeException());
      return;
    }
    forward(KVGrpc.getTxnMethod(), request, out);
  }

  private void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
    if (source.cluster().filter(cluster -> cluster.leader() != 0).isPresent()) {
      forward(AuthGrpc.getAuthenticateMethod(), request, logins.forwarded(request, out));
    } else {
      logins.logInHere(request, out);
    }
  }

  private <Q, A> void forward(MethodDescriptor<Q, A> method, Q request, StreamObserver<A> out) {
    ClientCalls.asyncUnaryCall(
        ClientInterceptors.intercept(
                channel(), MetadataUtils.newAttachHeadersInterceptor(callersToken()))
            .newCall(method, CallOptions.DEFAULT),
        request,
        out);
  }
}
