package io.lodestone.server.watch;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.mvcc.watch.WatchHub;
import io.lodestone.ports.call.EncodedMarshaller;
import io.lodestone.ports.call.UnreadResponses;
import io.lodestone.server.call.Access;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.metrics.WatchMetrics;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/** etcd's Watch service. Thread-safe; never blocks. */
public final class WatchService implements BindableService {
  private static final long OVERHEAD_BYTES = 512 << 10;
  private static final long BUFFER_BYTES = 32 << 20;

  /**
   * Limit for the responses that clients have not taken yet. The less of it is free, the smaller
   * are the responses with history.
   */
  private static final long UNTAKEN_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private final WatchHub hub;
  private final Access access;
  private final WatchResponseFactory answering;
  private final ProgressTimer.Interval progress;
  private final WatchMetrics metrics;
  private final WatchSendBuffer.Limits limits;

  /**
   * @param maxRequestBytes responses to clients that want fragments stay below this plus half a MiB
   * @param progressInterval time between two notifications to idle watchers that want them
   * @param unread limits the large responses that all connections hold
   * @param timer sends these notifications, and responses that had to wait for memory
   */
  public WatchService(
      WatchHub hub,
      Access access,
      ResponseHeaders headers,
      long maxRequestBytes,
      Duration progressInterval,
      WatchMetrics metrics,
      UnreadResponses unread,
      ScheduledExecutorService timer) {
    this.hub = hub;
    this.access = access;
    this.answering = new WatchResponseFactory(headers, maxRequestBytes + OVERHEAD_BYTES);
    this.metrics = metrics;
    this.limits =
        new WatchSendBuffer.Limits(
            new WatchBufferLimit(BUFFER_BYTES), new WatchBufferLimit(UNTAKEN_BYTES), unread, timer);
    this.progress = new ProgressTimer.Interval(progressInterval, timer);
  }

  @Override
  public ServerServiceDefinition bindService() {
    MethodDescriptor<WatchRequest, EncodedWatchResponse> watch = method(WatchGrpc.getWatchMethod());
    ServiceDescriptor service =
        ServiceDescriptor.newBuilder(WatchGrpc.SERVICE_NAME)
            .setSchemaDescriptor(WatchGrpc.getServiceDescriptor().getSchemaDescriptor())
            .addMethod(watch)
            .build();
    return ServerServiceDefinition.builder(service)
        .addMethod(watch, ServerCalls.asyncBidiStreamingCall(this::open))
        .build();
  }

  private static MethodDescriptor<WatchRequest, EncodedWatchResponse> method(
      MethodDescriptor<WatchRequest, WatchResponse> generated) {
    return generated.toBuilder(
            generated.getRequestMarshaller(), new EncodedMarshaller<>(EncodedWatchResponse::parse))
        .build();
  }

  private StreamObserver<WatchRequest> open(StreamObserver<EncodedWatchResponse> client) {
    WatchStream stream =
        new WatchStream(
            hub,
            access,
            answering,
            limits,
            progress,
            metrics,
            (ServerCallStreamObserver<EncodedWatchResponse>) client);
    stream.start();
    return stream;
  }
}
