package io.lodestone.testkit;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The simple token of a client that reaches another cluster without a restart. Immutable. */
public record OldToken(String text) {
  /** Shorter than the seven seconds for which a store waits for a login that it has not applied. */
  private static final Duration AT_ONCE = Duration.ofSeconds(5);

  private static final long DEADLINE_SECONDS = 20;

  /** Logs in at the member at {@code host:port}. */
  public static OldToken from(String endpoint, String user, String password) {
    ManagedChannel channel = connect(endpoint);
    try {
      return new OldToken(
          AuthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
              .authenticate(
                  AuthenticateRequest.newBuilder().setName(user).setPassword(password).build())
              .getToken());
    } finally {
      channel.shutdownNow();
    }
  }

  /** Fails unless the member at {@code host:port} tells the client at once to log in again. */
  public void assertRefusedAt(String endpoint) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), text);
    RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("any")).build();
    ManagedChannel channel = connect(endpoint);
    long begun = System.nanoTime();
    try {
      RangeResponse unused =
          KVGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
              .range(read);
      throw new AssertionError(endpoint + " has accepted the token " + text);
    } catch (StatusRuntimeException e) {
      // etcd also refuses the token when the deadline ends its wait.
      Duration waited = Duration.ofNanos(System.nanoTime() - begun);
      if (e.getStatus().getCode() != Status.Code.UNAUTHENTICATED || waited.compareTo(AT_ONCE) > 0) {
        throw new AssertionError(endpoint + " has held the token " + text + " for " + waited, e);
      }
    } finally {
      channel.shutdownNow();
    }
  }

  private static ManagedChannel connect(String endpoint) {
    return Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create()).build();
  }
}
