package io.lodestone.proxy.upstream;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.proxy.call.CallMetadata;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection to one member, its health, and the calls on it. Confined to the proxy thread. */
final class UpstreamMember {
  private static final Logger LOG = LoggerFactory.getLogger(UpstreamMember.class);
  private static final long PROBE_TIMEOUT_SECONDS = 2;
  private static final CallMetadata PROBE_METADATA = new CallMetadata(Optional.empty(), true);

  /** A linearizable read. A member that refuses it for lack of a login has a quorum too. */
  private static final RangeRequest PROBE =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("health"))
          .setCountOnly(true)
          .build();

  private final Endpoint endpoint;
  private final ManagedChannel channel;
  private final UpstreamDialer dialer;
  private final Runnable changed;
  private final Set<UpstreamCall<?, ?>> calls = new LinkedHashSet<>();
  private boolean probing;
  private OptionalLong revision = OptionalLong.empty();
  private Optional<Status> lastProbe = Optional.empty();

  /**
   * @param changed called when the member may have become usable, or unusable
   */
  UpstreamMember(Endpoint endpoint, UpstreamDialer dialer, Runnable changed) {
    this.endpoint = endpoint;
    this.channel = dialer.open(endpoint);
    this.dialer = dialer;
    this.changed = changed;
  }

  /** Connects, and reconnects whenever the connection is lost. */
  void start() {
    ConnectivityState state = channel.getState(true);
    if (state == ConnectivityState.SHUTDOWN) {
      return;
    }
    channel.notifyWhenStateChanged(
        state,
        () -> {
          start();
          changed.run();
        });
    if (state == ConnectivityState.READY || lastProbe.isEmpty()) {
      probe();
    }
  }

  Endpoint endpoint() {
    return endpoint;
  }

  ManagedChannel channel() {
    return channel;
  }

  boolean isConnected() {
    return channel.getState(false) == ConnectivityState.READY;
  }

  /** Whether it is connected and not known to be failing. */
  boolean isUsable() {
    return isConnected() && lastProbe.map(Status::isOk).orElse(true);
  }

  /** Whether it is connected and has passed its last probe. */
  boolean isHealthy() {
    return isConnected() && lastProbe.filter(Status::isOk).isPresent();
  }

  /** The revision at the last probe that was answered; empty if reads need a login. */
  OptionalLong revision() {
    return revision;
  }

  /** Why it is not healthy, for people. */
  String problem() {
    return endpoint
        + ": "
        + lastProbe
            .filter(status -> !status.isOk())
            .map(UpstreamMember::describe)
            .orElse("no response yet");
  }

  private static String describe(Status status) {
    return FailureText.reason(status);
  }

  /** Tries to connect now; gRPC itself would wait up to two minutes. */
  void reconnect() {
    if (!isConnected()) {
      channel.resetConnectBackoff();
    }
  }

  void probe() {
    if (probing || channel.isShutdown()) {
      return;
    }
    probing = true;
    ClientCall<RangeRequest, RangeResponse> call =
        channel.newCall(
            KVGrpc.getRangeMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(PROBE_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(RangeResponse response) {
            revision = OptionalLong.of(response.getHeader().getRevision());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            probing = false;
            boolean answered = ErrorCode.of(status).filter(code -> !code.isTransient()).isPresent();
            record(answered ? Status.OK : status);
          }
        },
        dialer.headers(PROBE_METADATA));
    call.request(1);
    call.sendMessage(PROBE);
    call.halfClose();
  }

  /** Takes the result of a probe, or the failure of a call, as the member's health. */
  void record(Status status) {
    boolean wasWell = lastProbe.map(Status::isOk).orElse(true);
    lastProbe = Optional.of(status);
    if (wasWell && !status.isOk() && !channel.isShutdown()) {
      LOG.atWarn()
          .addKeyValue("endpoint", endpoint)
          .addKeyValue("reason", describe(status))
          .log("a member is failing");
    } else if (!wasWell && status.isOk()) {
      LOG.atInfo().addKeyValue("endpoint", endpoint).log("a member is healthy again");
    }
    changed.run();
  }

  void add(UpstreamCall<?, ?> call) {
    calls.add(call);
  }

  void remove(UpstreamCall<?, ?> call) {
    calls.remove(call);
  }

  /** Ends the calls of the given kind, so that their owners repeat them elsewhere. */
  void evict(UpstreamCall.Affinity kind) {
    List.copyOf(calls).forEach(call -> call.evictIf(kind));
  }

  /** Closes the connection once the remaining calls have ended. */
  void retire() {
    channel.shutdown();
  }

  void close() {
    channel.shutdownNow();
  }
}
